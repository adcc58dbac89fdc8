package protocol

import (
	"math/rand/v2"
	"testing"
	"time"

	"gossiprpc/internal/gossip"
)

// A departure is gossiped for a short while, and after that only to a peer that failed before it could hear of it.
func TestWhoIsToldOfADeparture(t *testing.T) {
	for peerFails, told := range map[bool]bool{false: false, true: true} {
		now, p := time.Unix(1_000_000, 0), DefaultParameters(library)
		n, err := New(Config{Parameters: p, Self: "a:1", Random: rand.New(rand.NewPCG(1, 2))}.Resolved(), now)
		if err != nil {
			t.Fatal(err)
		}
		entry := func(a gossip.Address) gossip.DigestEntry {
			return gossip.DigestEntry{Address: a, AppVersion: gossip.AppVersionDeciding, Generation: 1}
		}
		tells := func() bool {
			_, named := asMatrix(n.strategy.(*quiet).gossipFor("b:1")).Digest.Get("c:1")
			return named
		}
		n.Step(now, Connect{})
		n.receiveReached(now, Receive{From: "b:1", Message: gossip.Matrix{
			Digest: gossip.Digest{entry("b:1"), entry("c:1")}, Rows: []gossip.Row{{}, {Left: true}},
		}})
		if !tells() || n.Knows("c:1") {
			t.Errorf("at first: told %v, known %v; want told and not known", tells(), n.Knows("c:1"))
		}
		for end := now.Add(time.Minute); now.Before(end); now = n.Deadline() {
			n.Step(now, Tick{})
			for id := range n.calls {
				if peerFails {
					n.Step(now, Failed{ID: id, Refused: true})
				} else {
					n.Step(now, Delivered{ID: id})
				}
			}
		}
		if tells() != told {
			t.Errorf("the peer fails: %v; told after a minute: %v, want %v", peerFails, tells(), told)
		}
	}
}
