package figures

import (
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/measure"
	"gossiprpc/harness/sim"
)

// trials returns a trial of n nodes for every protocol, under each rule that makes a difference to it.
func (o Options) trials(n int, calm time.Duration) (all []measure.Trial) {
	for _, p := range protocol.All() {
		for _, rule := range measure.Rules(p) {
			t := measure.Trial{Delay: sim.DefaultDelay().Low, Calm: calm}
			t.Parameters = protocol.DefaultParameters(p)
			t.Nodes, t.Seed, t.Timing, t.Freshness = n, o.Seed, o.Timing, rule
			all = append(all, t)
		}
	}
	return all
}

// grid returns the series for the quality of service over n and loss.
func (o Options) grid() (all []*measure.Series) {
	sizes, calm := []int{8, 32, 128}, 5*time.Minute
	if o.small {
		sizes, calm = sizes[:1], time.Minute
	}
	for _, t := range o.trials(0, calm) {
		for _, t.Nodes = range sizes {
			for _, t.Loss = range []float64{0, 0.01, 0.1, 0.3} {
				s := &measure.Series{Trial: t, Runs: min(o.Runs, 5)}
				if t.Nodes > 100 {
					s.Runs, s.Calm = min(o.Runs, 2), 2*time.Minute
				}
				all = append(all, s)
			}
		}
	}
	return all
}

// frontier returns the series for detection against wrong suspicions. They have different T_fail,
// from 1.4 to 20 gossip intervals.
func (o Options) frontier() (all []*measure.Series) {
	nodes, calm := 32, 5*time.Minute
	if o.small {
		nodes, calm = 8, time.Minute
	}
	for _, t := range o.trials(nodes, calm) {
		for _, rounds := range []float64{1.4, 2, 2.5, 10. / 3, 4.5, 6, 8, 10, 14, 20} {
			t.Loss = o.Loss
			t.Timing.Fail = time.Duration(rounds * float64(o.Timing.Gossip)).Round(100 * time.Millisecond)
			if t.Timing.Fail > o.Timing.Heartbeat {
				all = append(all, &measure.Series{Trial: t, Runs: min(o.Runs, 3)})
			}
		}
	}
	return all
}

// sizes returns the series for detection time and traffic over n, without loss.
func (o Options) sizes() (all []*measure.Series) {
	for _, t := range o.trials(0, 10*o.Timing.Gossip) {
		for _, t.Nodes = range o.Sizes {
			s := &measure.Series{Trial: t, Runs: o.Runs}
			switch {
			case t.Nodes > 1024:
				s.Runs, s.Calm = 1, 0
			case t.Nodes > 256:
				s.Runs = min(s.Runs, 2)
			case t.Nodes > 128:
				s.Runs = min(s.Runs, 3)
			case t.Nodes > 64:
				s.Runs = min(s.Runs, 5)
			}
			all = append(all, s)
		}
	}
	return all
}
