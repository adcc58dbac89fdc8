package voting

import (
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/internal/gossip"
)

// A voting node that leaves keeps calling peers until one has acknowledged its farewell, or all have refused it. Peers
// that are leaving too refuse it. A peer that acknowledges it and leaves later passes it on with its own farewell.
//
// A seed lists a new node before that node knows the seed. So a node that no member has answered also tells the other
// addresses that it has called. A member of the library calls before it lists a node, so a quiet node tells its callers
// instead. If it has had none, its name may lead to another process, or be that of one that has failed.

// farewellFanout is how many peers a node tells that it leaves. They tell the others.
const farewellFanout = 8

// Gone says that a voter has finished its [protocol.Leave]. It needs all events until then.
type Gone struct {
	// Unheard is set if no peer has acknowledged the departure, although some may still be running.
	Unheard bool
}

// farewell is the state of a node that leaves.
type farewell struct {
	began time.Duration
	// untold lists the peers that are still to be called, in order.
	untold []gossip.Address
	// heard is set once a peer that stays has acknowledged the farewell.
	heard bool
	// strangers lists the latest addresses that may have taken the node in, although they are no members.
	strangers []gossip.Address
	// giveUpAt is when the node stops waiting for the strangers. It is zero until it calls them.
	giveUpAt time.Duration
}

// noteStranger records an address that may take the node in, although it is no member.
func (n *Voter) noteStranger(a gossip.Address) {
	if f := &n.farewell; a != n.self && n.Peer(a) == nil && !slices.Contains(f.strangers, a) {
		f.strangers = append(f.strangers[max(0, len(f.strangers)+1-maxSeedCalls):], a)
	}
}

// leave begins to tell the peers that the node leaves. The node sends nothing else afterwards.
func (n *Voter) leave() {
	if n.Leaving() {
		return
	}
	n.markOwnDeparture()
	for _, c := range n.sortedCalls(anyCall) {
		if n.quiet == nil {
			n.noteStranger(c.To)
		}
	}
	n.Stop()
	clear(n.purposes)
	n.farewell.began = n.clock
	// A caller whose entry has not come yet is a stranger. As a peer, it would get gossip that cannot say "left".
	n.Drop(func(a gossip.Address) bool { return slices.Contains(n.farewell.strangers, a) && n.generationOf(a) == 0 })
	for a, e := range n.Peers {
		if status, _ := n.state.Status(a); votes(e) && status != agreement.Dead {
			n.farewell.untold = append(n.farewell.untold, a)
		}
	}
	// Call the peers in random order, because neighbours often fail together.
	untold := n.farewell.untold
	n.rand.Shuffle(len(untold), func(i, k int) { untold[i], untold[k] = untold[k], untold[i] })
	n.sayFarewell(farewellFanout)
}

// markOwnDeparture makes the node's gossip from now on say that it has left.
func (n *Voter) markOwnDeparture() {
	// Send one more heartbeat. If the node leaves before its first one, it has no row in which to say that it has
	// left.
	n.Beat()
	n.decide(agreement.Beat{Generation: n.own().Generation, Heartbeat: n.own().Heartbeat})
	n.decide(agreement.Leave{})
}

// repeatFarewell tells more peers at each heartbeat.
func (n *Voter) repeatFarewell(beats bool) {
	if beats {
		n.sayFarewell(farewellFanout)
	}
}

// sayFarewell tells up to count more peers that the node leaves, unless one has already acknowledged that. It emits
// [Gone] when the process may exit.
func (n *Voter) sayFarewell(count int) {
	f := &n.farewell
	f.untold = slices.DeleteFunc(f.untold, func(a gossip.Address) bool { return f.heard || n.Peer(a) == nil })
	count = min(count, len(f.untold))
	for _, a := range f.untold[:count] {
		n.Send(a, n.GossipFor(a))
	}
	f.untold = f.untold[count:]
	if n.countCalls(anyCall) == 0 && len(f.untold) == 0 && !f.heard && f.giveUpAt == 0 {
		f.giveUpAt = n.clock + catalog.AnswerWait(n.timing)
		for _, a := range f.strangers {
			n.Send(a, n.GossipFor(a))
		}
	}
	switch waited := n.clock - f.began; {
	case n.countCalls(anyCall) == 0 && len(f.untold) == 0, f.heard && waited >= catalog.AnswerWait(n.timing),
		f.giveUpAt > 0 && n.clock >= f.giveUpAt:
		n.Emit(Gone{})
	case waited >= n.stall:
		n.Emit(Gone{Unheard: n.missesFarewell()})
	}
}

// missesFarewell reports whether a member that may be running has neither acknowledged nor refused the farewell. Such
// a member may declare the node failed.
func (n *Voter) missesFarewell() bool {
	for a := range n.Peers {
		status, _ := n.state.Status(a)
		if active(status) && (n.waitsFor(a, 0) || slices.Contains(n.farewell.untold, a)) {
			return true
		}
	}
	return false
}

// farewellEnded handles the end of a call while the node is leaving.
func (n *Voter) farewellEnded(c call, o callOutcome) {
	switch o {
	case answered:
		n.farewell.heard = true
	case failed, dropped, exhausted:
		n.farewell.untold = append(n.farewell.untold, c.To)
		return // the next heartbeat tries again
	}
	n.sayFarewell(1)
}
