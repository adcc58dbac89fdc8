package adapters

import (
	"slices"
	"time"

	"gossiprpc/gossipnode/swim"
	"gossiprpc/internal/gossip"
)

// In SWIM's papers a member that is declared dead has no say any more. Here it can return. If it was cut off, it has
// meanwhile declared healthy members dead, and its messages still say so. A node therefore doubts such a member for a
// while. It also doubts a member that it has just met, because it cannot know whether that member was cut off.

// noteMeeting starts the doubt about a peer that the node has not known alive so far. It is called before the node
// trusts the peer.
func (n *SWIM) noteMeeting(peer gossip.Address) {
	if !n.hasMet(peer) {
		n.metAt[peer] = n.clock
	}
}

// isNew reports whether the node has not met a peer, or has met it within the given time.
func (n *SWIM) isNew(peer gossip.Address, within time.Duration) bool {
	at, met := n.metAt[peer]
	return !n.hasMet(peer) || met && n.clock-at < within
}

// noteReturn starts the doubt about a peer that was declared dead or has left. A restart is no exception, because a
// new process takes over the verdicts of its side. It is called before the peer gets a better status.
func (n *SWIM) noteReturn(peer gossip.Address) {
	if n.standings[peer].ended() {
		n.returnedAt[peer] = n.clock
	}
}

// doubtFor returns for how long after a peer's return the node doubts an accusation of this kind. The peer's old
// suspicions end at once, because it pings those members. Its old verdicts go on spreading. A true verdict follows a
// suspicion, so the longer doubt delays it only at a node that has missed the suspicion.
func (n *SWIM) doubtFor(accusation swim.Status) time.Duration {
	if accusation == swim.Suspect {
		return 3 * n.timing.Heartbeat
	}
	return 2 * n.member.LongestSuspicion()
}

// doubts reports whether a peer is declared dead or has left, or has returned within the given time.
func (n *SWIM) doubts(peer gossip.Address, within time.Duration) bool {
	at, returned := n.returnedAt[peer]
	return n.member.Status(peer) >= swim.Dead || returned && n.clock-at < within
}

// credible removes from the updates of a doubted or new sender its accusations of members that this node has met, and
// never lost. Accusations of the node itself stay, so that it can refute them.
func (n *SWIM) credible(from gossip.Address, updates []swim.Update) []swim.Update {
	return slices.DeleteFunc(updates, func(u swim.Update) bool {
		if u.Status != swim.Suspect && u.Status != swim.Dead || u.Member == n.self {
			return false
		}
		within := n.doubtFor(u.Status)
		return (n.doubts(from, within) || n.isNew(from, within)) && n.hasMet(u.Member) &&
			n.member.Status(u.Member) == swim.Alive && !n.doubts(u.Member, n.doubtFor(swim.Dead))
	})
}
