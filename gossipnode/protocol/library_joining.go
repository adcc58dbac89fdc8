package protocol

import (
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// A quiet node is joining from its first contact with a cluster until its member list is complete:
//
//  1. A peer sends its whole member list.
//  2. Each member on that list gives a sign of life, or turns out not to run. checkUnproven calls these members.

// joining is the state of a node whose member list is incomplete.
type joining struct {
	since time.Duration
	// contact is the first peer that has answered the node's SYN. Its name may differ from that of the seed.
	contact gossip.Address
	// listed is set when a member list has arrived from a peer that is not cut off.
	listed bool
	// seeded is set if such a list has named a seed or the contact. Other lists may be from a fellow newcomer.
	seeded bool
	// down holds the members that have refused a call, or that a peer suspects.
	down map[gossip.Address]bool
}

// JoinedAt returns when a node with [Config.Quiet] completed its member list. The time is zero if the others have
// joined this node. JoinedAt returns false while the node is alone or still joining.
func (n *Node) JoinedAt() (time.Time, bool) {
	if q, ok := n.strategy.(*quiet); ok && q.joining == nil && n.Known() > 0 {
		return q.joinedAt, true
	}
	return time.Time{}, false
}

// beginJoining handles a message to a node that is alone. A newcomer's SYN brings no cluster that the node could join.
func (n *quiet) beginJoining(m gossip.Message) {
	if syn, ok := m.(gossip.Syn); !ok || len(syn.Digest) > 1 || n.expectsSeed() {
		n.joining = &joining{since: n.clock, down: map[gossip.Address]bool{}}
	}
}

// expectsSeed reports whether the node has seeds, and has been calling them for less than T_fail.
func (n *quiet) expectsSeed() bool {
	return n.clock < n.timing.Fail && slices.ContainsFunc(n.list, func(a gossip.Address) bool { return a != n.self })
}

// offerList makes the node send its member list as soon as a peer that has sent a SYN answers the ACK. The ACK does not
// say whether it has all members, or which of them are suspected.
func (n *quiet) offerList(to gossip.Address, m gossip.Message) {
	_, syn := m.(gossip.Syn)
	if e := n.find(to); syn && e != nil && e.votes() {
		e.withheld = true
	}
}

// noteJoining handles a message if the node is joining.
func (n *quiet) noteJoining(from gossip.Address, m gossip.Message) {
	j := n.joining
	if j == nil {
		return
	}
	switch m.(type) {
	case gossip.Ack:
		if j.contact == "" {
			j.contact = from
		}
	case gossip.Gossip, gossip.Matrix:
		n.readMemberList(from, asMatrix(m))
	}
}

// readMemberList handles gossip, if it is a whole list. Other gossip lacks the sender or the receiver.
func (n *quiet) readMemberList(from gossip.Address, m gossip.Matrix) {
	sender := slices.IndexFunc(m.Digest, func(e gossip.DigestEntry) bool { return e.Address == from })
	if _, named := m.Digest.Get(n.self); sender < 0 || !named {
		return
	}
	var row gossip.Row
	if m.Rows != nil {
		row = m.Rows[sender]
	}
	if own, _ := slices.BinarySearch(m.Columns, from); row.Said != nil && !row.Said.Has(own) {
		return // the sender is cut off, so the members that it suspects may be running
	}
	j := n.joining
	j.listed = true
	for i, e := range m.Digest {
		j.seeded = j.seeded || e.Address == j.contact || e.Address != n.self && slices.Contains(n.list, e.Address)
		column, found := slices.BinarySearch(m.Columns, e.Address)
		// A row changes only at a heartbeat, so it may still suspect a member that has just returned.
		if found && row.Suspected.Has(column) && m.Rows[i].Age > 2*n.timing.Heartbeat {
			j.down[e.Address] = true
		}
	}
}

// joinAwaits reports whether the node is joining, has a member list, and waits for a sign of life from a.
func (n *quiet) joinAwaits(a gossip.Address) bool {
	if n.joining == nil || !n.joining.listed || n.joining.down[a] {
		return false
	}
	status, _ := n.state.Status(a)
	return status == agreement.Unknown || status == agreement.Suspicion
}

// finishJoining ends the joining if the member list is complete. It also does so after the longest wait for a
// verdict, because a list may have a silent name that no peer counts or suspects.
func (n *quiet) finishJoining() {
	j := n.joining
	if j == nil {
		return
	}
	complete := j.listed && (j.seeded || !n.expectsSeed()) &&
		!slices.ContainsFunc(n.addresses, func(a gossip.Address) bool { return a != n.self && n.joinAwaits(a) })
	if complete || n.Known() == 0 || n.clock-j.since >= n.stall+2*n.timing.Fail {
		n.joining, n.joinedAt = nil, n.now
	}
}
