package voting

import (
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// A voting node soon buries a failed member: it drops the member from its gossip and its ring, and keeps only a
// record. Otherwise rolling updates would fill the suspect matrix with old names. It does the same with a name that
// never gives a sign of life.
//
// A monitor judges by the nodes' opinions, also those of members that have failed or left. So a node that reports to
// one takes such a member only out of the matrix, and keeps the endpoint for a day, as nodes without votes do.

// buryAfter returns how long a member that is not running stays in the matrix.
func (n *Voter) buryAfter() time.Duration {
	if n.state.Full() {
		return n.timing.Fail
	}
	return departureFactor * max(n.stall, catalog.LibraryStall(n.timing))
}

// idleFor reports whether a member has been failed, gone or unknown, and silent, for the given time. It is false while
// the node is isolated. Otherwise its side of the partition would soon count as half of the cluster.
func (n *Voter) idleFor(a gossip.Address, silence, d time.Duration) bool {
	if silence < d || n.state.Isolated() {
		return false
	}
	status, since := n.state.Status(a)
	return !active(status) && n.now.Sub(since) >= d
}

// dueForBurial reports whether a member should now be taken out of the matrix. A node without running peers keeps its
// members, because it sends no gossip that they would enlarge.
func (n *Voter) dueForBurial(a gossip.Address, silence time.Duration) bool {
	return n.idleFor(a, silence, n.buryAfter()) && slices.ContainsFunc(n.Addresses(), func(peer gossip.Address) bool {
		status, _ := n.state.Status(peer)
		return peer != n.self && active(status)
	})
}

// Expired reports whether the node should drop the endpoint of a member.
func (n *Voter) Expired(a gossip.Address, silence time.Duration) bool {
	return !n.monitored && n.dueForBurial(a, silence) || n.idleFor(a, silence, protocol.ForgetAfter)
}

func (n *Voter) Forgot(a gossip.Address) {
	if q := n.quiet; q != nil {
		delete(q.search.aliases, a)
		delete(q.lastCalls, a)
	}
	delete(n.roundTrips, a)
	n.decide(agreement.Forget{Node: a, Bury: true})
}

// tendEndpoints runs at each heartbeat. An isolated node keeps gossiping about the members that it misses, so
// that new processes learn of them. A node with a monitor buries the members whose endpoints it keeps.
func (n *Voter) tendEndpoints() {
	if !n.state.Isolated() && !n.monitored {
		return
	}
	for a, e := range n.Peers {
		switch {
		case n.state.Misses(a) && n.Suspects(a):
			e.Vouch(n.clock - protocol.ForgetAfter/4)
		case n.monitored && n.state.InMatrix(a) && n.dueForBurial(a, n.clock-e.Heard()):
			n.Forgot(a)
		}
	}
}

// Absent returns the addresses that the node should try although it has no endpoint for them. A buried member may
// still be running on the other side of a partition.
func (n *Voter) Absent() []gossip.Address {
	if n.quiet != nil { // it has searchAbsent for buried members
		return n.quiet.absentSeeds()
	}
	names := slices.Concat(n.Core.Absent(n.failed.Names()), n.buried())
	slices.Sort(names)
	return slices.Compact(names)
}

// HasRoomFor reports whether the node can watch the sender of a message. It is false for a new name if the node votes,
// and already has [agreement.MaxMembers] members.
func (n *Voter) HasRoomFor(a gossip.Address) bool {
	return n == nil || !n.state.Full() || a == n.self || n.Peer(a) != nil
}

// Remembers reports whether a is another member that the node has a record of, even if it no longer gossips about it.
func (n *Voter) Remembers(a gossip.Address) bool {
	if n == nil {
		return false
	}
	_, since := n.state.Status(a)
	return a != n.self && !since.IsZero()
}

// Ignores reports whether a digest entry must not add a member. The node ignores outdated entries of members that
// have failed or left, and placeholders without a generation.
func (n *Voter) Ignores(e gossip.DigestEntry) bool {
	_, buried := n.state.Buried(e)
	return buried || n.hasLeft(e) || e.Generation == 0 && e.Heartbeat == 0
}

// buried returns the failed or unproven members that the node no longer gossips about, most recent first. Those that
// package agreement has already forgotten come last.
func (n *Voter) buried() (all []gossip.Address) {
	members := slices.DeleteFunc(n.state.Verdicts().Members, func(m agreement.Member) bool { return n.Peer(m.Node) != nil })
	slices.SortStableFunc(members, func(a, b agreement.Member) int { return b.Since.Compare(a.Since) })
	for _, m := range members {
		all = append(all, m.Node)
	}
	all = append(all, slices.DeleteFunc(n.failed.Names(), n.Remembers)...)
	return slices.DeleteFunc(all, func(a gossip.Address) bool { return a == n.self || n.Peer(a) != nil })
}
