package program

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestNoGreenReportOutlivesWrongUse checks all the ways in which a command can end before its first run.
func TestNoGreenReportOutlivesWrongUse(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, c := range []struct {
		line, variable, folder string
		stays                  bool
	}{
		{"scenario singel", "", "runs", false},
		{"scenario missing.txt", "", "runs", false},
		{"scenario", "", "runs", false},
		{"senario all", "", "runs", false},
		{"scenario all --prtcol rr", "", "runs", false},
		{"scenario all --protocol rrr", "", "runs", false},
		{"scenario extra --nodes many", "", "runs", false},
		{"demo --sped 5", "", "runs", false},
		{"demo --speed 0", "", "runs", false},
		{"scenario all --prtcol rr --runs a", "b", "a", false},
		{"scenario all --runs=a --prtcol rr", "", "a", false},
		{"scenario all --prtcol rr", "b", "b", false},
		{"scenario singel --runs a", "b", "a", false},
		{"scenario all --nodes 0", "b", "b", false},
		{"scenario all --prtcol rr --runs a", "", "runs", true},
		{"scenario --help", "", "runs", true},
		{"scenario words", "", "runs", true},
		{"opne runs", "", "runs", true},
		{"chaos --seeds many", "", "runs", true},
	} {
		t.Setenv("RUNS", c.variable)
		report := filepath.Join(c.folder, "junit.xml")
		if err := os.MkdirAll(c.folder, 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(report, []byte("green"), 0o600); err != nil {
			t.Fatal(err)
		}
		code := run(strings.Fields(c.line), io.Discard, io.Discard)
		if _, err := os.Stat(report); (err == nil) != c.stays || !c.stays && code != exitWrongUse {
			t.Errorf("RUNS=%s %s: exit code %d, and %s: %v; want it to stay: %v", c.variable, c.line, code, report, err, c.stays)
		}
	}
}
