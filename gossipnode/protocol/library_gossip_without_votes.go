package protocol

import (
	"slices"

	"gossiprpc/internal/gossip"
)

// While members only join and leave, as in a rollout, nobody needs votes. A round then carries only the news: the
// entries of the members that have just joined or left. A peer that has missed some gets the whole gossip when its
// summary differs.
//
// The rounds call the same members as before, so they find a failure just as soon. The first unanswered call, or the
// first row with a suspicion, brings the whole gossip back.

// onlyNews reports whether the node gossips only because members have joined or left.
func (n *quiet) onlyNews() bool {
	_, long := n.periods()
	return n.joining == nil && !n.listenerRuns() &&
		n.now.Sub(n.state.CalmSince()) < long && n.now.Sub(n.state.DoubtedAt()) >= long
}

// newsFor returns the node's own entry and the recent changes, without opinions. It returns nil if the peer needs the
// whole gossip. The news never names the peer, so a joining one does not take it for a member list.
func (n *quiet) newsFor(to gossip.Address) gossip.Message {
	_, long := n.periods()
	recent := func(a gossip.Address) bool {
		_, since := n.state.Status(a)
		return n.now.Sub(since) < long
	}
	if e := n.find(to); e == nil || !e.votes() || !e.greeted || e.withheld || !n.onlyNews() {
		return nil
	}
	joined := slices.DeleteFunc(n.Digest(), func(e gossip.DigestEntry) bool {
		return e.Address == to || e.Address != n.self && !recent(e.Address)
	})
	// Dismissals stay for their full time, because no summary reveals that a peer has missed one of a failed member.
	left := n.departures(func(d departure) bool {
		return n.clock-d.at < long || isDismissal(d.entry) && n.clock-d.at < departureFactor*n.stall
	})
	return n.markLeft(n.state.Ages(n.now, gossip.NewDigest(append(left, joined...))))
}

// receiveGossip handles any message but a summary or a farewell. Its replies are terse only while there is only news,
// because no round may follow that would bring the sender the votes.
func (n *quiet) receiveGossip(from gossip.Address, m gossip.Message) {
	n.gossipAt = n.clock
	e := n.find(from)
	owed := e != nil && e.withheld
	n.readGossip(from, m, n.onlyNews)
	e = n.find(from)
	// The ACK2 that answers an ACK is no member list, and has no departures. The peer may need either to become ready.
	if _, ack := m.(gossip.Ack); e != nil && ack && (owed || e.votes() && len(n.departed) > 0) {
		e.withheld = true
	}
}
