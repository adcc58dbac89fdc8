package voting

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

// joinState is the state of a node whose member list is incomplete.
type joinState struct {
	since time.Duration
	// askedAt is when askForList last sent a SYN.
	askedAt time.Duration
	// contact is the first peer that has answered the node's SYN. Its name may differ from that of the seed.
	contact gossip.Address
	// listed is set once a peer that is not cut off has sent its whole member list.
	listed bool
	// seeded is set once a received member list has included a seed or the contact. A list without them may come from
	// another new node, and lack most of the cluster.
	seeded bool
	// down holds the members that have refused a call, or that a peer suspects.
	down map[gossip.Address]bool
}

// JoinedAt returns when the node completed its member list. The time is zero if the node founded
// the cluster, and the others joined it. JoinedAt returns false while the node is alone or still joining.
func (n *Quiet) JoinedAt() (time.Time, bool) {
	if n != nil && n.joining == nil && n.Known() > 0 {
		return n.joinedAt, true
	}
	return time.Time{}, false
}

// beginJoining starts the joining phase when a node without peers gets a message. The exception is a SYN from another
// lone node, which has no cluster to join, unless this node is still waiting for its seeds.
func (n *Quiet) beginJoining(m gossip.Message) {
	if syn, ok := m.(gossip.Syn); !ok || len(syn.Digest) > 1 || n.expectsSeed() {
		n.joining = &joinState{since: n.clock, down: map[gossip.Address]bool{}}
	}
}

// expectsSeed reports whether the node has seeds, and has been calling them for less than T_fail.
func (n *Quiet) expectsSeed() bool {
	return n.clock < n.timing.Fail && slices.ContainsFunc(n.list, func(a gossip.Address) bool { return a != n.self })
}

// offerList handles a SYN by arranging to send the peer the node's member list, as soon as the peer has answered the
// ACK. The ACK alone is not enough: it does not say whether it lists all members, or which of them are suspected.
func (n *Quiet) offerList(to gossip.Address, m gossip.Message) {
	_, syn := m.(gossip.Syn)
	if e := n.Peer(to); syn && e != nil && votes(e) {
		e.SetWithheld(true)
	}
}

// askForList sends a SYN to a member if no list has come yet, because rounds may carry only news.
func (n *Quiet) askForList() {
	if j := n.joining; j != nil && !j.listed && n.clock-max(j.since, j.askedAt) >= n.timing.Fail/4 {
		if a, ok := gossip.Pick(n.rand, n.state.Watched()); ok && a != n.self {
			j.askedAt = n.clock
			n.greet(a)
		}
	}
}

// noteJoining records what a message tells a joining node: its first contact, or a member list.
func (n *Quiet) noteJoining(from gossip.Address, m gossip.Message) {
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

// readMemberList uses a peer's gossip as the member list for joining. It ignores partial gossip, which it recognises
// by the lack of an entry for the sender or for this node.
func (n *Quiet) readMemberList(from gossip.Address, m gossip.Matrix) {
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
		// Trust the suspicion only if the member's heartbeat is old. A row is rewritten only at each heartbeat, so it
		// may still suspect a member that has just returned.
		if found && row.Suspected.Has(column) && m.Rows[i].Age > 2*n.timing.Heartbeat {
			j.down[e.Address] = true
			n.identities.noteListedDown(e.Address)
		}
	}
}

// listAwaits reports whether the node is joining, has a member list, and waits for a sign of life from a.
func (n *Quiet) listAwaits(a gossip.Address) bool {
	if n.joining == nil || !n.joining.listed || n.joining.down[a] {
		return false
	}
	status, _ := n.state.Status(a)
	return status == agreement.Unknown || status == agreement.Suspicion
}

// joinAwaitsAny searches from the end, because checkUnproven calls the members from the start.
func (n *Quiet) joinAwaitsAny() bool {
	for _, a := range slices.Backward(n.Addresses()) {
		if a != n.self && n.listAwaits(a) {
			return true
		}
	}
	return false
}

// finishJoining ends the joining phase once the member list is complete. It gives up waiting after Stall plus
// 2*T_fail, the longest time that a majority needs for a verdict. The list may include a silent name that no peer will ever suspect.
func (n *Quiet) finishJoining() {
	j := n.joining
	if j == nil {
		return
	}
	complete := j.listed && (j.seeded || !n.expectsSeed()) && !n.joinAwaitsAny()
	if complete || n.Known() == 0 || n.clock-j.since >= n.stall+2*n.timing.Fail {
		n.joining, n.joinedAt = nil, n.now
	}
}
