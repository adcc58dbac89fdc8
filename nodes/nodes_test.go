package nodes

import (
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"golang.org/x/mod/modfile"

	"gossiprpc/internal/testfile"
)

func TestBegin(t *testing.T) {
	for _, language := range Languages() {
		folder := filepath.Join(t.TempDir(), "a", "node")
		paths, err := Begin(language, folder)
		if err != nil {
			t.Fatal(err)
		}
		if len(paths) != 2 || filepath.Dir(paths[0]) != folder {
			t.Fatalf("%s: %v, want a program and its command", language, paths)
		}
		command := testfile.Read(t, filepath.Join(folder, "command"))
		program := strings.Fields(string(command))[1]
		if !slices.Contains(paths, filepath.Join(folder, program)) {
			t.Errorf("%s: the command starts %s, want one of %v", language, program, paths)
		}
		finished, err := os.ReadFile(filepath.Join(language, "command"))
		if err != nil || string(finished) != string(command) {
			t.Errorf("%s: the finished node has the command %q (%v), want %q", language, finished, err, command)
		}
	}
}

// TestBeginKeepsFiles checks that a file of the user stays as it is, and that nothing is written beside it.
func TestBeginKeepsFiles(t *testing.T) {
	folder := t.TempDir()
	mine := filepath.Join(folder, "node.py")
	testfile.Write(t, mine, "mine")
	if _, err := Begin("python", folder); err == nil || !strings.Contains(err.Error(), "node.py exists already") {
		t.Errorf("%v, want an error about node.py", err)
	}
	entries, err := os.ReadDir(folder)
	if err != nil {
		t.Fatal(err)
	}
	if text, err := os.ReadFile(mine); err != nil || string(text) != "mine" || len(entries) != 1 {
		t.Errorf("%q (%v) and %d files, want the user's file only", text, err, len(entries))
	}
	if _, err := Begin("cobol", folder); err == nil || !strings.Contains(err.Error(), "want python or ruby") {
		t.Errorf("%v, want the languages", err)
	}
}

func TestADetectorOfAPublishedVersionRequiresTheGoThatHasBuiltIt(t *testing.T) {
	for built, want := range map[string]string{
		"go1.27.5": "1.27.0", "go1.28.1 (Debian)": "1.28.0", "go1.27.2-X:nodwarf5": "1.27.0",
	} {
		info := &debug.BuildInfo{GoVersion: built, Main: debug.Module{Version: "v1.3.0"}}
		mod, err := modfile.Parse("go.mod", publishedGoMod("detector/mine", info), nil)
		if err != nil {
			t.Fatal(err)
		}
		if mod.Go.Version != want || len(mod.Require) != 1 || mod.Require[0].Mod.Version != "v1.3.0" {
			t.Errorf("built with %s: go %s with %v, want go %s and v1.3.0", built, mod.Go.Version, mod.Require, want)
		}
	}
}
