package compare

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// Setting is what a cluster has to bear.
type Setting struct {
	Nodes int
	Loss  float64       // share of all messages that are lost, those to the monitor too
	Slow  float64       // share of the nodes that stop again and again
	Delay time.Duration // of each message
}

// slow returns how many nodes are slow.
func (s Setting) slow() int { return int(math.Round(s.Slow * float64(s.Nodes))) }

// trial is one run. A cluster is left alone for the time Calm, and then loses one node.
type trial struct {
	Setting
	Timing protocol.Timing
	Seed   uint64
	Calm   time.Duration
	Agree  bool // the nodes of the protocols decide, and not the monitor
}

// cluster is a cluster in virtual time.
type cluster interface {
	Run(time.Duration)
	Elapsed() time.Duration
	At(time.Duration, func())
	kill(gossip.Address)
	stall(gossip.Address, time.Duration)
	warmUp() time.Duration // until the start has no influence any more
	records() []*record
}

const (
	stop     = 5 * time.Second  // that a slow node stops; then it runs as long
	patience = 10 * time.Minute // for the verdict
)

func address(node int) gossip.Address {
	return gossip.Address(fmt.Sprintf("node%d:%d", node+1, gossip.DefaultPort))
}

// judged plays the trial with a contestant, and returns an outcome for each judge. A protocol is played once for
// the monitor, and with Agree once more for the nodes.
func (t trial) judged(ctx context.Context, c Contestant) ([]Outcome, error) {
	if c.real.Protocol.Name == "" || !t.Agree {
		return t.run(ctx, c)
	}
	alone := t
	alone.Agree = false
	first, err := alone.run(ctx, c)
	if err != nil {
		return nil, err
	}
	second, err := t.run(ctx, c)
	return append(first, second...), err
}

// run plays the trial with a contestant, and returns an outcome for each judge.
func (t trial) run(ctx context.Context, c Contestant) ([]Outcome, error) {
	w, err := c.start(t)
	if err != nil {
		return nil, err
	}
	// The same seed gives the same victim, slow nodes and times to all contestants.
	random := rand.New(rand.NewPCG(t.Seed, 11))
	nodes := make([]gossip.Address, t.Nodes)
	for i, k := range random.Perm(t.Nodes) {
		nodes[i] = address(k)
	}
	slow := t.slow()
	for _, a := range nodes[:slow] {
		keepStopping(w, a, time.Duration(random.Int64N(int64(2*stop))))
	}
	pass(ctx, w, w.warmUp())
	all := w.records()
	before := make([]tally, len(all))
	for i, r := range all {
		before[i] = r.tally(w.Elapsed())
	}
	pass(ctx, w, t.Calm+time.Duration(random.Int64N(int64(t.Timing.Gossip))))
	outcomes := make([]Outcome, len(all))
	for i, r := range all {
		outcomes[i] = r.quiet(before[i], r.tally(w.Elapsed()), t.Nodes)
		outcomes[i].Seed = t.Seed
	}
	victim, observers := nodes[slow], nodes[slow+1:]
	for _, r := range all {
		r.suspicions.kill(w.Elapsed(), victim)
		r.verdicts.kill(w.Elapsed(), victim)
	}
	w.kill(victim)
	for limit := w.Elapsed() + patience; w.Elapsed() < limit && ctx.Err() == nil && !t.settled(w, observers); {
		w.Run(time.Second)
	}
	for i, r := range all {
		r.death(&outcomes[i], observers)
	}
	return outcomes, ctx.Err()
}

// keepStopping makes a node stop again and again.
func keepStopping(w cluster, a gossip.Address, at time.Duration) {
	w.At(at, func() {
		w.stall(a, stop)
		keepStopping(w, a, at+2*stop)
	})
}

// pass lets virtual time pass, until ctx ends.
func pass(ctx context.Context, w cluster, d time.Duration) {
	for end := w.Elapsed() + d; w.Elapsed() < end && ctx.Err() == nil; {
		w.Run(min(time.Second, end-w.Elapsed()))
	}
}

// settled reports whether all judges have considered the victim failed for T_fail. Late news can still
// take back a younger verdict.
func (t trial) settled(w cluster, observers []gossip.Address) bool {
	for _, r := range w.records() {
		found, all := r.verdicts.found(r.judges(observers))
		if !all || w.Elapsed() < r.verdicts.died+found+t.Timing.Fail {
			return false
		}
	}
	return true
}
