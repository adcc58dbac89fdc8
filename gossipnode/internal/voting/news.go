package voting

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
func (n *Quiet) onlyNews() bool {
	_, long := n.periods()
	return n.joining == nil && !n.listenerRuns() &&
		n.now.Sub(n.state.CalmSince()) < long && n.now.Sub(n.state.DoubtedAt()) >= long
}

// NewsFor returns nil, unless the node is quiet.
func (n *Voter) NewsFor(to gossip.Address) gossip.Message {
	if n.quiet == nil {
		return nil
	}
	return n.quiet.news(to)
}

// news returns the node's own entry and the recent changes, without opinions. It returns nil if the peer needs the
// whole gossip. The news never names the peer, so a joining one does not take it for a member list.
func (n *Quiet) news(to gossip.Address) gossip.Message {
	_, long := n.periods()
	recent := func(a gossip.Address) bool {
		_, since := n.state.Status(a)
		return n.now.Sub(since) < long
	}
	if e := n.Peer(to); e == nil || !votes(e) || !e.Greeted() || e.Withheld() || !n.onlyNews() {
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
func (n *Quiet) receiveGossip(from gossip.Address, m gossip.Message) {
	n.gossipAt = n.clock
	e := n.Peer(from)
	owed := e != nil && e.Withheld()
	n.readGossip(from, m, n.onlyNews)
	e = n.Peer(from)
	// The ACK2 that answers an ACK is no member list, and has no departures. The peer may need either to become ready.
	if _, ack := m.(gossip.Ack); e != nil && ack && (owed || votes(e) && len(n.departed) > 0) {
		e.SetWithheld(true)
	}
}
