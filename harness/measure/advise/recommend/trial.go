package recommend

import (
	"context"
	"math/rand/v2"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// trial is one simulated cluster. It is left alone for the time calm, and then some nodes die, one
// after the other.
type trial struct {
	Cluster
	Candidate
	seed uint64
	calm time.Duration
}

// outcome is what a trial measured.
type outcome struct {
	found   []time.Duration // from each death to the verdict of the monitor, or of the last node
	missed  int             // deaths without a verdict
	alarms  int             // running nodes that were declared failed
	watched time.Duration   // virtual time in which alarms counted
	bytes   float64         // that a node sent in a second before the first death
	wrong   float64         // share of time for which a node suspected another one that ran
}

// deaths returns how many nodes die in a trial. Most nodes must stay up, as in a real cluster.
func (t trial) deaths() int { return min(max(1, t.Nodes/8), 4) }

// run simulates the trial. It stops early if ctx ends.
func (t trial) run(ctx context.Context) (outcome, error) {
	judged := newVerdicts(t.Alone)
	sent := int64(0)
	c := sim.DefaultConfig(t.Protocol)
	c.Parameters = t.Parameters
	c.Nodes, c.Seed = t.Nodes, t.seed
	c.Peers = sim.Network{Delay: sim.Delay{Shape: sim.Constant, Low: t.Delay}, Loss: t.Loss}
	c.Servers, c.Joined, c.Agree, c.Spread = c.Peers, true, t.Alone, t.Timing.Gossip
	c.Wrap = func(l sim.Life, m machine.Machine) machine.Machine {
		return wiretap{m, func(r machine.Request) {
			if l.Self == r.Sender() && t.counts(r) {
				sent += int64(sizeOf(r))
			}
		}}
	}
	w, err := sim.New(c)
	if err != nil {
		return outcome{}, err
	}
	w.Observe(sim.Hooks{Step: judged.step, Input: func(_ time.Time, _ consensus.Input, events []consensus.Event) { judged.input(events) }})
	t.pass(ctx, w, WarmUp(t.Parameters, t.Nodes))
	meter := sim.NewMeter(w)
	began := w.Elapsed()
	judged.alarms, sent = 0, 0
	t.pass(ctx, w, t.calm)
	calm := (w.Elapsed() - began).Seconds()
	o := outcome{bytes: float64(sent) / float64(t.Nodes) / calm, wrong: 1 - meter.Result().Observers().Accuracy}
	random := rand.New(rand.NewPCG(t.seed, 11))
	for _, victim := range random.Perm(t.Nodes)[:t.deaths()] {
		t.pass(ctx, w, time.Duration(random.Int64N(int64(t.Timing.Gossip))))
		found, ok := t.kill(ctx, w, judged, w.Nodes()[victim])
		if ok {
			o.found = append(o.found, found)
		} else {
			o.missed++
		}
	}
	o.alarms, o.watched = judged.alarms, w.Elapsed()-began
	return o, ctx.Err()
}

// counts reports whether a call costs bytes in the real cluster. Without a monitor there is nobody to report to.
func (t trial) counts(r machine.Request) bool {
	_, toPeer := r.(machine.Message)
	return toPeer || !t.Alone
}

// WarmUp returns the time after which the start of a cluster has no influence any more.
func WarmUp(p protocol.Parameters, nodes int) time.Duration {
	rounds := p.Protocol.SpreadRounds(nodes) + 2
	if p.Detector.Rule == detector.Phi {
		rounds += detector.WindowSize // until phi has learnt
	}
	return time.Duration(rounds)*p.Timing.Gossip + 3*p.Timing.Fail
}

// pass lets virtual time pass. It stops after the current round if ctx ends.
func (t trial) pass(ctx context.Context, w *sim.World, d time.Duration) {
	for end := w.Elapsed() + d; w.Elapsed() < end && ctx.Err() == nil; {
		w.Run(min(t.Timing.Gossip, end-w.Elapsed()))
	}
}

// kill ends a node, and returns after which time the verdict was there for good. It returns false if that
// takes longer than three times the bound of the rules.
func (t trial) kill(ctx context.Context, w *sim.World, judged *verdicts, name string) (time.Duration, bool) {
	victim, died := w.Address(name), w.Elapsed()
	judged.kill(victim)
	w.Kill(name)
	limit := died + 3*t.bound(t.Nodes) + t.Timing.Fail
	var since time.Duration // of the verdict in force
	for there := false; w.Elapsed() < limit && ctx.Err() == nil; {
		switch all := judged.all(victim, t.Nodes); {
		case !all:
			there = false
		case !there:
			there, since = true, w.Elapsed()
		case w.Elapsed() >= since+t.Timing.Fail: // late news can still take back a younger verdict
			return since - died, true
		}
		w.Run(t.Timing.Heartbeat / 4)
	}
	return 0, false
}

// verdicts records who considers whom failed.
type verdicts struct {
	alone  bool                                       // the nodes decide, and not a monitor
	held   map[gossip.Address]map[gossip.Address]bool // by node, then by judge
	dead   map[gossip.Address]bool
	alarms int
}

func newVerdicts(alone bool) *verdicts {
	return &verdicts{alone: alone, held: map[gossip.Address]map[gossip.Address]bool{}, dead: map[gossip.Address]bool{}}
}

// say records a verdict. It is a false alarm if the node runs and nobody else considers it failed.
func (v *verdicts) say(judge, node gossip.Address, failed bool) {
	if v.dead[judge] {
		return
	}
	by := v.held[node]
	if by == nil {
		by = map[gossip.Address]bool{}
		v.held[node] = by
	}
	if !failed {
		delete(by, judge)
		return
	}
	if len(by) == 0 && !v.dead[node] {
		v.alarms++
	}
	by[judge] = true
}

func (v *verdicts) kill(a gossip.Address) {
	v.dead[a] = true
	for _, by := range v.held {
		delete(by, a)
	}
}

// all reports whether every judge that runs considers the node failed.
func (v *verdicts) all(node gossip.Address, nodes int) bool {
	if v.alone {
		return len(v.held[node]) == nodes-len(v.dead)
	}
	return len(v.held[node]) == 1
}

func (v *verdicts) step(s sim.Step) {
	if !v.alone {
		return
	}
	for _, effect := range s.Effects {
		if e, ok := effect.(protocol.Decided); ok && (e.Kind == agreement.Failed || e.Kind == agreement.Returned) {
			v.say(s.Node.Self(), e.Node, e.Kind == agreement.Failed)
		}
	}
}

func (v *verdicts) input(events []consensus.Event) {
	if v.alone {
		return
	}
	for _, e := range events {
		if e.Kind == consensus.Failed || e.Kind == consensus.Alive {
			v.say("monitor", e.Node, e.Kind == consensus.Failed)
		}
	}
}
