// Package trial runs trials, and sums up their histories.
//
// A [Trial] lets a cluster settle, leaves it alone, kills nodes and waits for the verdicts. It uses only the
// cluster's own time, so virtual and real clusters are measured alike. A [Series] repeats a trial with several
// seeds, and [Work] runs many on all processors. The packages below this one are lists of trials, and tables.
package trial

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/script/inject"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/harness/sim"
)

// Trial is one run. The nodes are its judges if they decide by themselves, and else the monitor is. Trials with
// the same seed have the same slow nodes and the same deaths, so that small differences show.
type Trial struct {
	harness.ClusterSpec
	Loss        float64       // share of the messages between nodes that are lost
	ServersLoss float64       // the same for monitor and provider; only in simulation
	Delay       time.Duration // of each message; only in simulation
	Delays      sim.Delay     // replaces Delay if it has a shape
	Slow        float64       // share of the nodes that stop again and again

	Warm   time.Duration // before anything is measured; 0: see [Trial.WarmUp]
	Calm   time.Duration // in which mistakes and cost are measured
	Deaths int           // after the calm, one after the other; 0: one
	Rack   bool          // the nodes that die are neighbours, and die at once
	Power  bool          // their machines die too, so that calls to them get no refusal
	Hang   bool          // their processes only stand still, for good
	Fault  *Fault        // in place of the deaths; optional

	// Events receives the trial's actions, as the lines of a run's events.jsonl. If it is set, the processes also write
	// flight records to Dir, so that the run can be replayed. Optional.
	Events io.Writer

	timeout time.Duration // of a [harness.Foreign] system
}

// Stop is the time for which a slow node stops. Then it runs for as long, give or take half a second.
const Stop = 5 * time.Second

// SlowNodes returns how many nodes are slow.
func (t Trial) SlowNodes() int { return int(math.Round(t.Slow * float64(t.Nodes))) }

// ByNodes reports whether the nodes are the judges.
func (t Trial) ByNodes() bool { return t.Judges != harness.MonitorAlone }

// WarmUp returns Warm, or else the time after which the start of a cluster has no influence any more. By then
// news has reached all nodes, older news has timed out, and phi and emission have learnt.
func (t Trial) WarmUp() time.Duration {
	if t.Warm > 0 || t.Protocol.Decides() {
		return cmp.Or(t.Warm, 6*t.Timing.Fail)
	}
	rounds := t.Protocol.SpreadRounds(t.Nodes) + 2
	return time.Duration(rounds)*t.Timing.Gossip + 3*t.Timing.Fail + t.Memory(t.Nodes)
}

// phases returns the time from which the start of the calm or of a fault is drawn. The rounds of gossip follow the wall
// clock, so trials begin anywhere in their cycle, and one round is enough.
func (t Trial) phases() time.Duration {
	if t.Protocol.Decides() {
		return t.Cycle(t.Nodes)
	}
	return t.Timing.Gossip
}

// patience returns the time after which a death counts as missed.
func (t Trial) patience() time.Duration {
	bound := t.DetectionBound(t.Nodes, 1)
	if t.Agree() {
		bound = max(bound, t.AgreementBound(t.Nodes))
	}
	if t.Rack && 2*t.Deaths >= t.Nodes && t.NodesVote() {
		bound += t.MajorityWait()
	}
	return 3*max(bound, t.timeout) + time.Minute
}

// Run starts a cluster on a backend, waits until its nodes know each other, and runs the trial.
func (t Trial) Run(ctx context.Context, b harness.Backend) (h history.History, err error) {
	t.Unrecorded = t.Events == nil
	if foreign, ok := b.(harness.Foreign); ok {
		_, t.timeout = foreign.System()
	}
	c, err := b.Start(ctx, t.ClusterSpec)
	if err != nil {
		return h, err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	events := startEvents(t, b.Name(), c)
	defer func() { err = errors.Join(err, events.err) }()
	if err := t.awaitJoined(ctx, c); err != nil {
		return h, err
	}
	if t.Loss > 0 {
		loss := timeline.Action{Verb: timeline.Loss, Command: fmt.Sprint("loss ", t.Loss), Share: t.Loss}
		if err := inject.Apply(ctx, c, loss); err != nil {
			return h, err
		}
		events.action(loss)
	}
	if t.ServersLoss > 0 && !t.Alone() { // the simulator has begun it
		events.action(timeline.Action{Verb: timeline.Other, Command: fmt.Sprint("network servers lose ", t.ServersLoss)})
	}
	return t.runOn(ctx, c, events)
}

func (t Trial) awaitJoined(ctx context.Context, c harness.Cluster) error {
	limit := 10*t.Timing.Fail + time.Minute
	for end := c.Now().Add(limit); ; {
		missing, err := c.Joined(ctx) // a busy monitor may fail to answer, and is asked again
		if err == nil && len(missing) == 0 {
			return nil
		}
		if !c.Now().Before(end) {
			return errors.Join(fmt.Errorf("the nodes do not know each other after %v", limit), err)
		}
		if err := c.Wait(ctx, t.Timing.Heartbeat/4); err != nil {
			return err
		}
	}
}

// Subject is the part of a [harness.Cluster] that a trial acts on.
type Subject interface {
	history.Watched
	inject.Target
	Wait(ctx context.Context, d time.Duration) error
}

// Play runs the trial on a cluster whose nodes know each other.
func (t Trial) Play(ctx context.Context, c Subject) (history.History, error) {
	return t.runOn(ctx, c, &eventLog{})
}

func (t Trial) runOn(ctx context.Context, c Subject, events *eventLog) (history.History, error) {
	random := rand.New(rand.NewPCG(t.Seed, 11))
	nodes := c.Nodes()
	random.Shuffle(len(nodes), func(i, k int) { nodes[i], nodes[k] = nodes[k], nodes[i] })
	slow, victims := nodes[:t.SlowNodes()], nodes[t.SlowNodes():][:max(1, t.Deaths)]
	p := newTrialRun(ctx, c, t, events)
	for _, name := range slow {
		p.slowDown(name, rand.New(rand.NewPCG(random.Uint64(), 0)))
	}
	p.warmUp(random.N(t.phases())) // so the calm begins at a random phase, and so does the fault at its end
	p.calm()
	if t.Fault != nil {
		p.bear(victims[0])
		return p.history()
	}
	deaths := slices.Collect(slices.Chunk(victims, 1))
	if t.Rack {
		deaths = [][]string{neighbours(c.Nodes(), victims[0], len(victims))}
	}
	for i, names := range deaths {
		if i > 0 {
			p.pass(random.N(t.phases()), nil)
		}
		p.kill(names)
	}
	return p.history()
}

// neighbours returns count nodes in the order of their numbers, from first on. The first node follows the last.
func neighbours(nodes []string, first string, count int) []string {
	return slices.Concat(nodes, nodes)[slices.Index(nodes, first):][:count]
}

// Rules returns the rules of freshness to measure a protocol with. Without hearsay they make no difference, and
// one of them is enough.
func Rules(p protocol.Spec) []protocol.Freshness {
	if !p.Hearsay(false) {
		return []protocol.Freshness{protocol.Arrival}
	}
	return []protocol.Freshness{protocol.Arrival, protocol.Emission}
}
