package sim_test

import (
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/sim"
)

// A lookup takes 5 s if the first name server is down. That is longer than a call to a peer may take.
func TestAClusterJoinsWithSlowLookups(t *testing.T) {
	const lookup = 5 * time.Second
	for _, spec := range protocol.All() {
		c := sim.DefaultConfig(spec)
		c.Machine = func(int) sim.Machine { return sim.Machine{Names: lookup} }
		w := simtest.World(t, c)
		// A node looks up a server, and then a peer.
		if joined := w.AwaitJoined(2 * time.Minute); !joined || w.Elapsed() < 2*lookup {
			t.Errorf("%s: joined is %v after %v, want it after two lookups or more", spec.Name, joined, w.Elapsed())
		}
	}
}
