package protocol

import "gossiprpc/gossipnode/agreement"

// maxChecks is the number of calls to members under way from which checkUnproven adds no more.
const maxChecks = 8

// checkUnproven calls, once, each member that may be running but has not proved it. These are the members for which a
// joining node waits, and those whose heartbeat has risen. A new node cannot trust relayed heartbeats at first, and
// would otherwise need seconds to list the members.
func (n *quiet) checkUnproven() {
	for a, e := range n.others() {
		if e.checked || !e.seenAlive && !n.joinAwaits(a) {
			continue
		}
		if status, _ := n.state.Status(a); status == agreement.Unknown {
			if n.countCalls(func(c call) bool { return n.find(c.to) != nil }) >= maxChecks {
				return
			}
			e.greeted = true // the member's reply needs no further one
			n.count()
			n.sendOwnEntry(a)
		}
		e.checked = true
	}
}
