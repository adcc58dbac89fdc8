package voting

import (
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// A node's peers may have declared it failed, or still hold it back (see agreement/recovery.go). Their summaries then
// leave it out, but take a while to arrive, and nothing announces the end of a hold. So a node that may have been
// declared failed is on probation: it sends summaries to its peers, and is not ready until half of them have the same
// member list, and thus consider it alive.
//
// Only peers that the node itself considers alive have a say. After an even split, both halves therefore stay ready
// while they hold each other back.
//
// A node with a quorum must not act while any peer acts in its place. So it needs all of its peers, also those that it
// holds back itself, and it does not give up while one of them says that it leaves the node out.

// probation is the state of a node that may have been declared failed.
type probation struct {
	// since is when the node last had a reason to expect a verdict about itself.
	since time.Duration
	// confirmed holds the peers that have had the node's member list since then.
	confirmed map[gossip.Address]bool
}

// peerContactTimes records when the node and a peer last called each other.
type peerContactTimes struct {
	// gossipAt is the time of the peer's last gossip.
	gossipAt time.Duration
	// omittedAt is when a summary of the peer last left this node out. It is zero if their lists have matched since.
	omittedAt time.Duration
	// toldAt is when the node last told the peer that it holds it back.
	toldAt time.Duration
}

// emptyMark is the hash of a list without members. No real list is empty, because it includes its owner.
const emptyMark = 0

// probationFactor limits a probation, as a multiple of T_fail, because lists may keep differing for other reasons. It
// allows for the longest hold of a flapping member, and for the time until that hold begins.
const probationFactor = 18

// Ready reports whether the node has a complete member list, and knows of no reason why its peers
// would not consider it alive. A node without peers is ready, even if a seed refuses to take it in.
func (n *Quiet) Ready() bool { return n.Accepted() && !n.state.CutOff() }

// Accepted is like [Quiet.Ready], but does not wait for the quorum.
func (n *Quiet) Accepted() bool {
	return n != nil && !n.Leaving() && n.joining == nil && (n.probation == nil || n.state.LostQuorum()) &&
		!n.expectsVerdict()
}

// expectsVerdict reports whether the node is isolated, has just been stalled for T_fail, or is distrusted by most peers.
func (n *Quiet) expectsVerdict() bool {
	anyDistrust := n.omittedAt > max(n.clock-n.stall, 0) || n.state.Accused()
	return n.state.Isolated() || n.clock-n.reviewedAt >= n.timing.Heartbeat+n.timing.Fail ||
		anyDistrust && n.mostPeers(n.distrusts)
}

// mostPeers reports whether chosen is true for more than half of the peers that are alive or suspected. Exactly half
// are not enough, because they may be a minority that is just back from a partition.
func (n *Quiet) mostPeers(chosen func(gossip.Address) bool) bool {
	lead := 0
	for a := range n.watching(true) {
		if chosen(a) {
			lead++
		} else {
			lead--
		}
	}
	return lead > 0
}

// distrusts reports whether a peer has recently suspected the node, or left it out of a summary. A suspicion from
// before the peer's last gossip does not count, because the node's answer has ended it.
func (n *Quiet) distrusts(a gossip.Address) bool {
	// If the two have lost each other, the peer needs a moment to notice the node's return too.
	_, changed := n.state.Status(a)
	since := n.clock - min(n.now.Sub(changed)-n.timing.Fail/2, n.stall)
	last := n.lastCalls[a]
	return last.omittedAt > since || n.state.SuspectedBy(a, n.instant(max(since, last.gossipAt)))
}

// reviewProbation begins, continues or ends the node's probation. It is called at each heartbeat.
func (n *Quiet) reviewProbation() {
	switch {
	case n.expectsVerdict() || n.state.LostQuorum():
		n.probation = &probation{since: n.clock, confirmed: map[gossip.Address]bool{}}
		for a, last := range n.lastCalls {
			// Most peers will send no summary to say that they list the node again.
			last.omittedAt = 0
			n.lastCalls[a] = last
		}
	case n.probation != nil && (n.Known() == 0 || !n.congested()): // a node without peers has nobody to ask
		n.continueProbation()
	}
	n.reviewedAt = n.clock
}

// continueProbation asks one more peer whether it has the node's member list, or ends the probation.
func (n *Quiet) continueProbation() {
	p := n.probation
	unconfirmed := func(a gossip.Address) bool { return !p.confirmed[a] && a != n.listener.Address }
	open, expired := n.mostPeers(unconfirmed), n.clock-p.since >= probationFactor*n.timing.Fail
	if n.hasQuorum {
		open = len(n.state.Recovering()) > 0 ||
			slices.ContainsFunc(n.state.Watched(), func(a gossip.Address) bool { return a != n.self && unconfirmed(a) })
		expired = expired && n.clock-n.omittedAt >= n.stall
	}
	if !open || expired {
		n.probation = nil
		return
	}
	var peers []gossip.Address
	for a := range n.Peers {
		if n.watches(a) && unconfirmed(a) && !n.calling(a) {
			peers = append(peers, a)
		}
	}
	if a, ok := gossip.Pick(n.rand, peers); ok {
		n.track(n.sendSummary(a), purpose{confirms: true})
	}
}

// confirm records that a peer had the node's member list at the given time. Calls from the first moment of a probation
// do not count, because they may have waited in a queue since before the verdict. Nor do calls while the node is
// isolated, when its list may have only its own side.
func (n *Quiet) confirm(peer gossip.Address, at time.Duration) {
	if p := n.probation; p != nil && at-p.since >= n.timing.Heartbeat/2 && !p.confirmed[peer] && !n.state.Isolated() {
		p.confirmed[peer] = true
		n.continueProbation()
	}
}

// noteGossip records the time of a peer's gossip.
func (n *Quiet) noteGossip(from gossip.Address) {
	if n.Peer(from) != nil {
		last := n.lastCalls[from]
		last.gossipAt = n.clock
		n.lastCalls[from] = last
	}
}

// tellHeldBack sends the summary of an empty list to one of the members that the node holds back. Such a member cannot
// tell from an ordinary summary that it is left out, unless it is the only one.
func (n *Quiet) tellHeldBack() {
	var next gossip.Address
	oldest := n.clock - n.stall/2 // the member remembers it for Config.Stall
	for _, a := range n.state.Recovering() {
		if at := n.lastCalls[a].toldAt; n.Peer(a) != nil && at < oldest {
			next, oldest = a, at
		}
	}
	if next == "" {
		return
	}
	if len(n.unwatched()) > 1 {
		last := n.lastCalls[next]
		last.toldAt = n.clock
		n.lastCalls[next] = last
		n.sendMark(next, emptyMark)
	}
}

// noteSummary records whether a peer's summary leaves the node out. If either of the two has been a member for less
// than Config.Stall, the peer may just not have heard from the node yet.
func (n *Quiet) noteSummary(from gossip.Address, mark uint32) {
	e := n.Peer(from)
	if e == nil || n.joining != nil ||
		min(n.now.Sub(n.joinedAt), time.Duration(e.Entry().Heartbeat)*n.timing.Heartbeat) < n.stall {
		return
	}
	last := n.lastCalls[from]
	switch mark {
	case n.ownMark():
		last.omittedAt = 0
	case emptyMark, n.mark(false):
		last.omittedAt, n.omittedAt = n.clock, n.clock
	}
	n.lastCalls[from] = last
}
