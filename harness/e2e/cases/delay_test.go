package cases_test

import (
	"testing"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
)

// With short intervals and a long delay, the monitor reads message counters that are several rounds old.
func TestFiguresAllowForDelay(t *testing.T) {
	needs.NoRaceDetector(t)
	for _, text := range []string{"50ms", "100ms", "uniform:1ms:200ms", "exponential:1ms:50ms"} {
		t.Run(text, func(t *testing.T) {
			t.Parallel()
			delay, err := sim.ParseDelay(text)
			if err != nil {
				t.Fatal(err)
			}
			for _, name := range protocol.Names() {
				o := options(t, name, 8, 1)
				o.Backend = sim.Backend{Configure: func(c *sim.Config) { c.Peers.Delay, c.Servers.Delay = delay, delay }}
				for o.Timing = protocol.LANTiming(); o.Seed <= needs.BySize[uint64](1, 10); o.Seed++ {
					wantPasses(t, o, all)
					early := o
					early.Begin = scenario.JustJoined
					wantPasses(t, early, "single")
				}
			}
		})
	}
}
