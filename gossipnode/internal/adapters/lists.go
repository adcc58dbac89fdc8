package adapters

import (
	"slices"
	"time"

	"gossiprpc/gossipnode/swim"
	"gossiprpc/internal/gossip"
)

// SWIM sends each update only a few times, so a node can miss all news of a member. Nodes therefore ask each other for
// their lists of living members, as those of hashicorp/memberlist do. A node asks its seeds when it joins. It asks
// random peers after a sign that its own list has gaps, and rarely otherwise.

// These values of Number mark the messages of an exchange. SWIM numbers its own pings from 1.
const (
	// listRequest marks a ping whose receiver also sends its list.
	listRequest = 0
	// listPart marks an ack whose updates are a part of the sender's list.
	listPart = -1
)

// quickRequests is how many lists a node requests after a sign of a gap, one in each period. A single list is not
// enough, because the peer may be joining too.
const quickRequests = 3

// listSchedule decides when a node requests a list.
type listSchedule struct {
	quick int // requests that are left of quickRequests
	// next is the time of the next rare request. It is zero before the first heartbeat.
	next time.Duration
}

// listPause returns the mean time between two rare requests. It grows with the list, so that the lists add less than
// 2 % to the messages of a cluster of any size.
func (n *SWIM) listPause() time.Duration {
	return time.Duration(100+2*n.Known()) * n.timing.Heartbeat
}

// requestList asks a random living peer for its list, if a request is due. It is called at each heartbeat.
func (n *SWIM) requestList() {
	s := &n.lists
	if !n.Started() || s.quick == 0 && n.clock < s.next {
		return
	}
	if s.quick > 0 || s.next > 0 {
		if living := n.member.Living(); len(living) > 0 {
			n.post(living[n.rand.IntN(len(living))].Member, swim.Message{Type: swim.Ping, Number: listRequest})
		}
	}
	s.quick = max(s.quick-1, 0)
	// The random part keeps nodes that have started together from asking together.
	s.next = n.clock + n.listPause()/2 + n.rand.N(n.listPause())
}

// sendList sends the list of living members, in as many messages as it needs.
func (n *SWIM) sendList(to gossip.Address) {
	for part := range slices.Chunk(n.member.Living(), gossip.MaxUpdates) {
		n.post(to, swim.Message{Type: swim.Ack, Number: listPart, Updates: part})
	}
}

// noteLiving makes the node trust the sender of a message, and the members that the message introduces, unless it has
// an opinion of them. A member that it first hears of in another way than by SWIM's updates is a sign of a gap.
func (n *SWIM) noteLiving(from gossip.Address, m swim.Message) {
	sender := n.Peer(from)
	gap := sender.LearntOf()
	if gap {
		n.noteMeeting(from)
	}
	n.meet(sender)
	for _, u := range m.Updates {
		e := n.Peer(u.Member)
		if e != nil && e.LearntOf() && introduces(u) {
			n.noteMeeting(u.Member)
			n.meet(e)
			gap = gap || m.Number == listPart
		}
	}
	if gap {
		n.lists.quick = quickRequests
	}
}
