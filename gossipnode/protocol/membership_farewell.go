package protocol

import (
	"maps"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// A voting node that leaves keeps calling peers until one has acknowledged its farewell, or all have refused it. Peers
// that are leaving too refuse it. A peer that acknowledges it and leaves later passes it on with its own farewell.
//
// A seed lists a new node before that node knows the seed. So a node that no member has answered also tells the other
// addresses that it has called.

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

// noteStranger records a call that has reached its target, or may yet do so.
func (n *voter) noteStranger(a gossip.Address) {
	if f := &n.farewell; n.find(a) == nil && !slices.Contains(f.strangers, a) {
		f.strangers = append(f.strangers[max(0, len(f.strangers)+1-maxSeedCalls):], a)
	}
}

// Leaving reports whether the node has begun to tell its peers that it leaves.
func (n *Node) Leaving() bool { return n.left }

// leave begins to tell the peers that the node leaves. The node sends nothing else afterwards.
func (n *voter) leave() {
	if n.left {
		return
	}
	n.markOwnDeparture()
	for _, id := range slices.Sorted(maps.Keys(n.calls)) {
		n.noteStranger(n.calls[id].to)
	}
	clear(n.calls)
	n.farewell.began = n.clock
	for a, e := range n.others() {
		if status, _ := n.state.Status(a); e.votes() && status != agreement.Dead {
			n.farewell.untold = append(n.farewell.untold, a)
		}
	}
	// Call the peers in random order, because neighbours often fail together.
	untold := n.farewell.untold
	n.rand.Shuffle(len(untold), func(i, k int) { untold[i], untold[k] = untold[k], untold[i] })
	n.sayFarewell(farewellFanout)
}

// markOwnDeparture ends the node's rounds. Its gossip from now on says that it has left.
func (n *voter) markOwnDeparture() {
	// Send one more heartbeat. If the node leaves before its first one, it has no row in which to say that it has
	// left.
	n.beat()
	n.decide(agreement.Beat{Generation: n.generation, Heartbeat: n.heartbeat})
	n.decide(agreement.Leave{})
	n.started, n.left = false, true
}

// sayFarewell tells up to count more peers that the node leaves, unless one has already acknowledged that. It emits
// [Gone] when the process may exit.
func (n *voter) sayFarewell(count int) {
	f := &n.farewell
	f.untold = slices.DeleteFunc(f.untold, func(a gossip.Address) bool { return f.heard || n.find(a) == nil })
	count = min(count, len(f.untold))
	for _, a := range f.untold[:count] {
		n.send(a, n.gossipFor(a))
	}
	f.untold = f.untold[count:]
	if len(n.calls) == 0 && len(f.untold) == 0 && !f.heard && f.giveUpAt == 0 {
		f.giveUpAt = n.clock + n.timing.Unanswered()
		for _, a := range f.strangers {
			n.send(a, n.gossipFor(a))
		}
	}
	switch waited := n.clock - f.began; {
	case len(n.calls) == 0 && len(f.untold) == 0, f.heard && waited >= n.timing.Unanswered(),
		f.giveUpAt > 0 && n.clock >= f.giveUpAt:
		n.emit(Gone{})
	case waited >= n.stall:
		n.emit(Gone{Unheard: n.missesFarewell()})
	}
}

// missesFarewell reports whether a member that may be running has neither acknowledged nor refused the farewell. Such
// a member may declare the node failed.
func (n *voter) missesFarewell() bool {
	for a := range n.others() {
		status, _ := n.state.Status(a)
		if active(status) && (n.waitsFor(a, 0) || slices.Contains(n.farewell.untold, a)) {
			return true
		}
	}
	return false
}

// farewellEnded handles the end of a call while the node is leaving.
func (n *voter) farewellEnded(c call, o callOutcome) {
	switch o {
	case answered:
		n.farewell.heard = true
	case failed, dropped:
		n.farewell.untold = append(n.farewell.untold, c.to)
		return // the next heartbeat tries again
	}
	n.sayFarewell(1)
}
