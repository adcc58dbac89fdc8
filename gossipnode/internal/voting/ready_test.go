package voting

import (
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// listOf returns the gossip of a peer in a cluster of a:1, b:1 and c:1. Its row suspects a:1, or nobody.
func listOf(peer gossip.Address, heartbeat int32, suspects bool) protocol.Receive {
	m := gossip.Matrix{Columns: []gossip.Address{"a:1", "b:1", "c:1"}, Rows: make([]gossip.Row, 3)}
	for i, a := range m.Columns {
		e := gossip.DigestEntry{Address: a, AppVersion: gossip.AppVersionDeciding}
		if m.Rows[i].Age = time.Minute; a == peer {
			e.Generation, e.Heartbeat = 1_000_000, heartbeat
			m.Rows[i] = gossip.Row{Said: gossip.Bits{0b111}, Suspected: gossip.NewBits(3)}
			if suspects {
				m.Rows[i].Suspected.Add(0)
			}
		}
		m.Digest = append(m.Digest, e)
	}
	return protocol.Receive{From: peer, Message: m}
}

// trio is the node a:1 with the peers b:1 and c:1, which answer all its calls at once.
type trio struct {
	*node
	at time.Time
	// differing lists the peers that answer summaries with a gap.
	differing []gossip.Address
}

// newTrio returns a node that has been a member for the given time. Its peers have that heartbeat.
func newTrio(t *testing.T, age time.Duration, heartbeat int32) *trio {
	t.Helper()
	n := &trio{node: deciding(t, catalog.DefaultParameters(library), "b:1", "c:1"), at: began}
	for _, c := range n.sortedCalls(anyCall) {
		n.step(protocol.Delivered{ID: c.id})
	}
	n.step(listOf("b:1", heartbeat, false))
	n.step(listOf("c:1", heartbeat, false))
	n.pass(age)
	return n
}

// step applies an event, and returns the calls that follow from it directly.
func (n *trio) step(ev protocol.Event) (sent []protocol.Send) {
	for _, e := range n.Step(n.at, ev) {
		if send, ok := e.(protocol.Send); ok {
			_, summary := send.Message.(gossip.Summary)
			n.step(protocol.Delivered{ID: send.ID, Gap: summary && slices.Contains(n.differing, send.To)})
			sent = append(sent, send)
		}
	}
	return sent
}

// pass lets time pass, and returns the node's calls. The node counts as called, so that it is not cut off.
func (n *trio) pass(d time.Duration) (sent []protocol.Send) {
	for end := n.at.Add(d); n.at.Before(end); {
		n.at = n.at.Add(50 * time.Millisecond)
		n.quiet.incoming.calledAt = n.clock
		sent = append(sent, n.step(protocol.Tick{})...)
	}
	return sent
}

// Each step brings the row of one peer, which another node may relay. Those nodes are no members, and have no say.
func TestSuspectedNodeIsNotReady(t *testing.T) {
	n := newTrio(t, 2*time.Second, 1)
	for i, c := range []struct {
		of, from        gossip.Address
		suspects, ready bool
	}{
		{"b:1", "b:1", false, true},
		{"b:1", "e:1", true, true},
		{"c:1", "d:1", true, false},
		{"b:1", "b:1", true, true}, // the peer gets an answer
	} {
		list := listOf(c.of, int32(i+2), c.suspects)
		list.From, n.at = c.from, n.at.Add(time.Millisecond)
		if n.receiveReached(n.at, list); n.quiet.Ready() != c.ready {
			t.Errorf("step %d: ready is %v, want %v", i, n.quiet.Ready(), c.ready)
		}
	}
}

func TestProbationAfterAStall(t *testing.T) {
	const every = 2500 * time.Millisecond
	for name, c := range map[string]struct {
		stall     time.Duration
		differing []gossip.Address
		want      time.Duration
	}{
		"too short for a verdict":         {time.Second, []gossip.Address{"b:1", "c:1"}, 0},
		"half of the peers list the node": {3 * time.Second, []gossip.Address{"b:1"}, every},
		"the lists keep differing":        {3 * time.Second, []gossip.Address{"b:1", "c:1"}, 15 * every},
	} {
		n := newTrio(t, 7*time.Second, 100)
		n.at, n.differing = n.at.Add(c.stall), c.differing
		n.step(protocol.Tick{})
		n.step(protocol.Receive{From: "b:1", Message: gossip.Summary{Mark: n.quiet.ownMark()}}) // it has waited
		var waited time.Duration
		for ; !n.quiet.Ready() && waited < time.Minute; waited += every {
			n.pass(every)
		}
		if waited != c.want {
			t.Errorf("%s: the node is ready within %v, want %v", name, waited, c.want)
		}
	}
}

// A peer may list a name that nobody counts or suspects, and that never answers.
func TestJoiningEndsWithoutASilentName(t *testing.T) {
	n := deciding(t, catalog.DefaultParameters(library), "b:1")
	list := listOf("b:1", 1, false)
	list.Message.(gossip.Matrix).Digest[2].Generation = 1_000_000
	n.Step(began, list)
	now := began
	for ; !n.quiet.Ready() && now.Sub(began) < time.Minute; now = n.Deadline() {
		for _, e := range n.Step(now, protocol.Tick{}) {
			if send, ok := e.(protocol.Send); ok && send.To == "b:1" {
				n.Step(now, protocol.Delivered{ID: send.ID})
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
		"the node is new":   {2 * time.Second, 100, true},
		"the peers are new": {7 * time.Second, 5, true},
	} {
		n := newTrio(t, c.after, c.heartbeat)
		others := gossip.Summary{Mark: n.quiet.mark(false)}
		if n.step(protocol.Receive{From: "b:1", Message: others}); !n.quiet.Ready() {
			t.Errorf("%s: one of two peers makes the node not ready", name)
		}
		if n.step(protocol.Receive{From: "c:1", Message: others}); n.quiet.Ready() != c.ready {
			t.Errorf("%s: ready is %v, want %v", name, n.quiet.Ready(), c.ready)
		}
	}
}
