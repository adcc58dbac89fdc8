package protocol

import (
	"testing"
	"time"

	"gossiprpc/internal/gossip"
)

// listOf returns the gossip of a peer in a cluster of a:1, b:1 and c:1. Its row suspects a:1, or nobody.
func listOf(peer gossip.Address, heartbeat int32, suspects bool) Receive {
	m := gossip.Matrix{Columns: []gossip.Address{"a:1", "b:1", "c:1"}, Rows: make([]gossip.Row, 3)}
	for i, a := range m.Columns {
		e := gossip.DigestEntry{Address: a, AppVersion: gossip.AppVersionDeciding}
		if a == peer {
			e.Generation, e.Heartbeat = 1_000_000, heartbeat
			m.Rows[i] = gossip.Row{Said: gossip.Bits{0b111}, Suspected: gossip.NewBits(3)}
			if suspects {
				m.Rows[i].Suspected.Add(0)
			}
		}
		m.Digest = append(m.Digest, e)
	}
	return Receive{From: peer, Message: m}
}

func TestSuspectedNodeIsNotReady(t *testing.T) {
	n := deciding(t, DefaultParameters(library), "b:1", "c:1")
	for i, c := range []struct {
		peer            gossip.Address
		suspects, ready bool
	}{{"b:1", false, true}, {"b:1", true, true}, {"c:1", true, false}, {"b:1", false, true}} {
		n.Step(began.Add(time.Duration(i)*time.Millisecond), listOf(c.peer, int32(i+1), c.suspects))
		if n.Ready() != c.ready {
			t.Errorf("step %d: ready is %v, want %v", i, n.Ready(), c.ready)
		}
	}
}

// A peer may list a name that nobody counts or suspects, and that never answers.
func TestJoiningEndsWithoutASilentName(t *testing.T) {
	n := deciding(t, DefaultParameters(library), "b:1")
	list := listOf("b:1", 1, false)
	list.Message.(gossip.Matrix).Digest[2].Generation = 1_000_000
	n.Step(began, list)
	now := began
	for ; !n.Ready() && now.Sub(began) < time.Minute; now = n.Deadline() {
		for _, e := range n.Step(now, Tick{}) {
			if send, ok := e.(Send); ok && send.To == "b:1" {
				n.Step(now, Delivered{ID: send.ID})
			}
		}
	}
	if waited := now.Sub(began); waited < 10*time.Second || waited > 11*time.Second {
		t.Errorf("the node is ready after %v, want 10 s", waited)
	}
}

// Peers also leave a newcomer out of their summaries until they have heard from it.
func TestSummaryWithoutTheNodeShowsAHoldOnlyLater(t *testing.T) {
	n := deciding(t, DefaultParameters(library), "b:1", "c:1")
	n.Step(began, listOf("b:1", 1, false))
	others := gossip.Summary{Mark: n.way.(*quiet).markOf(func(a gossip.Address) bool { return a != n.self })}
	for _, after := range []time.Duration{time.Second, 7 * time.Second} {
		n.Step(began.Add(after), Receive{From: "b:1", Message: others})
		if want := after == time.Second; n.Ready() != want {
			t.Errorf("after %v: ready is %v, want %v", after, n.Ready(), want)
		}
	}
}
