package voting

import (
	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// maxChecks is the number of pending calls to members at which checkUnproven stops making more.
const maxChecks = 8

// checkUnproven calls each member that may be running but has not proved it yet, and marks it. These are the members whose
// relayed heartbeat has risen, and those that a joining node waits for. Members with a recent heartbeat
// already count, so nodes that start together make hardly any of these calls.
func (n *Voter) checkUnproven() {
	for a, e := range n.Peers {
		if e.Marked() || !e.SeenAlive() && !n.joinAwaits(a) {
			continue
		}
		if status, _ := n.state.Status(a); status == agreement.Unknown {
			if n.countCalls(func(c call) bool { return n.Peer(c.To) != nil }) >= maxChecks {
				return
			}
			e.SetGreeted(true) // do not reply to the member's reply
			n.Count()
			n.sendOwnEntry(a)
		}
		e.Mark()
	}
}

// joinAwaits reports whether the node needs a sign of life from a member before it has finished joining. Outside the
// library it does once a peer has sent ages, which spare the calls to the members with a recent heartbeat.
func (n *Voter) joinAwaits(a gossip.Address) bool {
	if n.quiet != nil {
		return n.quiet.listAwaits(a)
	}
	return n.hasAges
}
