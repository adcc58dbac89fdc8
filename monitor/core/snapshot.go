package core

import (
	"strings"
	"time"

	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
	"gossiprpc/monitor/testcase"
)

// Snapshot describes the monitor at one instant, for people and web pages. The caller owns
// it.
type Snapshot struct {
	Now    time.Time
	Nodes  []NodeStatus // in join order
	Case   *CaseStatus  // nil if no test case is running
	Events []Entry      // the latest events, oldest first
	Reported
	// Bound is the worst-case detection time for one death.
	Bound time.Duration
	// Unwritten says which results are not written yet, and why. It is empty if all are written.
	Unwritten string
	// Deaf is a text such as "deaf: hears 1 of 8" while the monitor hears too few nodes. Otherwise it is empty.
	Deaf string
}

// NodeStatus describes one node.
type NodeStatus struct {
	consensus.Node
	// HeartbeatAge is the time since the last heartbeat, or 0 if there was none.
	HeartbeatAge time.Duration
	// Trouble is the result of [Core.Trouble].
	Trouble string
}

// CaseStatus describes a running test case.
type CaseStatus struct {
	Case  testcase.Case
	Began time.Time
	// Waiting says what the case is still waiting for.
	Waiting string
}

// snapshotEvents is the maximum number of events in a Snapshot.
const snapshotEvents = 100

// Snapshot describes the monitor after the last step, without the matrix. Ages are relative
// to now.
func (c *Core) Snapshot(now time.Time) Snapshot {
	s := Snapshot{
		Now: now, Case: c.Running(),
		Events: c.log.latest(snapshotEvents), Unwritten: c.unwritten(),
		Reported: c.Cluster(), Bound: c.Bound(),
	}
	for i := range s.Events {
		s.Events[i].At = s.Events[i].At.In(c.zone) // for display only
	}
	if h := c.state.Hearing(); h.Deaf {
		s.Deaf = h.String()
	}
	for i := range c.state.Len() {
		n := NodeStatus{Node: c.state.At(i)}
		if !n.HeartbeatAt.IsZero() {
			n.HeartbeatAge = now.Sub(n.HeartbeatAt)
		}
		n.Trouble = c.Trouble(now, n.Address)
		s.Nodes = append(s.Nodes, n)
	}
	return s
}

// Running describes the running test case. It returns nil if there is none.
func (c *Core) Running() *CaseStatus {
	if c.running == nil {
		return nil
	}
	waiting := short(c.running.Waiting(c.state, c.ahead))
	return &CaseStatus{Case: c.running.Case(), Began: c.running.Began(), Waiting: waiting}
}

// Returns reports the progress of the test case "Dead Node becomes Alive", if that is running. For each restarted node,
// it says which other nodes know of the restart.
func (c *Core) Returns() []gossip.Return {
	if c.running == nil {
		return nil
	}
	return c.running.Returns(c.state)
}

// maxWaiting limits the text about a running test case, in bytes. The text contains node
// names, which can be long.
const maxWaiting = 4 << 10

func short(text string) string {
	if len(text) <= maxWaiting {
		return text
	}
	return strings.ToValidUTF8(text[:maxWaiting], "") + "..."
}

// Matrix returns which nodes suspect which: a row for each observer with a bit for each
// observed node, both in join order. The rows are read-only.
func (c *Core) Matrix() []gossip.Bits {
	m := make([]gossip.Bits, c.state.Len())
	for i := range m {
		m[i] = c.state.Row(i)
	}
	return m
}

// Verdicts reports for each node, in join order, whether it is declared failed.
func (c *Core) Verdicts() []bool {
	failed := make([]bool, c.state.Len())
	for i := range failed {
		failed[i] = c.state.At(i).Failed
	}
	return failed
}

// AliveDead returns the live and the failed nodes, each in join order.
func (c *Core) AliveDead() (live, dead []gossip.Address) {
	live, dead = make([]gossip.Address, 0, c.state.Len()), []gossip.Address{}
	for i := range c.state.Len() {
		if n := c.state.At(i); n.Failed {
			dead = append(dead, n.Address)
		} else {
			live = append(live, n.Address)
		}
	}
	return live, dead
}

// Vitals holds the monitor's metrics. It is cheaper to build than a [Snapshot].
type Vitals struct {
	Now   time.Time
	Nodes []consensus.Node // in join order
	// Deaf is set while the monitor hears fewer than half of the nodes.
	Deaf   bool
	Totals consensus.Totals
	// Case is the running test case, or 0 if there is none. Began is when it began.
	Case  testcase.Case
	Began time.Time
}

// Vitals returns the metrics as of the last step.
func (c *Core) Vitals(now time.Time) Vitals {
	v := Vitals{Now: now, Nodes: c.state.Nodes(), Deaf: c.state.Hearing().Deaf, Totals: c.state.Totals()}
	if c.running != nil {
		v.Case, v.Began = c.running.Case(), c.running.Began()
	}
	return v
}
