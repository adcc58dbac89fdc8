package settings

import (
	"cmp"
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gossiprpc/harness/internal/support/targets"
	"gossiprpc/internal/testfile"
)

// samples has a valid value for each setting that has no default and does not take any text.
var samples = map[string]string{
	"BACKEND": "local", "NODE": "./mine_{port}", "BEGIN": "joined", "SEED": "3", "DEATH": "power", "SIZES": "8",
	"TOGETHER": "2", "BYTES": "100", "PER_POD": "2", "FIRST_PORT": "20000", "PHI_THRESHOLD": "3", "PROFILE": "lan",
	"HEARTBEAT": "2s", "GOSSIP": "2s", "FAIL": "60s", "MONITOR": "on", "KEY": "new",
	"STALL": "90s", "OUTAGE": "90s", "QUORUM": "3", "PAUSE": "3s", "RACKS": "2",
}

func TestEveryTargetUsesOrNamesEverySetting(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range targets.Names() {
		for _, s := range allSettings() {
			variable := s.variable()
			pair := variable + "=" + cmp.Or(samples[variable], s.Tag.Get("default"), "other")
			v, err := From([]string{pair}).Plan(name)
			var out strings.Builder
			if err == nil {
				err = v.Note(&out, v.Unused())
			}
			switch uses := targetNamed(name).Uses(variable); {
			case err != nil:
				refused(t, name, err, variable)
			case uses && (!v.Given(variable) || strings.Contains(out.String(), "does not use it")):
				t.Errorf("%s %s: the target declares it, but its plan does not have it: %s", pair, name, &out)
			case !uses && strings.Count(out.String(), "note: "+variable) != 1:
				t.Errorf("%s %s: want one note, got %q", pair, name, &out)
			}
		}
	}
}

func TestRunPrintsEachNoteOnce(t *testing.T) {
	t.Chdir(t.TempDir())
	in := From(strings.Fields("LOSS=0.9 KEY=secret FAIL=60s BACKEND=compose SPEED=5 PROFILE=work HOME=/home/me"))
	want := ""
	for _, typed := range []string{"BACKEND=compose", "KEY", "LOSS=0.9", "FAIL=60s"} {
		want += "note: " + typed + ": it has no effect, because interop:mixed does not use it\n"
	}
	for _, do := range []Command{
		func(context.Context, io.Writer, Values) error { return nil },
		func(_ context.Context, out io.Writer, v Values) error { return v.Note(out, v.Unused()) },
	} {
		var out strings.Builder
		if err := in.Run(t.Context(), &out, "interop:mixed", do); err != nil || out.String() != want {
			t.Errorf("%v, and the notes:\n%swant:\n%s", err, &out, want)
		}
	}
}

func TestNotesStayOutOfJSON(t *testing.T) {
	var out strings.Builder
	err := From([]string{"SPEED=5"}).Run(t.Context(), &out, "check", func(context.Context, io.Writer, Values) error {
		return nil
	})
	if err != nil || out.Len() > 0 {
		t.Errorf("%v, and the output %q", err, &out)
	}
}

func TestOnlyTargetsWithAReportRemoveTheOldOne(t *testing.T) {
	reporting := strings.Fields("demo interop:mixed scenario scenario: scenario:all scenario:demo scenario:single")
	runs := t.TempDir()
	report := filepath.Join(runs, "junit.xml")
	for _, name := range slices.Concat(targets.Names(), reporting) {
		testfile.Write(t, report, "")
		err := From([]string{"RUNS=" + runs, "NODES=0"}).Run(t.Context(), io.Discard, name, nil)
		refused(t, name, err, "NODES=0")
		if _, err := os.Stat(report); (err != nil) != slices.Contains(reporting, name) {
			t.Errorf("%s: the old report: %v", name, err)
		}
	}
}

// A user's script may read any of these settings as a variable.
func TestNoNoteForVariablesOfScripts(t *testing.T) {
	for _, target := range []string{"lab", "measure", "scenario:run"} {
		if _, notes := valuesWithNotes(t, target, "PROTOCOL=rr NODES=5 SPEED=2 BEGIN=joined"); notes != "" {
			t.Errorf("%s: %s", target, notes)
		}
	}
}
