package protocol

import (
	"slices"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/swim"
	"gossiprpc/internal/gossip"
)

// In SWIM's papers a member that is declared dead has no say any more. Here it can return. If it was cut off, it has
// meanwhile declared healthy members dead, and its messages still say so. A node therefore doubts such a member for a
// while.

// noteReturn starts the doubt about a peer that was declared dead. A restart is no exception, because a new process
// takes over the verdicts of its side. It is called before the peer gets a better status. The doubt lasts until the
// peer's suspicions have timed out, and as long again for its verdicts to spread.
func (n *swimStrategy) noteReturn(peer gossip.Address) {
	if n.standings[peer].status == agreement.Dead {
		n.doubtedUntil[peer] = n.clock + 2*n.member.LongestSuspicion()
	}
}

// doubts reports whether a peer is declared dead, or has recently returned.
func (n *swimStrategy) doubts(peer gossip.Address) bool {
	return n.member.Status(peer) == swim.Dead || n.clock < n.doubtedUntil[peer]
}

// credible removes from the updates of a doubted sender its accusations of members that this node has never lost.
// Accusations of the node itself stay, so that it can refute them.
func (n *swimStrategy) credible(from gossip.Address, updates []swim.Update) []swim.Update {
	if !n.doubts(from) {
		return updates
	}
	return slices.DeleteFunc(updates, func(u swim.Update) bool {
		accuses := u.Status == swim.Suspect || u.Status == swim.Dead
		return accuses && u.Member != n.self && n.member.Status(u.Member) == swim.Alive && !n.doubts(u.Member)
	})
}
