package rules

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// MonitorStep is one input of the monitor, and what the monitor has concluded up to that time.
type MonitorStep struct {
	At        time.Duration      // since the start of the run, on the monitor's clock
	From      gossip.Address     // the sender; empty if only time has passed
	Registers bool               // the input is a registration
	Beats     bool               // the input is a heartbeat
	Vector    gossip.FaultVector // not nil if the input is a fault vector
	States    gossip.StateMap    // not nil if the input is a state map

	Changes       []VerdictChange // in their order
	FalseFailures int             // the monitor's count since its start
}

// VerdictChange is a conclusion of the monitor about a node.
type VerdictChange struct {
	At   time.Duration // before the step's time if the monitor has woken late
	Kind ChangeKind
	Node gossip.Address
}

// ChangeKind says what the monitor has concluded.
type ChangeKind int

// The kinds of changes.
const (
	Declared  ChangeKind = iota + 1 // the node has failed
	Withdrawn                       // the verdict no longer stands
	Restarted
	Forgotten
)

// Monitor checks one process of the monitor, from its start to its end.
type Monitor struct {
	run     *Checker
	fail    time.Duration
	members map[gossip.Address]*member
	accused map[gossip.Address]bool // the nodes that any report or verdict has been against
	ledger  monitorState
}

// member is what the monitor has received from a node, from its first heartbeat on.
type member struct {
	firstBeat, lastBeat time.Duration
	vector              gossip.FaultVector
	reported            time.Duration // when the vector arrived
}

// Monitor begins the check of a monitor's process with the given T_fail.
func (c *Checker) Monitor(fail time.Duration) *Monitor {
	for r, t := range c.tallies {
		t.applied = t.applied || r.process == "monitor"
	}
	m := &Monitor{run: c, fail: fail, members: map[gossip.Address]*member{}, accused: map[gossip.Address]bool{}}
	m.ledger = monitorState{run: c, fail: fail, byAddress: map[gossip.Address]*monitoredNode{}, wokeAt: longAgo}
	return m
}

// Step checks the monitor's next step. A verdict may precede or follow the step's input, so the input can only speak
// in its favour.
func (m *Monitor) Step(s MonitorStep) {
	m.ledger.step(s)
	if s.Registers {
		delete(m.members, s.From)
	}
	for _, c := range s.Changes {
		if c.Kind == Restarted || c.Kind == Forgotten {
			delete(m.members, c.Node)
		}
	}
	for _, cell := range s.Vector {
		if cell.Suspected {
			m.accused[cell.Address] = true
		}
	}
	var reporter gossip.Address
	if s.Vector != nil {
		reporter = s.From
	}
	for _, c := range s.Changes {
		if c.Kind == Declared {
			m.run.tallies[consensus].note(c.At, 1, m.checkConsensus(c, reporter))
			m.accused[c.Node] = true
		}
	}
	if observer := m.members[reporter]; observer != nil {
		observer.vector, observer.reported = m.ledger.binding(s), s.At
	}
	if s.Beats {
		if m.members[s.From] == nil {
			m.members[s.From] = &member{firstBeat: s.At}
		}
		m.members[s.From].lastBeat = s.At
	}
}

// checkConsensus checks that a failed node has been silent for T_fail, and that no running node reports it as alive
// (docs/DECISIONS.md, "Verdict"). reporter is the node whose report the same step replaces.
func (m *Monitor) checkConsensus(v VerdictChange, reporter gossip.Address) error {
	victim, name := m.members[v.Node], m.run.name(v.Node)
	if victim == nil {
		return nil
	}
	recent := func(at time.Duration) bool { return v.At-at < m.fail-tolerance }
	if recent(victim.lastBeat) {
		return fmt.Errorf("the monitor declared %s failed only %s after its last heartbeat, but T_fail is %s",
			name, seconds(v.At-victim.lastBeat), seconds(m.fail))
	}
	for _, a := range slices.Sorted(maps.Keys(m.members)) {
		observer := m.members[a]
		// The monitor drops opinions about a node that it does not know yet.
		counts := recent(observer.lastBeat) && recent(observer.reported) && observer.reported > victim.firstBeat
		if suspected, listed := opinionIn(observer.vector, v.Node); counts && a != reporter && listed && !suspected {
			return fmt.Errorf("the monitor declared %s failed, but %s did not suspect it in its latest report, %s "+
				"earlier", name, m.run.name(a), seconds(v.At-observer.reported))
		}
	}
	// Without observers the monitor also waits for the worst-case detection time, which gossip has above T_fail.
	if !m.accused[v.Node] && Defines(m.run.protocol) && recent(victim.lastBeat+m.fail) {
		return fmt.Errorf("the monitor declared %s failed, but no node had reported a suspicion of it", name)
	}
	return nil
}
