package sweep

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/internal/needs"
)

func TestANarrowTableKeepsThePlottedMetrics(t *testing.T) {
	runs := trial.Histories{{Whole: history.Tally{Length: 1}, Faulty: history.Faulty{Judges: 1}}}
	all := new(Sweep).shown(runs)
	if len(all) < 2 {
		t.Fatalf("%d metrics, want several", len(all))
	}
	for _, named := range all {
		s := &Sweep{wish: plotRequest{named: []history.Measure{named}}}
		for _, m := range s.shown(runs) {
			if stays := m.Spare == 0; stays != (m.Name == named.Name) {
				t.Errorf("--plot %s: %s must stay: %t", named.Name, m.Name, stays)
			}
		}
	}
}

// TestALargeSweepFits measures detectors whose intervals and judges differ, under a script that gives many metrics.
// The result must stay a table with a row for each point, and the files must not depend on its width.
func TestALargeSweepFits(t *testing.T) {
	needs.Seconds(t)
	const script = "cluster 4 $PROTOCOL\nawait joined\nallow dead others\ncalm 20s\n" +
		"pause node3\nsleep 12s\nresume node3\nsleep 20s\n" +
		"kill node4\nawait dead node4 within 120s\nrestart node4\nawait alive node4 within 120s\n"
	rule, files := regexp.MustCompile(`(?m)^-+(  -+)+$`), map[string]bool{}
	for columns, most := range map[string]int{"": 120, "80": 80, "1000": 1000} {
		t.Setenv("COLUMNS", columns)
		out, err := run(t, script, "--repeat=2", "protocol=brr,swim,library", "loss=0,0.1")
		if err != nil {
			t.Fatal(err)
		}
		width := len(rule.FindString(out))
		if width == 0 || width > most || !strings.Contains(out, "detection") || strings.Count(out, "2 of 2\n") != 6 {
			t.Errorf("COLUMNS=%s: a table of %d columns, want one of at most %d:\n%s", columns, width, most, out)
		}
		if complete := !strings.Contains(out, "Left out: "); complete != (most == 1000) {
			t.Errorf("COLUMNS=%s: the table is complete: %t", columns, complete)
		}
		files[fmt.Sprint(readTable(t, "measure-mine.csv"))] = true
	}
	if len(files) != 1 {
		t.Errorf("%d different CSV files, want 1", len(files))
	}
}

// However narrow the table is, it never leaves out a count of mistakes that is not 0.
func TestANarrowTableKeepsTheMistakes(t *testing.T) {
	const script = "cluster 8 $PROTOCOL monitor=off\nallow dead others\nallow alive others\nawait joined\n" +
		"pause node8\nsleep 40s\nresume node8\npartition node7\nsleep 40s\nheal\ncalm 40s\nkill node2..node7\nsleep 60s\n"
	for _, columns := range []string{"", "80", "50"} {
		t.Setenv("COLUMNS", columns)
		out, err := run(t, script, "--repeat=1", "protocol=brr,swim", "loss=0,0.4")
		if err != nil {
			t.Fatal(err)
		}
		_, rest, _ := strings.Cut(strings.Join(strings.Fields(out), " "), "Left out: ")
		left, _, _ := strings.Cut(rest, ";")
		if strings.Contains(left, "deaths not detected") || strings.Contains(left, "false failures in the run") {
			t.Errorf("COLUMNS=%s: mistakes are left out:\n%s", columns, out)
		}
	}
}
