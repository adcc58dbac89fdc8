package hunt

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/door"
	"gossiprpc/gossipnode/door/textbook"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/chaos"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
)

// unforgiving never takes a verdict back.
type unforgiving struct{ door.Detector }

func (d unforgiving) Step(now time.Time, e door.Event) []door.Effect {
	return slices.DeleteFunc(d.Detector.Step(now, e), func(e door.Effect) bool { _, is := e.(door.Clear); return is })
}

var errUnforgiving = catalog.Add(door.Kind{
	Name: "unforgiving", New: func(n door.Node) door.Detector { return unforgiving{textbook.AllToAll.New(n)} },
})

// TestFalseVerdictsCountAndMustEnd cuts one link for longer than T_fail. The saved script must fail as the plan does.
func TestFalseVerdictsCountAndMustEnd(t *testing.T) {
	runDraft := func(name string) chaos.Outcome {
		o, err := chaos.Play(chaos.Plan{
			Seed: 1, Protocol: name, Nodes: 4, Aligned: true, Timing: protocol.DefaultTiming(),
			Lines: []string{"await joined within 1m", "cut node1 node2", "sleep 30s", "heal", "converge nodes 1m"},
		})
		if err != nil || errUnforgiving != nil {
			t.Fatal(err, errUnforgiving)
		}
		return o
	}
	if o := runDraft("all-to-all"); o.Failure != nil || o.Excused[chaos.MayErr] != 2 {
		t.Errorf("all-to-all: %v, excused: %v; want the two verdicts of the link's ends", o.Failure, o.Excused)
	}
	o, folder := runDraft("unforgiving"), t.TempDir()
	if o.Failure == nil || o.Failure.Invariant != chaos.Agree {
		t.Fatalf("%v, want that a verdict outlasts the healing", o.Failure)
	}
	_, errSave := o.Save(t.Context(), folder, "plan")
	script, err := os.ReadFile(filepath.Join(folder, "plan.txt"))
	if errSave != nil || err != nil {
		t.Fatal(errSave, err)
	}
	with := scenario.DefaultOptions()
	with.Backend, with.Runs, with.Unrecorded = sim.Backend{}, folder, true
	run, err := scenario.Run(t.Context(), with, "plan.txt", script)
	reasons := strings.Join(run.Reasons, "; ")
	if err != nil || run.Verdict != harness.Fail || !strings.Contains(reasons, "does not consider node") {
		t.Errorf("%v, %s: %v; want the plan's failure from\n%s", err, run.Verdict, run.Reasons, script)
	}
}
