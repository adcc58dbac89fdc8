package protocol

import (
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// The rows of the matrix tell a node which peers suspect it. No message says that a peer still considers the node
// failed while it answers again (see agreement/recovery.go). The node infers such a hold from two signs:
//
//   - The peer keeps probing the node. It probes a healthy member only now and then. This sign comes early, but may be
//     missing over slow links, because a peer sends no probe while another call is under way.
//   - The peer's summary matches the node's own list without the node. This sign comes seldom, but over any link.

// holdSigns has the signs that one peer holds the node back.
type holdSigns struct {
	// probes is the length of the latest series of probes, and probedAt the time of its last one.
	probes   int
	probedAt time.Duration
	// omitsUntil is when the latest summary that left the node out ceases to count.
	omitsUntil time.Duration
	// calledAt is when the latest gossip came from the peer.
	calledAt time.Duration
}

const (
	// holdingProbes is the length from which a series of probes is a sign of a hold.
	holdingProbes = 3
	// maxHoldFactor is how long, in T_fail, members of the library hold a flapping member back at most.
	maxHoldFactor = 16
)

// Ready reports whether a node with [Config.Quiet] has a complete member list, and knows of no reason why its peers
// would not consider it alive. A node that is alone is ready.
func (n *Node) Ready() bool {
	q, ok := n.strategy.(*quiet)
	return ok && !q.left && q.joining == nil && !q.state.CutOff() && q.clock >= q.readyFrom && !q.distrusted()
}

// noteCutOff keeps a node from being ready for T_fail after it was cut off. Its peers have probably declared it failed,
// and hold it back for at least that long.
func (n *quiet) noteCutOff() {
	if n.state.CutOff() {
		n.readyFrom = n.clock + n.timing.Fail
	}
}

// distrusted reports whether most peers hold the node back or suspect it. Half of the peers are not enough, because
// they may be a minority that is just back from a partition. A verdict needs more.
//
// After the node was cut off, one summary without it is enough. Several held members share the peers' summaries, so
// each gets too few to hear from most peers in time.
func (n *quiet) distrusted() bool {
	wasCutOff := n.readyFrom > 0 && n.clock-n.readyFrom < maxHoldFactor*n.timing.Fail
	var against, others int
	for a := range n.others() {
		s := n.holds[a]
		omits := n.clock < s.omitsUntil
		if omits && wasCutOff {
			return true
		}
		held := omits || s.probes >= holdingProbes && n.stillProbes(a)
		if held || n.suspectedBy(a) {
			against++
		} else if status, _ := n.state.Status(a); status == agreement.Running {
			others++
		}
	}
	return against > others
}

// suspectedBy reports whether a peer has lately said that it suspects the node. A call from the peer outdates its row,
// because the node's answer ends the suspicion.
func (n *quiet) suspectedBy(a gossip.Address) bool {
	return n.watches(a) && n.state.SuspectedBy(a, n.instant(max(n.clock-n.stall, n.holds[a].calledAt)))
}

// acquainted reports whether the node and a peer have both been members for Stall. Until then the peer may probe the
// node, or leave it out, only because it has not heard from it yet.
func (n *quiet) acquainted(a gossip.Address) bool {
	e := n.find(a)
	return e != nil && n.joining == nil &&
		min(n.now.Sub(n.joinedAt), time.Duration(e.heartbeat)*n.timing.Heartbeat) >= n.stall
}

// noteGossip records a peer's gossip. A probe is gossip with only the sender's entry.
func (n *quiet) noteGossip(from gossip.Address, m gossip.Message) {
	if n.find(from) == nil {
		return
	}
	s := n.holds[from]
	s.calledAt = n.clock
	if g, ok := m.(gossip.Gossip); ok && len(g.Digest) == 1 && g.Digest[0].Address == from && n.acquainted(from) {
		if !n.stillProbes(from) {
			s.probes = 0
		}
		s.probes, s.probedAt = s.probes+1, n.clock
	}
	n.holds[from] = s
}

// stillProbes reports whether the next probe of a peer's series may still come. A peer skips heartbeats, because it
// probes only a few members at each.
func (n *quiet) stillProbes(a gossip.Address) bool {
	return n.clock-n.holds[a].probedAt <= max(n.timing.Fail/2, 2*n.timing.Heartbeat)+2*n.answerTime(a)
}

// noteDifferentSummary records whether a peer's summary leaves the node out. After a partition it may also leave out
// the node's whole side. The other side is the members that returned at about the time when the node was reconnected.
func (n *quiet) noteDifferentSummary(from gossip.Address, mark uint32) {
	if !n.acquainted(from) {
		return
	}
	reconnected := n.instant(n.readyFrom - n.timing.Fail)
	otherSide := func(a gossip.Address) bool {
		_, since := n.state.Status(a)
		return a != n.self && n.watches(a) && since.After(reconnected.Add(-n.timing.Fail))
	}
	peers := func(a gossip.Address) bool { return a != n.self && n.watches(a) }
	s := n.holds[from]
	if s.omitsUntil = 0; mark == n.markOf(peers) || n.readyFrom > 0 && mark == n.markOf(otherSide) {
		s.omitsUntil = n.clock + 2*n.timing.Fail
	}
	n.holds[from] = s
}

// noteEqualSummary ends all holds if the sender had held the node back. Holds end at about the same time, and most
// peers send no summary to a running member.
func (n *quiet) noteEqualSummary(from gossip.Address) {
	if n.clock < n.holds[from].omitsUntil {
		for a, s := range n.holds {
			n.holds[a] = holdSigns{calledAt: s.calledAt}
		}
	}
}
