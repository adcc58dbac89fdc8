package protocol

import "gossiprpc/gossipnode/agreement"

// maxChecks is the number of calls under way from which checkUnproven adds no more.
const maxChecks = 8

// checkUnproven calls, once, each member whose heartbeat has risen without proving that it runs. A new node cannot
// trust relayed heartbeats at first, and would otherwise need seconds to list the members.
func (n *quiet) checkUnproven() {
	for a, e := range n.others() {
		if len(n.calls) >= maxChecks {
			return
		}
		if e.checked || !e.lived {
			continue
		}
		e.checked = true
		if status, _ := n.state.Status(a); status == agreement.Unknown {
			e.greeted = true // the member's reply needs no further one
			n.count()
			n.sendOwnEntry(a)
		}
	}
}
