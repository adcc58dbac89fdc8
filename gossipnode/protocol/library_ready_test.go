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

// Each step brings the row of one peer, which another node may relay.
func TestSuspectedNodeIsNotReady(t *testing.T) {
	n := deciding(t, DefaultParameters(library), "b:1", "c:1")
	for i, c := range []struct {
		of, from        gossip.Address
		suspects, ready bool
	}{
		{"b:1", "b:1", false, true},
		{"b:1", "c:1", true, true},
		{"c:1", "d:1", true, false},
		{"b:1", "b:1", true, true}, // the peer gets an answer
	} {
		list := listOf(c.of, int32(i+1), c.suspects)
		list.From = c.from
		if n.Step(began.Add(time.Duration(i)*time.Millisecond), list); n.Ready() != c.ready {
			t.Errorf("step %d: ready is %v, want %v", i, n.Ready(), c.ready)
		}
	}
}

// probeOf returns a peer's probe: gossip with only its own entry.
func probeOf(peer gossip.Address, heartbeat int32) Receive {
	own := gossip.DigestEntry{
		Address: peer, AppVersion: gossip.AppVersionDeciding, Generation: 1_000_000, Heartbeat: heartbeat,
	}
	return Receive{From: peer, Message: gossip.Gossip{Digest: gossip.Digest{own}}}
}

func TestWhichProbesShowAHold(t *testing.T) {
	for name, c := range map[string]struct {
		from  []gossip.Address
		every time.Duration
		ready bool
	}{
		"frequent ones from all peers":    {[]gossip.Address{"b:1", "c:1"}, 200 * time.Millisecond, false},
		"frequent ones from half of them": {[]gossip.Address{"b:1"}, 200 * time.Millisecond, true},
		"rare ones":                       {[]gossip.Address{"b:1", "c:1"}, 2 * time.Second, true},
	} {
		n := deciding(t, DefaultParameters(library), "b:1", "c:1")
		n.Step(began, listOf("b:1", 100, false))
		for i := range holdingProbes {
			for _, a := range c.from {
				n.Step(began.Add(10*time.Second+time.Duration(i)*c.every), probeOf(a, int32(200+i)))
			}
		}
		if n.Ready() != c.ready {
			t.Errorf("%s: ready is %v, want %v", name, n.Ready(), c.ready)
		}
	}
}

// Each character of a story is one heartbeat interval. It brings a probe from each peer (p), a row in which c:1
// suspects the node (s) or vouches for it (v), or only gossip from b:1 (a dot).
func TestProbesAfterASuspicion(t *testing.T) {
	for _, c := range []struct {
		story            string
		wasCutOff, ready bool
	}{
		{"pvpvp", false, false},
		{"spsvpp", false, true},
		{"ppsvp", false, true},
		{"svppp", false, false},
		{"sp.p.p", false, true},            // the row is still recent
		{"s..........p.p.p", false, false}, // the row is old, and its owner has sent no other
		{"ppsvp", true, false},
	} {
		n := deciding(t, DefaultParameters(library), "b:1", "c:1")
		n.Step(began, listOf("b:1", 100, false))
		if q := n.strategy.(*quiet); c.wasCutOff {
			q.readyFrom = time.Second
		}
		now, heartbeat := began.Add(10*time.Second), int32(200)
		receive := func(in Receive) {
			for _, e := range n.Step(now, in) {
				if send, ok := e.(Send); ok { // answer, so that the node does not become cut off
					n.Step(now, Delivered{ID: send.ID})
				}
			}
		}
		receive(listOf("b:1", heartbeat, false)) // the node takes the jump in time for a stall, which ends here
		for _, event := range c.story {
			now, heartbeat = now.Add(200*time.Millisecond), heartbeat+1
			switch event {
			case 'p':
				receive(probeOf("b:1", heartbeat))
				receive(probeOf("c:1", heartbeat))
			case '.':
				receive(listOf("b:1", heartbeat, false))
			default:
				receive(listOf("c:1", heartbeat, event == 's'))
			}
		}
		if n.Ready() != c.ready {
			t.Errorf("%q, cut off before: %v: ready is %v, want %v", c.story, c.wasCutOff, n.Ready(), c.ready)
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

// A summary also leaves the node out while either of the two is new, and the peer has not heard from the node yet.
func TestWhichSummariesShowAHold(t *testing.T) {
	for name, c := range map[string]struct {
		after     time.Duration
		heartbeat int32
		ready     bool
	}{
		"both are old":      {7 * time.Second, 100, false},
		"the node is new":   {time.Second, 100, true},
		"the peers are new": {7 * time.Second, 5, true},
	} {
		n := deciding(t, DefaultParameters(library), "b:1", "c:1")
		n.Step(began, listOf("b:1", c.heartbeat, false))
		n.Step(began, listOf("c:1", c.heartbeat, false))
		others := gossip.Summary{Mark: n.strategy.(*quiet).markOf(func(a gossip.Address) bool { return a != n.self })}
		n.Step(began.Add(c.after), Receive{From: "b:1", Message: others})
		if n.Step(began.Add(c.after), Receive{From: "c:1", Message: others}); n.Ready() != c.ready {
			t.Errorf("%s: ready is %v, want %v", name, n.Ready(), c.ready)
		}
	}
}

// A peer that is back from a partition may list only itself. It was in a minority, so it has given no verdict.
func TestSummaryOfAMinorityShowsNoHold(t *testing.T) {
	n := deciding(t, DefaultParameters(library), "c:1")
	n.Step(began, listOf("c:1", 100, false))
	n.Step(began.Add(10*time.Second), listOf("b:1", 100, false))
	q := n.strategy.(*quiet)
	q.readyFrom = q.clock // the node itself was cut off shortly before
	alone := gossip.Summary{Mark: q.markOf(func(a gossip.Address) bool { return a == "b:1" })}
	if n.Step(began.Add(20*time.Second), Receive{From: "b:1", Message: alone}); !n.Ready() {
		t.Error("the node is not ready")
	}
}
