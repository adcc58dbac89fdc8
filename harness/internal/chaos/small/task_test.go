package small

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/chaos"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/internal/needs"
)

// TestSmallWorlds runs a part of chaos small: all plans of one step, or in test:all of two steps.
func TestSmallWorlds(t *testing.T) {
	needs.Seconds(t)
	var out strings.Builder
	o := Scope{
		Nodes: needs.BySize([]int{1, 2, 3}, []int{1, 2, 3, 4}), Steps: needs.BySize(1, 2), Seed: 1,
		Folder: t.TempDir(),
	}
	if err := Run(t.Context(), &out, o); err != nil {
		t.Errorf("%v\n%s", err, out.String())
	}
	o.Judges = harness.MonitorAndNodes
	if o.Steps > 1 { // one protocol takes as long as the rest of this test may
		o.Protocol, o.Nodes = "brr", []int{2, 3}
	}
	if err := Run(t.Context(), &out, o); err != nil {
		t.Errorf("verdicts of the nodes: %v\n%s", err, out.String())
	}
}

// TestShortestFailureIsKept checks that the first failing plan is saved, also as a script.
func TestShortestFailureIsKept(t *testing.T) {
	all := []Outline{{Protocol: "rr", Nodes: 2, Steps: []Step{{Late, Crash, 0}}}}
	o, err := all[0].Play(1, chaos.Detector{})
	if err != nil {
		t.Fatal(err)
	}
	o.Plan.Seed, o.Plan.Lines = 7, []string{"await joined within 1m", "kill node1", "converge monitor 1s"}
	if o, err = chaos.Play(o.Plan); err != nil || o.Failure == nil {
		t.Fatalf("a death is found within a second: %v", err)
	}
	var out strings.Builder
	folder := t.TempDir()
	if err := report(t.Context(), terminal.On(&out), folder, all, []chaos.Finding{{Outcome: o}}); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(folder, "small-7.txt"))
	if err != nil || !strings.Contains(string(text), "cluster 2 rr seed=7") {
		t.Errorf("%v: kept %q", err, text)
	}
	for _, want := range []string{"late crash A", o.Script, "small-7.json", "small-7.txt"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no %q in\n%s", want, out.String())
		}
	}
}
