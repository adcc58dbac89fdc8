package protocol

import (
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// A node is not ready while its peers suspect it or hold it back. A peer holds a node back if it still considers the
// node failed although the node answers again (see agreement/recovery.go). Suspicions show in the suspect matrix,
// but no message announces a hold. The node infers a hold from two signs:
//
//   - The peer keeps probing the node, whereas it probes a healthy member only now and then. This sign comes early.
//     It may be missing over slow links, because a peer sends no probe while another call is pending. A suspicion
//     also causes probes: see noteSuspicions.
//   - The peer's summary, a hash of its member list, matches the node's own list with the node left out. This sign
//     comes seldom, but over any link.

// holdSigns is the evidence that one peer still considers this node failed.
type holdSigns struct {
	// probes is the length of the latest series of probes, and probedAt the time of its last one.
	probes   int
	probedAt time.Duration
	// omitsUntil is when the peer's last summary that left this node out expires as evidence.
	omitsUntil time.Duration
	// calledAt is when the latest gossip came from the peer.
	calledAt time.Duration
}

const (
	// holdingProbes is how many probes in a row from a peer show that it still considers this node failed.
	holdingProbes = 3
	// maxHoldFactor is the longest time for which library members keep a flapping member failed, as a multiple of
	// T_fail.
	maxHoldFactor = 16
)

// Ready reports whether a node with [Config.Quiet] has a complete member list, and knows of no reason why its peers
// would not consider it alive. A node without peers is ready, even if a seed refuses to take it in.
func (n *Node) Ready() bool {
	q, ok := n.strategy.(*quiet)
	return ok && !q.left && q.joining == nil && !q.state.CutOff() && q.clock >= q.readyFrom && !q.distrusted()
}

// noteCutOff keeps the node from being ready for T_fail after it was cut off. Its peers have probably declared it
// failed, and will take at least that long to count it as alive again.
func (n *quiet) noteCutOff() {
	if n.state.CutOff() {
		n.readyFrom = n.clock + n.timing.Fail
	}
}

// wasCutOff reports whether the node is cut off, or was so recently that its peers may still hold it back.
func (n *quiet) wasCutOff() bool {
	return n.readyFrom > 0 && n.clock-n.readyFrom < maxHoldFactor*n.timing.Fail
}

// distrusted reports whether most peers suspect this node, or still consider it failed. Exactly half of the peers are
// not enough, because they may be a minority that is just back from a partition, too few for a verdict.
//
// If the node was recently cut off, a single summary that leaves it out is enough. The peers spread their summaries
// over all members that they consider failed, so each such member gets too few to hear from most peers in time.
func (n *quiet) distrusted() bool {
	var against, others int
	for a := range n.others() {
		s := n.holds[a]
		omits := n.clock < s.omitsUntil
		if omits && n.wasCutOff() {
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

// suspectedBy reports whether a peer's recent row of the matrix suspects this node. A row from before the peer's last
// call does not count, because the node's answer to that call has ended the suspicion.
func (n *quiet) suspectedBy(a gossip.Address) bool {
	return n.watches(a) && n.state.SuspectedBy(a, n.instant(max(n.clock-n.stall, n.holds[a].calledAt)))
}

// acquainted reports whether the node and a peer have both been members for at least the duration Config.Stall.
//
// A peer that keeps probing the node, or leaves it out of its summary, normally considers it failed. Before the two are
// acquainted, such a peer may just not have heard from the node yet.
func (n *quiet) acquainted(a gossip.Address) bool {
	e := n.find(a)
	return e != nil && n.joining == nil &&
		min(n.now.Sub(n.joinedAt), time.Duration(e.heartbeat)*n.timing.Heartbeat) >= n.stall
}

// noteGossip records a peer's gossip, and counts its probes. A probe is gossip with only the sender's entry. It begins
// a new series if the peer's previous probe is long ago, or if the node has seen a suspicion of itself since.
func (n *quiet) noteGossip(from gossip.Address, m gossip.Message) {
	if n.find(from) == nil {
		return
	}
	if _, hasRows := m.(gossip.Matrix); hasRows {
		n.noteSuspicions()
	}
	s := n.holds[from]
	s.calledAt = n.clock
	if g, ok := m.(gossip.Gossip); ok && len(g.Digest) == 1 && g.Digest[0].Address == from && n.acquainted(from) {
		if !n.stillProbes(from) || s.probedAt <= n.suspectedAt {
			s.probes = 0
		}
		s.probes, s.probedAt = s.probes+1, n.clock
	}
	n.holds[from] = s
}

// noteSuspicions sets suspectedAt if a recent row of the matrix suspects the node. Each peer's next probe then begins
// a new series.
//
// A peer probes the node once for each suspicion of it that is new to that peer. Members that return from a partition
// still suspect everyone, and their rows arrive one by one. So they cause a series of probes although the node is
// healthy. If the node was recently cut off, it probably is held back, and suspicions do not end a series.
func (n *quiet) noteSuspicions() {
	if n.wasCutOff() {
		return
	}
	for a := range n.others() {
		if n.state.SuspectedBy(a, n.now.Add(-n.timing.Fail)) {
			n.suspectedAt = n.clock
			return
		}
	}
}

// stillProbes reports whether a peer's last probe is recent enough for its series of probes to continue. There may be
// gaps of several heartbeats, because a peer probes only a few members at each one.
func (n *quiet) stillProbes(a gossip.Address) bool {
	return n.clock-n.holds[a].probedAt <= max(n.timing.Fail/2, 2*n.timing.Heartbeat)+2*n.answerTime(a)
}

// noteDifferentSummary records whether a peer's summary leaves the node out. If so, the peer still considers the node
// failed. After a partition, the summary may leave out the node's whole side.
func (n *quiet) noteDifferentSummary(from gossip.Address, mark uint32) {
	if !n.acquainted(from) {
		return
	}
	peers := func(a gossip.Address) bool { return a != n.self && n.watches(a) }
	s := n.holds[from]
	if s.omitsUntil = 0; mark == n.markOf(peers) || n.listsOtherSide(mark) {
		s.omitsUntil = n.clock + 2*n.timing.Fail
	}
	n.holds[from] = s
}

// listsOtherSide reports whether a mark stands for the other side of a partition that had cut the node off. That side
// is the members whose status has changed since about the end of the partition. It needs at least half of the members
// to have given a verdict.
func (n *quiet) listsOtherSide(mark uint32) bool {
	if n.readyFrom == 0 {
		return false
	}
	ended := n.instant(n.readyFrom - n.timing.Fail)
	otherSide := func(a gossip.Address) bool {
		_, since := n.state.Status(a)
		return a != n.self && n.watches(a) && since.After(ended.Add(-n.timing.Fail))
	}
	own, other := 1, 0
	for a := range n.others() {
		if otherSide(a) {
			other++
		} else if n.watches(a) {
			own++
		}
	}
	return other >= own && mark == n.markOf(otherSide)
}

// noteEqualSummary handles a summary that matches the node's own. If its sender had considered the node failed, the
// node assumes that all peers now count it as alive. They change their minds at about the same time, and most of them
// will send no summary to say so.
func (n *quiet) noteEqualSummary(from gossip.Address) {
	if n.clock < n.holds[from].omitsUntil {
		for a, s := range n.holds {
			n.holds[a] = holdSigns{calledAt: s.calledAt}
		}
	}
}
