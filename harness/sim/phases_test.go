package sim

import (
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
)

// TestJoinedNodesAreNotInLockstep checks that the first node's messages do not start the timers of the others.
func TestJoinedNodesAreNotInLockstep(t *testing.T) {
	for _, name := range []string{"swim", "all-to-all", "classic"} {
		c := config(t, name, 8)
		c.Joined, c.Judges = true, harness.NodesAlone
		w := newWorld(t, c)
		first := map[string]time.Duration{}
		w.Observe(Hooks{Step: func(s Step) {
			for _, effect := range s.Effects {
				switch e := effect.(type) {
				case protocol.Send:
					if first[s.Name] == 0 {
						first[s.Name] = s.At
					}
				case protocol.OpinionChanged:
					if e.Suspected {
						t.Errorf("%s: %s suspects %s while the cluster starts", name, s.Name, e.Peer)
					}
				}
			}
		}})
		w.Run(2 * c.Spread)
		early := slices.DeleteFunc(w.Nodes(), func(n string) bool { return int64(first[n]) >= w.host(n).begins })
		if len(early) > 0 {
			t.Errorf("%s: %v send before their own start, or never", name, early)
		}
	}
}
