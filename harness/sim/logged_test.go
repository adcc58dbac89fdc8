package sim

import (
	"maps"
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/process"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/internal/gossip"
)

// The harness asks a real node that agrees with others for its opinions only after it has logged an event. So each
// change needs an event.
func TestEachChangeOfOpinionIsLogged(t *testing.T) {
	for _, name := range []string{"brr", "random", "library"} {
		spec, _ := catalog.ByName(name)
		c := DefaultConfig(spec)
		c.Nodes, c.Judges, c.Peers.Loss = 8, harness.NodesAlone, 0.1
		w, err := New(c)
		if err != nil {
			t.Fatal(err)
		}
		last, changes := map[*process.Node]map[gossip.Address]agreement.Status{}, 0
		w.Observe(Hooks{Step: func(s Step) {
			verdicts, _ := s.Node.Verdicts()
			now := map[gossip.Address]agreement.Status{}
			for _, m := range verdicts.Members {
				if m.Status != agreement.Unknown && m.Node != w.Address(s.Name) {
					now[m.Node] = m.Status
				}
			}
			if !maps.Equal(now, last[s.Node]) {
				changes++
				if !slices.ContainsFunc(s.Effects, func(e protocol.Effect) bool { _, ok := e.(agreement.Event); return ok }) {
					t.Errorf("%s, %s at %v: from %v to %v without an event", name, s.Name, s.At, last[s.Node], now)
				}
			}
			last[s.Node] = now
		}})
		for _, act := range []func(){
			func() {}, func() { w.Kill("node3") }, func() { w.Restart("node3") }, func() { w.Pause("node5") },
			func() { w.Resume("node5") }, func() { w.Partition([]string{"node1", "node2"}) }, w.Heal,
		} {
			act()
			w.Run(time.Minute)
		}
		if changes < 50 {
			t.Errorf("%s: %d changes, want 50 or more", name, changes)
		}
	}
}
