package grade

import (
	"context"
	"runtime"
	"sync/atomic"
	"time"

	"gossiprpc/harness/internal/support/procusage"
)

const (
	// gateWindow is how long the gate measures the machine before it admits a submission.
	gateWindow = 5 * time.Second
	// mostBusy is the share of the cores that may be in use meanwhile.
	mostBusy = 0.8
)

// clusterGate admits submissions to the last step as far as the cores allow. That step runs whole clusters, and takes
// nine tenths of the processor time. Its cost depends on the submission: the finished Ruby node needs twice as much as
// the Python one. On a saturated machine, correct nodes fail it.
type clusterGate struct {
	cores   int
	used    func() (time.Duration, error) // processor time of the whole machine
	turn    chan struct{}                 // held by the first submission in the queue
	running atomic.Int32
}

func newClusterGate() *clusterGate {
	return &clusterGate{cores: runtime.GOMAXPROCS(0), used: procusage.Machine, turn: make(chan struct{}, 1)}
}

// enter waits until the machine has room for a cluster, or until no other one runs. Unless it returns an error, the
// caller must call leave.
func (g *clusterGate) enter(ctx context.Context) error {
	select {
	case g.turn <- struct{}{}:
		defer func() { <-g.turn }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	for room := false; !room && g.running.Load() > 0; {
		before, errBefore := g.used()
		select {
		case <-time.After(gateWindow):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
		after, errAfter := g.used()
		unknown := errBefore != nil || errAfter != nil // only Linux tells it. Options.Together is the only limit then
		room = unknown || (after-before).Seconds() <= mostBusy*float64(g.cores)*gateWindow.Seconds()
	}
	g.running.Add(1)
	return nil
}

func (g *clusterGate) leave() { g.running.Add(-1) }
