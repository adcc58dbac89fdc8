package protocol_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestDocListsTheFiles checks that doc.go names each source file, and names none that does not exist.
func TestDocListsTheFiles(t *testing.T) {
	doc, err := os.ReadFile("doc.go")
	if err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	files = slices.DeleteFunc(files, func(f string) bool { return f == "doc.go" || strings.HasSuffix(f, "_test.go") })
	named := regexp.MustCompile(`\w+\.go\b`).FindAllString(string(doc), -1)

	slices.Sort(named)
	if named = slices.Compact(named); !slices.Equal(named, files) {
		t.Errorf("doc.go names %v, want %v", named, files)
	}
}
