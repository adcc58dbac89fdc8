package voting

import (
	"math"
	"slices"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// A process is known by its name and its generation. This file has the rules by which a voting node tells the present
// process of a member from earlier ones, its own included.

// receive handles a peer's message.
func (n *Voter) receive(from gossip.Address, m gossip.Message) {
	n.incoming.calledAt = n.clock
	switch m = n.readMembership(from, m); {
	case n.Leaving():
	case n.sentByDeparted(from, m):
		n.readFarewell(from, m)
	default:
		n.readGossip(from, m, func() bool { return true })
		n.checkUnproven()
	}
}

// readGossip merges any message but a summary or a farewell.
//
// A new member calls all others to see whether they run: see checkUnproven. If terse is true afterwards, the node
// replies to such a call with its own entry alone. Otherwise the new member would get the whole list from each peer.
func (n *Voter) readGossip(from gossip.Address, m gossip.Message, terse func() bool) {
	e := n.Peer(from)
	owed := e != nil && e.Withheld()
	n.tell(protocol.Receive{From: from, Message: m})
	_, probe := m.(gossip.Gossip)
	if e = n.Peer(from); e != nil && probe && !owed && votes(e) && terse() {
		e.SetWithheld(false)
	}
}

// readMembership applies the rules of membership to a message, and returns the part of it that is still to be merged.
// While the node is leaving, it only records the departures, which it passes on with its own.
func (n *Voter) readMembership(from gossip.Address, m gossip.Message) gossip.Message {
	m = n.filterDismissals(m)
	all := asMatrix(m)
	if n.readDepartures(all); !n.Leaving() {
		n.outliveEarlierProcess(all)
		n.withdraw(from, all)
		n.sendCorrections(from, all)
	}
	return m
}

// sentByDeparted reports whether the sender of a message is recorded as having left, and shows no later generation.
func (n *Voter) sentByDeparted(from gossip.Address, m gossip.Message) bool {
	if _, left := n.departed[from]; !left || n.Peer(from) != nil {
		return false
	}
	sender, _ := gossip.DigestIn(m).Get(from)
	sender.Address = from
	return n.hasLeft(sender)
}

// readFarewell merges the message of a process that has left, because it may name members that only its sender knew.
func (n *Voter) readFarewell(from gossip.Address, m gossip.Message) {
	all := asMatrix(m)
	n.gossiper.Merge(from, all.Digest)
	n.Merged(from, all)
}

// outliveEarlierProcess takes a new generation if a message shows that an earlier process has used the node's name
// and generation, or a later generation. That happens if the node restarts within one second, or with its clock set
// back. Peers would not notice such a restart.
func (n *Voter) outliveEarlierProcess(m gossip.Matrix) {
	for i, e := range m.Digest {
		if e.Address == n.self && !n.TooFarAhead(e.Generation) &&
			(e.NewerThan(n.own().Generation, n.own().Heartbeat) || m.Rows != nil && m.Rows[i].Left) {
			e.Heartbeat = math.MaxInt32
			n.Renew(e)
			n.resumeGossip()
		}
	}
}

// sendCorrections answers a message that still lists members which left long ago, by sending their departures. It does
// so at once if the peer accuses such a member, because accusations spread faster than the rounds spread a farewell.
//
// It also tells the peer if the peer's own name is recorded as left or buried, in the peer's generation or a later
// one. The peer then takes a higher generation, so that it can rejoin. A Python node can do neither, and is not told.
func (n *Voter) sendCorrections(peer gossip.Address, m gossip.Matrix) {
	own, named := m.Digest.Get(peer)
	if named && own.Generation < gossip.OriginalGenerations && own.AppVersion != gossip.AppVersionDeciding {
		return
	}
	if last, outdated := n.state.Buried(own); outdated {
		n.Send(peer, gossip.Gossip{Digest: gossip.Digest{last}})
	}
	var missed gossip.Digest
	for i, e := range m.Digest {
		if !n.hasLeft(e) || n.retaken(e.Address) || m.Rows != nil && m.Rows[i].Left ||
			e.Address == peer && n.mayWithdraw(e) {
			continue
		}
		d := n.departed[e.Address]
		old := m.Rows != nil && n.clock-d.at >= departureFactor*n.stall
		if e.Address == peer || old || !isDismissal(d.entry) && accuses(m, peer, e.Address) {
			missed = append(missed, d.entry)
		}
	}
	n.sendDepartures(peer, missed)
}

// accuses reports whether the row of the member by in m suspects the member a.
func accuses(m gossip.Matrix, by, a gossip.Address) bool {
	row := slices.IndexFunc(m.Digest, func(e gossip.DigestEntry) bool { return e.Address == by })
	column := slices.Index(m.Columns, a)
	return m.Rows != nil && row >= 0 && column >= 0 && m.Rows[row].Suspected.Has(column)
}

// generationOf returns the last known generation of a member, even if it has failed and was dropped. It returns 0 for
// an unknown address.
func (n *Voter) generationOf(a gossip.Address) int32 {
	if e := n.Peer(a); e != nil {
		return max(e.Entry().Generation, n.failed[a].Generation)
	}
	return n.failed[a].Generation
}

// runs reports whether the process with the address and generation in m is a member that is alive or suspected.
func (n *Voter) runs(m gossip.DigestEntry) bool {
	if status, _ := n.state.Status(m.Address); !active(status) {
		return false
	}
	e := n.Peer(m.Address)
	return e != nil && e.Entry().Generation == m.Generation
}
