package small

import (
	"strings"
	"testing"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/chaos"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
)

// TestScript checks that the script of a passing plan is a passing scenario.
func TestScript(t *testing.T) {
	for i, outline := range Outlines(3, 2) {
		if i%needs.BySize(41, 13) != 0 {
			continue
		}
		outline.Protocol = protocol.Names()[i%4]
		o, err := outline.Play(1, chaos.Detector{})
		if err != nil || o.Failure != nil {
			t.Errorf("%v: %v, %v", outline, o.Failure, err)
			continue
		}
		with := scenario.DefaultOptions()
		with.Backend, with.Runs, with.Unrecorded = sim.Backend{}, t.TempDir(), true
		run, err := scenario.Run(t.Context(), with, "small.txt", []byte(o.Script))
		if err != nil || run.Verdict != harness.Pass {
			t.Errorf("%v %v %v\n%s", err, run.Verdict, run.Reasons, o.Script)
		}
	}
}

// TestCases checks which test case a plan starts. It must await the result of each.
func TestCases(t *testing.T) {
	for _, c := range []struct {
		steps []Step
		want  string
	}{
		{[]Step{{Soon, Crash, 0}}, "menu 1"},
		{[]Step{{Soon, Crash, 0}, {Soon, Crash, 1}}, "menu 2"},
		{[]Step{{Soon, Crash, 0}, {Late, Restart, 0}}, "menu 3"},
		{[]Step{{Soon, Crash, All}}, ""}, // the monitor hears nobody
		{[]Step{{Soon, CutOff, 0}}, ""},
	} {
		o, err := Outline{Protocol: "rr", Nodes: 4, Steps: c.steps}.Play(1, chaos.Detector{})
		if err != nil || o.Failure != nil || !strings.Contains(o.Script, c.want) ||
			strings.Contains(o.Script, "await results") != (c.want != "") {
			t.Errorf("%v: %v, %v, want %q in\n%s", c.steps, err, o.Failure, c.want, o.Script)
		}
	}
}

// In this plan a running node is declared failed for a moment. ARCHITECTURE.md lists the limit.
func TestKnownLimitIsExcused(t *testing.T) {
	outline := Outline{"random", 3, []Step{{Soon, CutFromMonitor, 0}, {Next, Restart, 1}, {Next, Restart, 0}}}
	o, err := outline.Play(1, chaos.Detector{Judges: harness.MonitorAndNodes})
	if err != nil || o.Failure != nil || o.Excused[chaos.NewsLost] == 0 {
		t.Errorf("%v: %v, %v, excused: %v", outline, err, o.Failure, o.Excused)
	}
}

// After a partition into single nodes, the first nodes that meet again must not declare the others failed.
func TestManySidesNeedNoExcuse(t *testing.T) {
	needs.Seconds(t)
	for _, name := range []string{"rr", "library"} {
		for seed := range uint64(20) {
			outline := Outline{name, 3, []Step{{Soon, Join, 0}, {Next, CutOff, All}, {Late, Heal, 0}}}
			o, err := outline.Play(seed, chaos.Detector{Judges: harness.JudgesOf(name == "rr", false)})
			if err != nil || o.Failure != nil {
				t.Errorf("%v, seed %d: %v, %v", outline, seed, err, o.Failure)
			}
		}
	}
}

// TestLibrary runs the library's small worlds of four members with up to two steps.
func TestLibrary(t *testing.T) {
	s := Scope{Protocol: "library", Nodes: []int{4}, Seed: 1, Folder: t.TempDir()}
	s.Steps = needs.BySize(1, 2)
	var out strings.Builder
	if err := Run(t.Context(), &out, s); err != nil {
		t.Errorf("%v:\n%s", err, out.String())
	}
}

// A bad link does not excuse a member that the others agree on. Calls in vain to it would not count for the verdict.
func TestADeafMemberDiesAndAnotherJoins(t *testing.T) {
	needs.Seconds(t)
	library, played := chaos.Detector{Protocol: "library"}, 0
	for _, o := range (Scope{Detector: library, Nodes: []int{2}, Steps: 3}).outlines() {
		if !strings.Contains(o.String(), "at once deaf A, next crash A") {
			continue
		}
		played++
		if outcome, err := o.Play(1, library); err != nil || outcome.Failure != nil {
			t.Errorf("%v: %v, %v", o, outcome.Failure, err)
		}
	}
	if played == 0 {
		t.Error("no such plan")
	}
}
