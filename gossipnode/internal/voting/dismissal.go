package voting

import (
	"math"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// A dismissal is a departure that another node announces on a member's behalf, after a call of [protocol.Forget]. The
// dismissing node may be on the small side of a partition without knowing it, and must not evict healthy members. So
// there are two kinds of dismissal:
//
//   - Each dismissal starts as tentative. Nodes that see the member running ignore it. Nodes that have accepted it
//     withdraw it when the member gives a sign of life.
//   - The dismissal of a running member becomes binding if more than half of the members answer a roll call within
//     T_fail/2. All nodes then accept it, and a process that is still running rejoins in a new generation.
//
// On the wire, a dismissal is an entry with the highest possible heartbeat, and its app version gives the kind.
const (
	binding   = gossip.AppVersionDeciding
	tentative = binding + 1
)

// isDismissal reports whether the entry of a departure comes from [protocol.Forget].
func isDismissal(e gossip.DigestEntry) bool { return e.Heartbeat == math.MaxInt32 }

// filterDismissals returns m without the tentative dismissals of members that the node sees running.
//
// A dismissal of the node itself is always kept. The node then takes a new generation.
func (n *Voter) filterDismissals(m gossip.Message) gossip.Message {
	all := asMatrix(m)
	if !slices.ContainsFunc(all.Rows, func(row gossip.Row) bool { return row.Left }) {
		return m
	}
	kept := gossip.Matrix{Columns: all.Columns}
	for i, e := range all.Digest {
		row, ignored := all.Rows[i], false
		if row.Left && e.Address != n.self && (e.AppVersion == tentative || isDismissal(e) && row.Age > n.stall) {
			// Treat an old binding dismissal as tentative. It would have spread within seconds, so it must have been
			// held up by a partition.
			e.AppVersion, ignored = tentative, n.seesRunning(e.Address, row.Age)
		}
		if !ignored {
			kept.Digest, kept.Rows = append(kept.Digest, e), append(kept.Rows, row)
		}
	}
	return kept
}

// seesRunning reports whether the node should ignore a tentative dismissal of the member a. age is the time since a
// peer dismissed that member.
//
// The result is true if the node considers the member running. It is also true if the node suspects the member, and the
// dismissal is older than Config.Stall. The member has then most likely fallen silent long after its dismissal, so the
// node waits for its own verdict. This does not apply to a node that is cut off, because it cannot reach a verdict.
func (n *Voter) seesRunning(a gossip.Address, age time.Duration) bool {
	status, _ := n.state.Status(a)
	return status == agreement.Running || status == agreement.Suspicion && age > n.stall && !n.state.CutOff()
}

// mayWithdraw reports whether e belongs to a process that the node has dismissed only tentatively.
func (n *Voter) mayWithdraw(e gossip.DigestEntry) bool {
	d := n.departed[e.Address].entry
	return d.AppVersion == tentative && d.Generation == e.Generation
}

// withdraw cancels the tentative dismissal of each member that a peer's message shows to be running. The proof is a
// heartbeat from at least T_fail after the dismissal. The margin is needed because ages do not include the time in
// transit.
//
// If the message lists the member without such proof, the node calls the member to find out.
func (n *Voter) withdraw(from gossip.Address, m gossip.Matrix) {
	for i, e := range m.Digest {
		var row gossip.Row
		if m.Rows != nil {
			row = m.Rows[i]
		}
		if row.Left || !n.mayWithdraw(e) {
			continue
		}
		d := n.departed[e.Address]
		fresh := e.Address == from || row.Said != nil && row.Age < n.timing.Fail
		switch {
		case fresh && n.clock-row.Age-d.at >= n.timing.Fail:
			delete(n.departed, e.Address)
		case n.clock-max(d.at, d.askedAt) >= n.timing.Fail:
			d.askedAt = n.clock
			n.departed[e.Address] = d
			n.askForEntry(e.Address)
		}
	}
}

// askForEntry sends a SYN with only the node's own entry, and returns the call's ID. If a process is running at the
// address, its ACK gives its generation.
func (n *Voter) askForEntry(a gossip.Address) uint64 {
	return n.Send(a, gossip.Syn{ClusterID: n.clusterID, Digest: gossip.Digest{n.own()}})
}
