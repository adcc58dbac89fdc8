package protocol

import (
	"time"

	"gossiprpc/internal/gossip"
)

// The rows of the matrix tell a node which peers suspect it. No message says that a peer still considers the node
// failed while it answers again (see agreement/recovery.go). The node infers such a hold from two signs:
//
//   - The peer keeps probing the node. It probes a healthy member only now and then. This sign comes early, but may be
//     missing over slow links, because a peer sends no probe while another call is under way.
//   - The peer's summary matches the node's own list without the node. This sign comes seldom, but over any link.

// holdSigns holds the signs that one peer holds the node back.
type holdSigns struct {
	// probes is the length of the latest series of probes, and probedAt the time of its last one.
	probes   int
	probedAt time.Duration
	// omitsUntil is when the latest summary that left the node out ceases to count.
	omitsUntil time.Duration
}

// holdingProbes is the length from which a series of probes is a sign of a hold.
const holdingProbes = 3

// Ready reports whether a node with [Config.Quiet] has a complete member list, and knows of no reason why its peers
// would not consider it alive. A node that is alone is ready.
func (n *Node) Ready() bool {
	q, ok := n.way.(*quiet)
	return ok && !q.left && q.joining == nil && !q.state.CutOff() && q.clock >= q.readyFrom && !q.distrusted()
}

// noteCutOff keeps a node from being ready for T_fail after it was cut off. Its peers have probably declared it failed,
// and hold it back for at least that long.
func (n *quiet) noteCutOff() {
	if n.state.CutOff() {
		n.readyFrom = n.clock + n.timing.Fail
	}
}

// distrusted reports whether half of the running peers hold the node back, or most of them hold it back or suspect it.
// Suspicions by half of the peers are not enough, because these may be a minority that is just back from a partition.
func (n *quiet) distrusted() bool {
	var peers, holding, suspecting int
	for a := range n.others() {
		switch s := n.holds[a]; {
		case n.clock < s.omitsUntil, s.probes >= holdingProbes && n.stillProbes(a):
			holding++
		case !n.watches(a):
			continue
		case n.state.SuspectedBy(a):
			suspecting++
		}
		peers++
	}
	return holding > 0 && 2*holding >= peers || 2*(holding+suspecting) > peers
}

// noteProbe records a message if it is a probe, which is gossip with only the sender's entry.
func (n *quiet) noteProbe(from gossip.Address, m gossip.Message) {
	g, ok := m.(gossip.Gossip)
	if !ok || len(g.Digest) != 1 || g.Digest[0].Address != from || n.find(from) == nil {
		return
	}
	s := n.holds[from]
	if !n.stillProbes(from) {
		s.probes = 0
	}
	s.probes, s.probedAt = s.probes+1, n.clock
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
	if n.joining != nil || n.now.Sub(n.joinedAt) < n.stall {
		return // the peer may not have heard from the node yet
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
		clear(n.holds)
	}
}
