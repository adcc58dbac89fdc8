package sim_test

import (
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/needs"
)

func TestTrafficReturnsAfterShortLivedMembers(t *testing.T) {
	needs.Seconds(t)
	for _, name := range []string{"random", "rr", "scrr", "brr", "library"} {
		spec, _ := protocol.ByName(name)
		c := sim.DefaultConfig(spec)
		c.Nodes, c.Alone, c.Agree = 8, true, !spec.Decides()
		w, err := sim.New(c)
		if err != nil {
			t.Fatal(err)
		}
		sent := 0
		w.Observe(sim.Hooks{Sent: func(_, _ gossip.Address, _ gossip.Message, bytes int) { sent += bytes }})
		inFifthMinute := func() int {
			w.Run(4 * time.Minute)
			sent = 0
			w.Run(time.Minute)
			return sent
		}
		before := inFifthMinute()
		for range 100 {
			guest := w.Join()
			w.Run(c.Timing.Fail)
			w.Leave(guest)
		}
		if after := inFifthMinute(); before == 0 || after > before*11/10 || after < before*9/10 {
			t.Errorf("%s: %d bytes a minute after 100 nodes have joined and left, and %d before", name, after, before)
		}
	}
}
