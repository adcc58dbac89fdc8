package scenario

import (
	"errors"
	"fmt"
	"time"

	"gossiprpc/harness"
)

// Excuse is a reason for which a running node may be declared failed. Each use is counted.
type Excuse string

// The excuses. Faults of the monitor, the provider or other nodes are no excuse.
const (
	// WasDown applies for T_fail after the node's return.
	WasDown Excuse = "the node itself was down or paused just before"
	// WasLate keeps the run from passing, because the harness could not observe
	// the cluster properly.
	WasLate Excuse = "the machine stood still: the harness itself could not run"
)

// excuse returns the reason for which the monitor may declare a running node failed now, or "" if
// there is none.
func (r *run) excuse(n *nodeTruth) Excuse {
	switch now := r.cluster.Now(); {
	case now.Before(n.grace):
		return WasDown
	case now.Before(r.late):
		return WasLate
	}
	return ""
}

// returned records that a node runs again. An existing failure verdict may stand until
// the monitor takes it back. A node that was away for at least half of T_fail may also be
// declared failed during the next T_fail.
func (r *run) returned(name string, n *nodeTruth) {
	now := r.cluster.Now()
	n.up, n.excused = true, r.dead[name] || r.unseen != nil
	if now.Sub(n.since) >= r.spec.Timing.Fail/2 {
		n.grace = now.Add(r.spec.Timing.Fail)
	}
}

// wait lets time pass. If that takes much longer than d, the machine stood still,
// and wait records it.
func (r *run) wait(d time.Duration) error {
	began := r.cluster.Now()
	err := r.pass(d)
	now := r.cluster.Now()
	late := now.Sub(began) - d
	r.entry.stalled = max(r.entry.stalled, late)
	if late > r.spec.Timing.Fail/4 {
		// A monitor that received nothing in the meantime waits for the bound before it judges.
		r.late = now.Add(2 * r.spec.DetectionBound(r.spec.Nodes, r.spec.Nodes/2))
		r.say("the machine stood still for %s", seconds(late))
	}
	return err
}

// errStoodStill is wrapped by errors about expectations that were not met just after the
// machine stood still. The run's verdict is then unknown.
var errStoodStill = errors.New("the machine stood still")

// doubt returns err. If the machine stood still just before, it returns an error that
// blames the machine instead.
func (r *run) doubt(err error) error {
	if r.late.IsZero() || !r.cluster.Now().Before(r.late) || !harness.Blames(err) || errors.Is(err, harness.ErrEnded) {
		return err
	}
	return fmt.Errorf("%w: %s", errStoodStill, err.Error())
}
