package protocol

import (
	"maps"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// A voting node soon buries a failed member: it drops the member from its gossip and its ring, and keeps only a
// record. Otherwise rolling updates would fill the suspect matrix with old names. It does the same with a name that
// never gives a sign of life.
//
// A monitor judges by the nodes' opinions, also those of members that have failed or left. So a node that reports to
// one takes such a member only out of the matrix, and keeps the endpoint for a day, as nodes without votes do.

// buryAfter returns how long a member that is not running stays in the matrix.
func (n *voter) buryAfter() time.Duration {
	if n.state.Full() {
		return n.timing.Fail
	}
	return departureFactor * max(n.stall, n.timing.LibraryStall())
}

// idleFor reports whether a member has been failed, gone or unknown, and silent, for the given time. It is false while
// the node is isolated. Otherwise its side of the partition would soon count as half of the cluster.
func (n *voter) idleFor(a gossip.Address, e *endpoint, d time.Duration) bool {
	if n.clock-e.heard < d || n.state.Isolated() {
		return false
	}
	status, since := n.state.Status(a)
	return !active(status) && n.now.Sub(since) >= d
}

// dueForBurial reports whether a member should now be taken out of the matrix. A node without running peers keeps its
// members, because it sends no gossip that they would enlarge.
func (n *voter) dueForBurial(a gossip.Address, e *endpoint) bool {
	return n.idleFor(a, e, n.buryAfter()) && slices.ContainsFunc(n.addresses, func(peer gossip.Address) bool {
		status, _ := n.state.Status(peer)
		return peer != n.self && active(status)
	})
}

// expired reports whether the node should drop the endpoint of a member.
func (n *voter) expired(a gossip.Address, e *endpoint) bool {
	return !n.monitored && n.dueForBurial(a, e) || n.idleFor(a, e, forgetAfter)
}

func (n *voter) forgot(a gossip.Address) {
	delete(n.quickest, a)
	n.decide(agreement.Forget{Node: a, Bury: true})
}

// tendEndpoints runs at each heartbeat. An isolated node keeps gossiping about the members that it misses, so
// that new processes learn of them: see relays. A node with a monitor buries the members whose endpoints it keeps.
func (n *voter) tendEndpoints() {
	if !n.state.Isolated() && !n.monitored {
		return
	}
	for a, e := range n.others() {
		switch {
		case e.suspected() && n.state.Misses(a):
			e.seenAlive, e.heard = true, max(e.heard, n.clock-forgetAfter/4)
		case n.monitored && n.state.InMatrix(a) && n.dueForBurial(a, e):
			n.forgot(a)
		}
	}
}

// absent returns the addresses that the node should try although it has no endpoint for them. A buried member may
// still be running on the other side of a partition.
func (n *voter) absent() []gossip.Address {
	names := slices.Concat(n.core.absent(), n.buried())
	slices.Sort(names)
	return slices.Compact(names)
}

// Knows reports whether the node knows another node called a. Failed members count too, even if the node no longer
// gossips about them.
func (n *Node) Knows(a gossip.Address) bool {
	v := n.voter()
	return n.find(a) != nil || v != nil && v.remembers(a)
}

// HasRoomFor reports whether the node can watch the sender of a message. It is false for a new name if the node votes,
// and already has [agreement.MaxMembers] members.
func (n *Node) HasRoomFor(a gossip.Address) bool {
	v := n.voter()
	return v == nil || !v.state.Full() || a == n.self || n.find(a) != nil
}

// remembers reports whether a is another member that the node has a record of, even if it no longer gossips about it.
func (n *voter) remembers(a gossip.Address) bool {
	_, since := n.state.Status(a)
	return a != n.self && !since.IsZero()
}

// ignores reports whether a digest entry must not add a member. The node ignores outdated entries of members that
// have failed or left, and placeholders without a generation.
func (n *voter) ignores(e gossip.DigestEntry) bool {
	_, buried := n.state.Buried(e)
	return buried || n.hasLeft(e) || e.Generation == 0 && e.Heartbeat == 0
}

// buried returns the failed or unproven members that the node no longer gossips about, most recent first. Those that
// package agreement has already forgotten come last.
func (n *voter) buried() (all []gossip.Address) {
	members := slices.DeleteFunc(n.state.Verdicts().Members, func(m agreement.Member) bool { return n.find(m.Node) != nil })
	slices.SortStableFunc(members, func(a, b agreement.Member) int { return b.Since.Compare(a.Since) })
	for _, m := range members {
		all = append(all, m.Node)
	}
	all = append(all, slices.DeleteFunc(slices.Sorted(maps.Keys(n.failed)), n.remembers)...)
	return slices.DeleteFunc(all, func(a gossip.Address) bool { return a == n.self || n.find(a) != nil })
}
