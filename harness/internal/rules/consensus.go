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
	Heartbeat gossip.Address     // the sender, if the input is a heartbeat
	Reporter  gossip.Address     // the sender, if the input is a fault vector
	Vector    gossip.FaultVector // that vector

	Reset    []gossip.Address // nodes that have registered, restarted or been forgotten
	Verdicts []Verdict
}

// Verdict says that the monitor has declared a node failed.
type Verdict struct {
	At   time.Duration // before the step's time if the monitor has woken late
	Node gossip.Address
}

// Monitor checks one process of the monitor, from its start to its end.
type Monitor struct {
	run     *Checker
	fail    time.Duration
	members map[gossip.Address]*member
	accused map[gossip.Address]bool // the nodes that any report or verdict has been against
}

// member is what the monitor has received from a node, from its first heartbeat on.
type member struct {
	firstBeat, lastBeat time.Duration
	vector              gossip.FaultVector
	reported            time.Duration // when the vector arrived
}

// Monitor begins the check of a monitor's process with the given T_fail.
func (c *Checker) Monitor(fail time.Duration) *Monitor {
	c.tallies[consensus].applied = true
	return &Monitor{run: c, fail: fail, members: map[gossip.Address]*member{}, accused: map[gossip.Address]bool{}}
}

// Step checks the monitor's next step. A verdict may precede or follow the step's input, so the input can only speak
// in its favour.
func (m *Monitor) Step(s MonitorStep) {
	for _, a := range s.Reset {
		delete(m.members, a)
	}
	for _, cell := range s.Vector {
		if cell.Suspected {
			m.accused[cell.Address] = true
		}
	}
	for _, v := range s.Verdicts {
		m.run.tallies[consensus].note(v.At, 1, m.checkConsensus(v, s.Reporter))
		m.accused[v.Node] = true
	}
	if reporter := m.members[s.Reporter]; reporter != nil {
		reporter.vector, reporter.reported = s.Vector, s.At
	}
	if s.Heartbeat != "" {
		if m.members[s.Heartbeat] == nil {
			m.members[s.Heartbeat] = &member{firstBeat: s.At}
		}
		m.members[s.Heartbeat].lastBeat = s.At
	}
}

// checkConsensus checks that a failed node has been silent for T_fail, and that no running node reports it as alive
// (docs/DECISIONS.md, decision 7). reporter is the node whose report the same step replaces.
func (m *Monitor) checkConsensus(v Verdict, reporter gossip.Address) error {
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
