package protocol

import (
	"maps"
	"time"

	"gossiprpc/internal/gossip"
)

// No message tells a node that its peers have declared it failed, or still hold it back (see agreement/recovery.go).
// But a peer with the same member list as the node considers the node alive. So a node that may have been declared
// failed is on probation: it sends summaries to its peers, and is not ready until half of them have the same list.
//
// Only peers that the node itself considers alive have a say. After an even split, both halves therefore stay ready
// while they hold each other back. A node that has let the other half return does not know whether that is mutual, so
// it begins a probation too. It stays ready for a moment, or else all members would be unready at once.

// probation is the state of a node that may have been declared failed.
type probation struct {
	// since is when the node last had a reason to expect a verdict about itself.
	since time.Duration
	// grace is how long the node stays ready after that.
	grace time.Duration
	// confirmed holds the peers that have had the node's member list since then.
	confirmed map[gossip.Address]bool
}

// lastCalls records when a peer last called the node.
type lastCalls struct {
	// gossipAt is the time of the peer's last gossip.
	gossipAt time.Duration
	// omittedAt is the time of the peer's last summary if that left out only this node, and otherwise zero.
	omittedAt time.Duration
}

// probationFactor limits a probation, as a multiple of T_fail, because lists may keep differing for other reasons. It
// allows for the longest hold of a flapping member, and for the time until that hold begins.
const probationFactor = 18

// Ready reports whether a node with [Config.Quiet] has a complete member list, and knows of no reason why its peers
// would not consider it alive. A node without peers is ready, even if a seed refuses to take it in.
func (n *Node) Ready() bool {
	q, ok := n.strategy.(*quiet)
	if !ok || q.left || q.joining != nil || q.expectsVerdict() {
		return false
	}
	return q.probation == nil || q.clock-q.probation.since < q.probation.grace
}

// expectsVerdict reports whether the node is cut off, has just been stalled for T_fail, or is distrusted by most peers.
func (n *quiet) expectsVerdict() bool {
	return n.state.CutOff() || n.clock-n.reviewedAt >= n.timing.Heartbeat+n.timing.Fail || n.mostPeers(n.distrusts)
}

// mostPeers reports whether chosen is true for more than half of the peers that are alive or suspected. Exactly half
// are not enough, because they may be a minority that is just back from a partition.
func (n *quiet) mostPeers(chosen func(gossip.Address) bool) bool {
	lead := 0
	for a := range n.others() {
		switch {
		case !n.watches(a):
		case chosen(a):
			lead++
		default:
			lead--
		}
	}
	return lead > 0
}

// distrusts reports whether a peer has recently suspected the node, or left it out of a summary. A suspicion from
// before the peer's last gossip does not count, because the node's answer has ended it.
func (n *quiet) distrusts(a gossip.Address) bool {
	// If the two have lost each other, the peer needs a moment to notice the node's return too.
	_, changed := n.state.Status(a)
	since := n.clock - min(n.now.Sub(changed)-n.timing.Fail/2, n.stall)
	last := n.lastCalls[a]
	return last.omittedAt > since || n.state.SuspectedBy(a, n.instant(max(since, last.gossipAt)))
}

// reviewProbation begins, continues or ends the node's probation. It is called at each heartbeat.
func (n *quiet) reviewProbation() {
	if n.noteReunion() && n.probation == nil {
		n.probation = &probation{since: n.clock, grace: 2 * n.timing.Fail, confirmed: map[gossip.Address]bool{}}
	}
	switch {
	case n.expectsVerdict():
		n.probation = &probation{since: n.clock, confirmed: map[gossip.Address]bool{}}
		for a, last := range n.lastCalls {
			// Most peers will send no summary to say that they list the node again.
			n.lastCalls[a] = lastCalls{gossipAt: last.gossipAt}
		}
	case n.probation != nil && !n.congested():
		n.continueProbation()
	}
	n.reviewedAt = n.clock
}

// noteReunion updates n.failedTogether. It reports whether a peer has just returned, and most peers have now returned
// from the same failure without a restart, as after an even split.
func (n *quiet) noteReunion() bool {
	failed, fresh := 0, false
	for a := range n.others() {
		if f, ok := n.failed[a]; ok {
			failed++
			fresh = fresh || f != n.failedTogether[a]
		}
	}
	if fresh {
		n.failedTogether = maps.Clone(n.failed)
	}
	fewer := failed < n.stillFailed
	n.stillFailed = failed
	return fewer && n.mostPeers(func(a gossip.Address) bool {
		f, ok := n.failedTogether[a]
		return ok && f.generation == n.find(a).generation
	})
}

// continueProbation asks one more peer whether it has the node's member list, or ends the probation.
func (n *quiet) continueProbation() {
	p := n.probation
	unconfirmed := func(a gossip.Address) bool { return !p.confirmed[a] && a != n.listener.Address }
	if !n.mostPeers(unconfirmed) || n.clock-p.since >= probationFactor*n.timing.Fail {
		n.probation = nil
		return
	}
	var peers []gossip.Address
	for a := range n.others() {
		if n.watches(a) && unconfirmed(a) && !n.calling(a) {
			peers = append(peers, a)
		}
	}
	if a, ok := pick(n.rand, peers); ok {
		n.calls[n.sendSummary(a)] = call{to: a, at: n.clock, round: never, confirms: true}
	}
}

// confirm records that a peer had the node's member list at the given time. Calls from the first moment of a probation
// do not count, because they may have waited in a queue since before the verdict. Nor do calls while the node is cut
// off, when its list may have only its own side.
func (n *quiet) confirm(peer gossip.Address, at time.Duration) {
	if p := n.probation; p != nil && at-p.since >= n.timing.Heartbeat/2 && !p.confirmed[peer] && !n.state.CutOff() {
		p.confirmed[peer] = true
		n.continueProbation()
	}
}

// noteGossip records the time of a peer's gossip.
func (n *quiet) noteGossip(from gossip.Address) {
	if n.find(from) != nil {
		n.lastCalls[from] = lastCalls{gossipAt: n.clock, omittedAt: n.lastCalls[from].omittedAt}
	}
}

// noteSummary records whether a peer's summary is the node's own list with the node left out. If either of the two has
// been a member for less than Config.Stall, the peer may just not have heard from the node yet.
func (n *quiet) noteSummary(from gossip.Address, mark uint32) {
	e := n.find(from)
	if e == nil || n.joining != nil ||
		min(n.now.Sub(n.joinedAt), time.Duration(e.heartbeat)*n.timing.Heartbeat) < n.stall {
		return
	}
	last := lastCalls{gossipAt: n.lastCalls[from].gossipAt}
	if mark == n.markOf(func(a gossip.Address) bool { return a != n.self && n.watches(a) }) {
		last.omittedAt = n.clock
	}
	n.lastCalls[from] = last
}
