package compare

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"gossiprpc/harness/history"
	"gossiprpc/harness/measure"
	"gossiprpc/harness/tasks/settings"
	"gossiprpc/harness/tasks/terminal"
	"gossiprpc/internal/gossip"
)

func TestChoose(t *testing.T) {
	chosen, err := Choose(strings.Fields("swim rr+emission brr+phi:1"))
	if err != nil || len(chosen) != 3 || chosen[2].Detector.Threshold != 1 || chosen[0].Name != "swim" || chosen[1].Name != "rr+emission" {
		t.Errorf("chose %v, %v", chosen, err)
	}
	for names, want := range map[string]string{
		"rr swmi":         `unknown contestant "swmi", did you mean "swim"?`,
		"rr+emissio":      `did you mean "rr+emission"?`,
		"carrier-pigeons": "want some of random, random+phi, rr, ",
		"rr swim rr":      "rr is named twice",
		"scrr+phi":        "scrr+phi: detector phi: scrr suspects nodes by their slots",
		"brr+phi:99":      "brr+phi:99: phi threshold 99: want 0.5 to 16",
		"brr+phi:x":       "want a threshold after the colon",
		"swim:3":          "only the detector phi has one",
	} {
		if _, err := Choose(strings.Fields(names)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", names, err, want)
		}
	}
}

// simulate plays a contestant among 8 nodes under a fault, for each kind of judge.
func simulate(t *testing.T, of Contestant, f fault, runs int) []entry {
	t.Helper()
	v, err := settings.Read("compare", []string{"NODES=8", "CALM=1m", fmt.Sprint("REPEAT=", runs)})
	if err != nil {
		t.Fatal(err)
	}
	all := contest{Values: v}.entries(of, f)
	if err := measure.Work(t.Context(), terminal.On(io.Discard), "", jobsOf(all)); err != nil {
		t.Fatal(err)
	}
	return all
}

// TestRepeats checks that a seed gives the same results again, and that every contestant finds the same death.
func TestRepeats(t *testing.T) {
	victims := map[fault]gossip.Address{}
	for _, c := range Contestants() {
		if c.Name == Memberlist {
			continue
		}
		for _, f := range []fault{{loss: 0.05}, {slow: 0.25}} {
			for i, e := range simulate(t, c, f, 1) {
				h := e.Histories[0]
				victims[f] = cmp.Or(victims[f], h.Deaths[0].Node)
				if found := history.Verdict(h); !(found > 1 && found < 120 && history.Bytes(h) > 0) ||
					h.Deaths[0].Node != victims[f] {
					t.Errorf("%s, %v: %v, death of %s, want that of %s", c.Name, f, h.Figures(), h.Deaths[0].Node, victims[f])
				}
				if f.loss > 0 && !reflect.DeepEqual(h, simulate(t, c, f, 1)[i].Histories[0]) {
					t.Errorf("%s, %v: the same seed gives another history", c.Name, f)
				}
			}
		}
	}
}

func TestDifference(t *testing.T) {
	for want, values := range map[string][]float64{
		"no difference seen": {9, 22, 29},
		"+1":                 {11, 21, 31},
		"-2.67 ± 1.4":        {7, 18, 27},

		"+1 (not in 1 of 3)": {math.NaN(), 21, 31},
	} {
		if got := difference(values, []float64{10, 20, 30}); got != want {
			t.Errorf("%v: %q, want %q", values, got, want)
		}
	}
}

func TestTask(t *testing.T) {
	folder := t.TempDir()
	var out strings.Builder
	flags := strings.Fields("--nodes=4 --repeat=2 --calm=20s --slow=0 --figures=" + folder)
	if err := Task(t.Context(), &out, flags, []string{"brr", "swim", "swim+2002"}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"4 nodes, no faults", "4 nodes, 5 % of all messages lost", "difference to brr", "no difference seen"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no %q in\n%s", want, &out)
		}
	}
	for file, lines := range map[string]int{"compare-4.csv": 1 + 2*4, "compare-4-runs.csv": 1 + 2*4*2} {
		text, err := os.ReadFile(filepath.Join(folder, file))
		if got := strings.Count(string(text), "\n"); err != nil || got != lines {
			t.Errorf("%s: %d lines, want %d, %v", file, got, lines, err)
		}
	}
	drawn, err := os.ReadFile(filepath.Join(folder, "compare-4.svg"))
	if err != nil || !strings.Contains(string(drawn), ">swim+2002, nodes ") {
		t.Errorf("compare-4.svg does not name swim+2002, %v", err)
	}
	for setting, want := range map[string]string{
		"--nodes=1000": "compare takes 512 at most",
		"--slow=0.6":   "want a share of the nodes, 0 to 0.5",
		"--delay=2s":   "want a duration, 0s to 1s",
		"--fail=1s":    "do not go together",
	} {
		if err := Task(t.Context(), io.Discard, []string{setting}, []string{"rr"}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", setting, err, want)
		}
	}
}

// TestMemberlistIsRefusedAtOnce checks that nothing is simulated if memberlist cannot be measured afterwards.
func TestMemberlistIsRefusedAtOnce(t *testing.T) {
	t.Chdir(t.TempDir())
	for setting, want := range map[string]string{"--nodes=65": "64 at most", "--nodes=8": "only in a checkout"} {
		var out strings.Builder
		err := Task(t.Context(), &out, []string{setting}, []string{"rr", Memberlist})
		if err == nil || !strings.Contains(err.Error(), want) || out.Len() > 0 {
			t.Errorf("%s: %v, want %s; printed %q", setting, err, want, &out)
		}
	}
}

// TestInRealTime measures memberlist and a protocol as processes, with loss and with a slow node.
func TestInRealTime(t *testing.T) {
	if testing.Short() || runtime.GOOS != "linux" {
		t.Skip("starts clusters that lose messages")
	}
	folder := t.TempDir()
	var out strings.Builder
	flags := strings.Fields("--nodes=4 --repeat=1 --calm=2s --heartbeat=200ms --gossip=400ms --fail=2s --figures=" + folder)
	if err := Task(t.Context(), &out, flags, []string{"random", Memberlist}); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(folder, "compare-4-real.csv"))
	if err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(bytes.NewReader(text)).ReadAll()
	const head = "contestant,verdict_by,nodes,loss,slow,verdict_s,false_verdicts,cores\n"
	if err != nil || len(rows) != 1+3*3 || !bytes.HasPrefix(text, []byte(head)) {
		t.Fatalf("%v, want three judges under three faults in\n%s", err, text)
	}
	for _, row := range rows[1:] {
		if verdict, cores := row[5], row[7]; verdict == "" || cores == "" {
			t.Errorf("no verdict or no processor time in %q\n%s", row, &out)
		}
	}
}
