package process_test

import (
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/sim"
)

// simulate returns a cluster of eight nodes that are about to start, and calls see for each of their effects.
func simulate(t *testing.T, name string, seed uint64, see func(protocol.Effect)) *sim.World {
	t.Helper()
	spec, err := catalog.Parse(name)
	if err != nil {
		t.Fatal(err)
	}
	c := sim.DefaultConfig(spec)
	c.Nodes, c.Seed, c.Judges = 8, seed, harness.NodesAlone
	w, err := sim.New(c)
	if err != nil {
		t.Fatal(err)
	}
	w.Observe(sim.Hooks{Step: func(s sim.Step) {
		for _, e := range s.Effects {
			see(e)
		}
	}})
	return w
}

// Pauses make a peer's heartbeat look slow, also if they come again and again, or soon after its start.
func TestPausesAreNoOtherInterval(t *testing.T) {
	const second = time.Second
	for _, name := range append(catalog.Choices(), "library") {
		for i, c := range []struct {
			first, pause, between time.Duration
			times                 int
		}{
			{10 * second, 10 * second, 12 * second, 2},
			{60 * second, 10 * second, 12 * second, 8},
			{60 * second, 5 * second, 5 * second, 10},
			{60 * second, 30 * second, 12 * second, 6},
			{3 * second, 10 * second, 2 * second, 2},
			{60 * second, 10 * second, 2 * second, 8},
		} {
			w := simulate(t, name, uint64(i), func(e protocol.Effect) {
				if e, ok := e.(protocol.PaceMismatch); ok {
					t.Errorf("%s with the pauses %+v: %+v", name, c, e)
				}
			})
			w.Run(c.first)
			for range c.times {
				w.Stall("node2", c.pause)
				w.Run(c.pause + c.between)
			}
			w.Run(30 * second)
		}
	}
}
