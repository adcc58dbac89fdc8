package core_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/monitor/core"
	"gossiprpc/monitor/testcase"
)

// settingsOf returns the settings of a node that runs a protocol with the original's
// intervals.
func settingsOf(node gossip.Address, number gossip.ProtocolNumber) machine.Settings {
	t := protocol.DefaultTiming()
	return machine.Settings{
		Node: node, Protocol: number, Heartbeat: t.Heartbeat, Gossip: t.Gossip, Fail: t.Fail,
		Connected: true, Answered: true, Process: "process of " + string(node),
	}
}

// warned returns the warnings among effects.
func warned(effects []machine.Effect) (lines []string) {
	for _, e := range effects {
		if l, ok := e.(machine.Log); ok && l.Level == machine.Warn {
			lines = append(lines, l.String())
		}
	}
	return lines
}

// TestResultsSayWhatTheNodesRun checks that results contain the settings that the nodes
// report. These take precedence over the provider's answer and the monitor's flags, even if
// they arrive while the provider is being asked.
func TestResultsSayWhatTheNodesRun(t *testing.T) {
	lan := protocol.LANTiming()
	bound := func(name string, fail time.Duration) float64 {
		spec, _ := catalog.ByName(name)
		timing := lan
		if name == "random" {
			timing = protocol.DefaultTiming()
		}
		timing.Fail = fail
		return catalog.Parameters{Protocol: spec, Timing: timing, Aligned: true}.DetectionBound(3, 1).Seconds()
	}
	for _, c := range []struct {
		numbers  []gossip.ProtocolNumber // reported by the nodes; none: original nodes
		late     bool
		protocol string
		fail     float64
		bound    float64
	}{
		{[]gossip.ProtocolNumber{2, 2, 2}, false, "rr", 2, bound("rr", 10*time.Second)},
		{[]gossip.ProtocolNumber{2, 2, 2}, true, "rr", 2, bound("rr", 10*time.Second)},
		{[]gossip.ProtocolNumber{2, 4, 2}, false, "mixed", 2, 0},
		{nil, false, "random", 10, bound("random", 10*time.Second)},
	} {
		m := start(t, func(c *core.Config) { c.Provider = "p:1" })
		nodes := []gossip.Address{"n1:1", "n2:1", "n3:1"}
		for _, n := range nodes {
			told(t, m, noon, machine.Register{Node: n}, machine.Heartbeat{Node: n})
		}
		tell := func() {
			for i, number := range c.numbers {
				s := settingsOf(nodes[i], number)
				s.Heartbeat, s.Gossip, s.Fail = lan.Heartbeat, lan.Gossip, lan.Fail
				told(t, m, noon, s)
			}
		}
		if !c.late {
			tell()
		}
		effects := m.Step(noon, machine.Line{Text: "1"})
		if c.late {
			tell()
		}
		for _, e := range effects {
			if call, asks := e.(machine.Call); asks {
				m.Step(noon, machine.Ended{ID: call.ID, Answer: machine.Answer{Protocol: 1}})
			}
		}
		got := resultOfADeath(t, m, nodes)
		if got.Protocol == nil || *got.Protocol != c.protocol || got.Settings.Fail != c.fail || c.bound != 0 && got.Settings.Bound != c.bound {
			t.Errorf("%+v: results.jsonl has protocol %v and %+v", c, got.Protocol, got.Settings)
		}
	}
}

// TestTheDeadDoNotMixACluster checks that a dead node's protocol is ignored in the next test
// case.
func TestTheDeadDoNotMixACluster(t *testing.T) {
	m := start(t, nil)
	nodes := []gossip.Address{"n1:1", "n2:1", "n3:1"}
	for i, n := range nodes {
		told(t, m, noon, machine.Register{Node: n}, machine.Heartbeat{Node: n}, settingsOf(n, []gossip.ProtocolNumber{2, 2, 4}[i]))
	}
	typed(m, noon, "1")
	if r := resultOfADeath(t, m, nodes); *r.Protocol != "mixed" {
		t.Errorf("the result has %s, want mixed", *r.Protocol)
	}
	typed(m, noon.Add(time.Minute), "1")
	if got := m.Cluster().Protocol; got != "rr" {
		t.Errorf("the next test case has %s, want rr", got)
	}
}

// After the provider's restart with another protocol, only the nodes that join later run that protocol.
func TestStatusNamesMixedProtocols(t *testing.T) {
	nodes := []gossip.Address{"n1:1", "n2:1", "n3:1"}
	for numbers, want := range map[[3]gossip.ProtocolNumber]string{
		{2, 2, 2}: "",
		{2, 2, 0}: "", // n3 waits for the provider
		{2, 2, 4}: "brr on n3:1; rr on n1:1, n2:1",
		{3, 3, 1}: "random on n3:1; scrr on n1:1, n2:1",
	} {
		m := start(t, nil)
		for i, n := range nodes {
			told(t, m, noon, machine.Register{Node: n}, machine.Heartbeat{Node: n}, settingsOf(n, numbers[i]))
		}
		_, line, _ := strings.Cut(typed(m, noon, "status"), "\nmixed protocols: ")
		if got, _, _ := strings.Cut(line, ". "); got != want {
			t.Errorf("%v: status has %q, want %q", numbers, got, want)
		}
		typed(m, noon, "1")
		if r := resultOfADeath(t, m, nodes); (*r.Protocol == "mixed") != (want != "") {
			t.Errorf("%v: the result has %s, unlike status", numbers, *r.Protocol)
		}
		if got := typed(m, noon.Add(15*time.Second), "status"); strings.Contains(got, "mixed") {
			t.Errorf("%v: n3 has failed, but status says:\n%s", numbers, got)
		}
	}
}

// resultOfADeath lets the last node die and the others suspect it until the test case ends.
// It returns the line for results.jsonl.
func resultOfADeath(t *testing.T, m *core.Core, nodes []gossip.Address) (r testcase.Result) {
	t.Helper()
	var v gossip.FaultVector
	for i, n := range nodes {
		v = append(v, gossip.Suspicion{Address: n, Suspected: i == len(nodes)-1})
	}
	for now := noon; now.Before(noon.Add(time.Minute)); now = now.Add(time.Second) {
		for _, n := range nodes[:len(nodes)-1] {
			for _, request := range []machine.Request{machine.Heartbeat{Node: n}, machine.Suspects{Node: n, Vector: v}} {
				for _, e := range m.Step(now, machine.Called{Request: request}) {
					if w, writes := e.(machine.Write); writes && strings.HasSuffix(w.File, ".jsonl") {
						if err := json.Unmarshal(w.Data, &r); err != nil {
							t.Fatal(err)
						}
						return r
					}
				}
			}
		}
	}
	t.Fatal("the test case has not ended within a minute")
	return r
}

// TestMixedDetectorsAreWarnedOfOnce checks that the monitor says so when some nodes use phi, and that
// it then waits as long as phi may.
func TestMixedDetectorsAreWarnedOfOnce(t *testing.T) {
	m := start(t, nil)
	var lines []string
	bound := m.Bound()
	for i := range 6 {
		s := settingsOf(gossip.Address(fmt.Sprintf("n%d:1", i)), 2)
		if i%2 == 1 {
			s.Phi = 3
		}
		told(t, m, noon, machine.Register{Node: s.Node})
		lines = append(lines, warned(m.Step(noon.Add(time.Duration(i)*time.Second), machine.Called{Request: s}))...)
	}
	const want = "different detectors"
	if len(lines) != 1 || !strings.Contains(lines[0], want) || !strings.Contains(lines[0], "phi 3") {
		t.Errorf("warned %q, want one line with %q and phi 3", lines, want)
	}
	if longer := m.Bound() - bound; longer < 3*protocol.DefaultTiming().Fail {
		t.Errorf("the bound is longer by %v, want three T_fail at least", longer)
	}
}

// TestACaseDoesNotHideMixedDetectors begins a test case just after a node has reported another detector, when
// the next survey is still to come.
func TestACaseDoesNotHideMixedDetectors(t *testing.T) {
	m := start(t, nil)
	for i, phi := range []float64{0, 0, 3} {
		s := settingsOf(gossip.Address(fmt.Sprintf("n%d:1", i)), 2)
		s.Phi = phi
		told(t, m, noon, machine.Register{Node: s.Node}, s)
	}
	lines := warned(m.Step(noon, machine.Line{Text: "1"}))
	if !strings.Contains(strings.Join(lines, "\n"), "different detectors") {
		t.Errorf("warned %q, want a line about different detectors", lines)
	}
}

func TestOtherIntervalsAreWarnedOfOnce(t *testing.T) {
	m := start(t, nil)
	var lines []string
	for i := range 8 {
		s := settingsOf(gossip.Address(fmt.Sprintf("n%d:1", i)), 2)
		s.Heartbeat, s.Gossip, s.Fail = 200*time.Millisecond, 200*time.Millisecond, 2*time.Second
		told(t, m, noon, machine.Register{Node: s.Node})
		lines = append(lines, warned(m.Step(noon, machine.Called{Request: s}))...)
	}
	all := strings.Join(lines, "\n")
	for _, want := range []string{"fail 2s", "fail 10s", "restart the monitor with --profile lan", "nodes with --profile original"} {
		if len(lines) != 1 || !strings.Contains(all, want) {
			t.Errorf("warned %q, want one line with %q", lines, want)
		}
	}
	s := settingsOf("n9:1", 2)
	s.Fail = 12 * time.Second
	told(t, m, noon, machine.Register{Node: s.Node})
	if got := strings.Join(warned(m.Step(noon, machine.Called{Request: s})), ""); !strings.Contains(got, "with --heartbeat 1s --gossip 3s --fail 12s") {
		t.Errorf("warned %q, want the flags", got)
	}
}

// speaker is a process that reports its settings, including the rival that the monitor has
// named.
type speaker struct {
	machine.Settings
	conflicts int
}

func (s *speaker) tell(t *testing.T, m *core.Core, now time.Time) []string {
	t.Helper()
	effects := m.Step(now, machine.Called{Request: s.Settings})
	for _, e := range effects {
		if r, ok := e.(machine.Reply); ok {
			s.Rival = r.Answer.Rival.Process
			if r.Answer.Rival.Runs {
				s.conflicts++
			}
		}
	}
	return warned(effects)
}

// TestARestartIsNoConflict checks that a restart causes no warning, even if the last calls of
// the old process arrive late.
func TestARestartIsNoConflict(t *testing.T) {
	m := start(t, nil)
	told(t, m, noon, machine.Register{Node: "n1:1"})
	old, renewed := speaker{Settings: settingsOf("n1:1", 2)}, speaker{Settings: settingsOf("n1:1", 2)}
	old.Process, renewed.Process = "process 1 on a", "process 2 on a"
	var lines []string
	lines = append(lines, old.tell(t, m, noon)...)
	late := old
	lines = append(lines, renewed.tell(t, m, noon.Add(time.Second))...)
	lines = append(lines, late.tell(t, m, noon.Add(2*time.Second))...)
	for i := range 10 {
		lines = append(lines, renewed.tell(t, m, noon.Add(time.Duration(3+i)*time.Second))...)
		late = old
		lines = append(lines, late.tell(t, m, noon.Add(time.Duration(3+i)*time.Second))...)
	}
	if len(lines) > 0 || renewed.conflicts > 0 {
		t.Errorf("warned %q, and the new process %d times", lines, renewed.conflicts)
	}
}

// TestTwoProcessesWithOneName checks that both processes learn of each other. The monitor
// must warn once, begin no new incarnations, and log the end of the conflict.
func TestTwoProcessesWithOneName(t *testing.T) {
	m := start(t, nil)
	told(t, m, noon, machine.Register{Node: "n1:1"}, machine.Heartbeat{Node: "n1:1"}, machine.Register{Node: "n2:1"})
	one, two := speaker{Settings: settingsOf("n1:1", 2)}, speaker{Settings: settingsOf("n1:1", 2)}
	one.Process, two.Process = "process 1 on a", "process 2 on b"
	var lines []string
	now := noon
	for range 4 {
		lines = append(lines, one.tell(t, m, now)...)
		lines = append(lines, two.tell(t, m, now.Add(time.Second))...)
		now = now.Add(10 * time.Second)
	}
	if all := strings.Join(lines, "\n"); len(lines) != 1 || !strings.Contains(all, "process 1 on a") || !strings.Contains(all, "process 2 on b") {
		t.Errorf("warned %q, want one line with both processes", lines)
	}
	if one.conflicts == 0 || two.conflicts == 0 {
		t.Errorf("the processes were told %d and %d times", one.conflicts, two.conflicts)
	}
	if status := typed(m, now, "status"); !strings.Contains(status, "two processes use its name") {
		t.Errorf("status does not tell:\n%s", status)
	}
	n, _ := m.State().Node("n1:1")
	before := n.Incarnation
	for i := range 20 {
		generation := int32(1000 + i)
		own := gossip.StateMap{{Address: "n1:1", Generation: generation, Heartbeat: 3, Status: gossip.StatusNormal}}
		told(t, m, now, machine.States{Node: "n1:1", Map: own}, machine.Heartbeat{Node: "n1:1"})
		told(t, m, now, machine.Suspects{Node: "n1:1", Vector: gossip.FaultVector{{Address: "n2:1", Suspected: true}}})
	}
	if n, _ = m.State().Node("n1:1"); n.Incarnation != before || !n.Fresh {
		t.Errorf("incarnation %d becomes %d, fresh: %t", before, n.Incarnation, n.Fresh)
	}
	if m.State().Suspects(0, 1) {
		t.Error("an opinion of one of the two processes counts")
	}
	lines = nil
	for range 4 {
		now = now.Add(10 * time.Second)
		lines = append(lines, two.tell(t, m, now)...)
	}
	if len(lines) != 1 || !strings.Contains(lines[0], "only one process uses") || !strings.Contains(lines[0], "process 2 on b") {
		t.Errorf("after one has ended: %q", lines)
	}
}

func TestStatusSaysWhatKeepsANodeAway(t *testing.T) {
	for want, change := range map[string]func(*machine.Settings){
		"n1:1  alive  heartbeat 0.0 s ago  has not connected yet (type connect, or start with --connect); ": func(s *machine.Settings) { s.Connected = false },
		"; reaches no peer":      func(s *machine.Settings) { s.Answered = false },
		"waits for the provider": func(s *machine.Settings) { s.Protocol = 0 },
	} {
		m := start(t, nil)
		s := settingsOf("n1:1", 2)
		change(&s)
		told(t, m, noon, machine.Register{Node: "n1:1"}, machine.Register{Node: "n2:1"}, s)
		now := noon.Add(10 * time.Second)
		told(t, m, now, s, machine.Heartbeat{Node: "n1:1"}, machine.Heartbeat{Node: "n2:1"})
		if got := typed(m, now, "status"); !strings.Contains(got, strings.TrimPrefix(want, "; ")) {
			t.Errorf("status says\n%s, want %q", got, want)
		}
	}
}

// TestSettingsThatChangeWithEachCall checks that the monitor does not look at all nodes at
// each call.
func TestSettingsThatChangeWithEachCall(t *testing.T) {
	m := start(t, nil)
	told(t, m, noon, machine.Register{Node: "n1:1"})
	changes, last := 0, ""
	for i := range 1000 {
		told(t, m, noon.Add(time.Duration(i)*time.Millisecond), settingsOf("n1:1", gossip.ProtocolNumber(1+i%4)))
		if now := m.Cluster().Protocol; now != last {
			changes, last = changes+1, now
		}
	}
	if changes < 2 || changes > 20 {
		t.Errorf("%d changes in a second, want at most 20", changes)
	}
}

// TestSettingsOfUnknownNodesAreNotKept checks that reporting settings does not add a node.
func TestSettingsOfUnknownNodesAreNotKept(t *testing.T) {
	m := start(t, nil)
	told(t, m, noon, settingsOf("n1:1", 2))
	if n := m.State().Len(); n != 0 || m.Cluster().Protocol != "" {
		t.Errorf("%d nodes, %+v", n, m.Cluster())
	}
}
