package protocol

import "gossiprpc/gossipnode/agreement"

// maxChecks is the number of pending calls to members at which checkUnproven stops making more.
const maxChecks = 8

// checkUnproven calls each member that may be running but has not proved it yet, once. These are the members whose
// relayed heartbeat has risen, and those that a joining node waits for. Members with a recent heartbeat
// already count, so nodes that start together make hardly any of these calls.
func (n *voter) checkUnproven() {
	for a, e := range n.others() {
		if e.checked || !e.seenAlive && !n.traffic.joinAwaits(a) {
			continue
		}
		if status, _ := n.state.Status(a); status == agreement.Unknown {
			if n.countCalls(func(c call) bool { return n.find(c.to) != nil }) >= maxChecks {
				return
			}
			e.greeted = true // do not reply to the member's reply
			n.count()
			n.sendOwnEntry(a)
		}
		e.checked = true
	}
}
