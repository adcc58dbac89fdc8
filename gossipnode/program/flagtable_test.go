package program

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gossiprpc/internal/config"
	"gossiprpc/internal/flagdoctest"
	"gossiprpc/internal/testfile"
)

func TestFlagTable(t *testing.T) {
	flagdoctest.Check(t, &settings{}, "gossipnode", intervals)
}

// TestConfigFileOfTheManual checks that a node reads the example in CONFIGURATION.md without a warning.
func TestConfigFileOfTheManual(t *testing.T) {
	page := testfile.Read(t, "../../docs/CONFIGURATION.md")
	example := regexp.MustCompile("(?s)```json\n(.*?)```").FindSubmatch(page)
	if example == nil {
		t.Fatal("the page has no JSON example")
	}
	file := filepath.Join(t.TempDir(), "node.json")
	testfile.Write(t, file, example[1])
	var s settings
	var printed strings.Builder
	_, done := config.Parse(&s, "gossipnode", description, []string{"--config", file}, &printed, &printed, intervals)
	if done || printed.Len() > 0 || !s.Connect || len(s.Allow) == 0 {
		t.Errorf("the node reads the example as %+v, and prints %q", s, &printed)
	}
}
