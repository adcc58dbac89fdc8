package claims

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/needs"
)

// TestSwimMeetsAgain cuts a cluster in two for ten minutes, without a provider. Each half declares the other
// one dead. After the cut all nodes must clear each other within two T_fail, and the search for the other half
// must add less than a tenth to the messages.
func TestSwimMeetsAgain(t *testing.T) {
	needs.Seconds(t)
	spec, _ := catalog.ByName("swim")
	for _, n := range []int{8, 32} {
		var longest time.Duration
		var search float64
		for seed := range uint64(2) {
			c := sim.DefaultConfig(spec)
			c.Nodes, c.Joined, c.Lean, c.Seed = n, true, true, seed
			w := simtest.World(t, c)
			var half []string
			for i := range n / 2 {
				half = append(half, fmt.Sprintf("node%d", i+1))
			}
			across, all := 0, 0
			in := func(a gossip.Address) bool { return slices.Contains(half, a.Name()) }
			w.Observe(sim.Hooks{Sent: func(from, to gossip.Address, _ gossip.Message, _ int) {
				all++
				if in(from) != in(to) {
					across++
				}
			}})
			w.Run(time.Minute)
			w.Kill("provider")
			w.Partition(half)
			w.Run(5 * time.Minute)
			if got := suspicions(w, n); got != 2*(n/2)*(n/2) {
				t.Fatalf("%d nodes, seed %d: %d suspicions in the cut, want all across it", n, seed, got)
			}
			across, all = 0, 0
			w.Run(5 * time.Minute)
			search = max(search, float64(across)/float64(all-across))
			w.Heal()
			healed := w.Elapsed()
			for suspicions(w, n) > 0 && w.Elapsed() < healed+time.Hour {
				w.Run(time.Second)
			}
			longest = max(longest, w.Elapsed()-healed)
		}
		t.Logf("%d nodes: cleared after %v at most; %.1f %% more messages in the cut", n, longest, 100*search)
		if longest > 2*protocol.DefaultTiming().Fail || search > 0.1 {
			t.Errorf("%d nodes: cleared after %v, %.3f more messages", n, longest, search)
		}
	}
}

// suspicions counts whom the nodes of a world suspect.
func suspicions(w *sim.World, nodes int) int {
	all := 0
	for i := range nodes {
		for e := range w.Node(fmt.Sprintf("node%d", i+1)).Endpoints() {
			if e.Suspected {
				all++
			}
		}
	}
	return all
}
