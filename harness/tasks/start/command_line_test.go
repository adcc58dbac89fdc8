package start

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/harness/internal/support/junit"
)

// TestReportIfMageEndsEarly checks the report at the points where mage may exit without calling this package again.
func TestReportIfMageEndsEarly(t *testing.T) {
	t.Chdir("../../..")
	args := os.Args
	t.Cleanup(func() { os.Args, reports = args, jointReport{} })
	for _, c := range []struct{ line, ended, missing string }{
		{"demo", "demo", ""},
		{"demo Demo", "demo,demo", ""},
		{"-v -t 5m demo", "demo", ""},
		{"demo test lab figures chaos mutants test:ci", "demo,test", ""},
		{"demo replay demo at 1s demo why demo", "demo", ""},
		{"demo scenario:words", "demo,scenario words", ""},
		{"demo dmeo", "demo", "dmeo"},
		{"demo 8", "demo", "8"},
		{"demo scenario", "demo", "scenario"},
		{"demo scenario:revvie rr 4", "demo", "scenario:revvie rr 4"},
		{"demo scenario:revive rr", "demo", "scenario:revive rr"},
		{"demo demo lint dmeo", "demo,demo,lint", "dmeo"},
		{"demo lint interop:mixed local", "demo,lint", "interop:mixed local"},
		{"demo scenario:words demo", "demo,scenario words", "demo"},
	} {
		t.Setenv("RUNS", t.TempDir())
		file := filepath.Join(os.Getenv("RUNS"), junit.File)
		os.Args, reports = strings.Fields("mage "+c.line), jointReport{}
		RemoveReport()
		for program := range strings.SplitSeq(c.ended, ",") {
			if program == "demo" {
				passOneRun(t, &reports, program)
			}
			if err := reports.add(strings.Fields(program), nil); err != nil {
				t.Fatal(err)
			}
		}
		data, err := os.ReadFile(file)
		text := string(data)
		if err != nil || strings.Count(text, `name="run`) != strings.Count(c.ended, "demo") ||
			strings.Count(text, "<error") != min(1, len(c.missing)) ||
			c.missing != "" && !strings.Contains(text, "not completed "+c.missing+";") {
			t.Errorf("%+v: %v\n%s", c, err, text)
		}
	}
}
