package claims

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/needs"
)

// dieSilently kills nodes and cuts them off, like a power cut. Calls to them time out
// instead of being refused.
func dieSilently(w *sim.World, victims ...string) {
	groups := make([][]string, len(victims))
	for i, v := range victims {
		groups[i] = []string{v}
	}
	w.Partition(groups...)
	w.Kill(victims...)
}

// silentDeaths describes a run in which several nodes die silently at once.
type silentDeaths struct {
	nodes, deaths int
	neighbours    bool // the victims are neighbours in the protocol's ring, not random nodes
	seed          uint64
}

// measure returns the measurements from the deaths until the detection bound has passed.
func (d silentDeaths) measure(s protocol.Spec) (history.History, error) {
	c := sim.DefaultConfig(s)
	c.Nodes, c.Joined, c.Lean, c.Seed = d.nodes, true, true, d.seed
	warm := time.Minute + time.Duration(d.seed)*c.Timing.Gossip/7 // another point of the cycle in each run
	bound := c.DetectionBound(d.nodes, d.deaths)
	return measureAfter(c, warm, bound, func(w *sim.World) { dieSilently(w, d.victims(s, w.Nodes())...) })
}

// victims chooses the nodes to kill. names must be in join order.
func (d silentDeaths) victims(s protocol.Spec, names []string) []string {
	r := rand.New(rand.NewPCG(d.seed, 0))
	if !d.neighbours {
		r.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
		return names[:d.deaths]
	}
	if s.Ring == protocol.KnownRing {
		slices.Sort(names)
	}
	at := r.IntN(len(names))
	return append(names, names...)[at : at+d.deaths]
}

// TestLongRoundRests sets a wall clock back, so that a round takes longer than its calls.
// If all other nodes are dead, the node must then wait for the next round without spinning.
func TestLongRoundRests(t *testing.T) {
	for _, s := range protocol.All() {
		c := sim.DefaultConfig(s)
		c.Nodes, c.Joined, c.Lean, c.Spread = 64, true, true, 0
		c.Epoch = time.Unix(1_800_000_000, 0) // a round boundary
		w := simtest.World(t, c)
		w.Run(time.Minute + c.Timing.Gossip/8)
		dieSilently(w, w.Nodes()[1:]...)
		w.Run(10 * c.Timing.Gossip)
		w.SetClock("node1", -c.Timing.Gossip/2) // back past the last round boundary
		calls := 0
		w.Observe(sim.Hooks{
			Sent: func(gossip.Address, gossip.Address, gossip.Message, int) { calls++ },
			After: func() {
				if w.Spinning("node1") {
					t.Fatalf("%s: the node does not rest at %v", s.Name, w.Elapsed())
				}
			},
		})
		w.Run(c.Timing.Gossip * 11 / 8) // until just before the long round is over
		if calls > 40 {
			t.Errorf("%s: %d calls in a long round", s.Name, calls)
		}
	}
}

// TestSilentDeaths checks that nodes that die silently are found within the bound, and
// that no survivor is declared failed. Up to half of a cluster dies at once.
//
// When a round tried only four targets, survivors were declared failed. With 32 nodes, this
// happened under scrr in every run with 8 silent neighbours, and under rr in most runs with 16.
func TestSilentDeaths(t *testing.T) {
	needs.Seconds(t)
	for _, s := range protocol.All() {
		for _, c := range []struct {
			nodes, deaths int
			seeds         uint64
		}{
			{4, 1, 20},
			{4, 2, 20},
			{8, 1, 20},
			{8, 4, 20},
			{16, 4, 10},
			{16, 8, 20},
			{32, 1, 5},
			{32, 8, 10},
			{32, 16, 10},
			{64, 32, 2},
		} {
			if c.nodes > needs.BySize(32, 64) {
				continue
			}
			for _, neighbours := range []bool{true, false} {
				slowest := time.Duration(0)
				for seed := range min(c.seeds, needs.BySize[uint64](1, 20)) {
					d := silentDeaths{c.nodes, c.deaths, neighbours, seed + 1}
					r, err := d.measure(s)
					if err != nil {
						t.Fatal(err)
					}
					if len(r.Mistakes) > 0 {
						t.Errorf("%s, %+v: declared dead though it lives: %v", s.Name, d, r.Mistakes)
					}
					if missed := history.Missed(r); missed > 0 {
						t.Errorf("%s, %+v: %v not found within the bound", s.Name, d, missed)
					}
					for _, death := range r.Deaths {
						slowest = max(slowest, death.Verdicts.First)
					}
				}
				t.Logf("%s, %d of %d nodes silent, neighbours %v: found after %v at most",
					s.Name, c.deaths, c.nodes, neighbours, slowest)
			}
		}
	}
}
