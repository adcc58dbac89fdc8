package protocol

import (
	"maps"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// A process may be able to call its peers although no peer can call it, because its name does not resolve or its port
// is blocked. Programs must not route to such a process, and its view of the cluster is wrong.
//
// So a quiet node reads a message only if it considers the sender alive or suspected, or if the sender has just
// answered a call by its own name. Any other message waits until the sender answers a call back, and is dropped if it
// does not. A heartbeat enters the gossip only by a message of its owner. A member therefore joins or returns only once
// some peer has reached it, and the other peers need not reach it themselves.

// callBacks holds the messages that wait for a call back.
type callBacks struct {
	// waiting holds each sender's latest message of each kind, oldest first.
	waiting map[gossip.Address][]waitingMessage
	// answeredAt holds when a peer that was not running last answered a call.
	answeredAt map[gossip.Address]time.Duration
}

type waitingMessage struct {
	message gossip.Message
	arrived time.Duration
}

// maxCallBacks limits the senders whose messages wait. The messages of further senders are dropped, as if they had
// been lost.
const maxCallBacks = 64

// receive handles a peer's message, now or when the peer has answered a call back.
func (n *quiet) receive(from gossip.Address, m gossip.Message) {
	n.calledAt = n.clock
	switch g, ok := m.(gossip.Gossip); {
	case ok && len(g.Digest) == 0: // a call back needs only its answer
	case n.left || n.reachable(from, asMatrix(m)):
		n.read(from, m)
	default:
		n.callBack(from, m)
	}
}

// reachable reports whether a message needs no call back. A farewell needs none, because its sender refuses all calls.
func (n *quiet) reachable(from gossip.Address, m gossip.Matrix) bool {
	if at, ok := n.callBacks.answeredAt[from]; ok && n.clock-at < n.timing.Fail/2 {
		return true
	}
	own := slices.IndexFunc(m.Digest, func(e gossip.DigestEntry) bool { return e.Address == from })
	if own < 0 {
		status, _ := n.state.Status(from)
		return active(status)
	}
	return n.runs(m.Digest[own]) || m.Rows != nil && m.Rows[own].Left
}

// callBack keeps a message, and sends its sender an empty digest unless another call to it is under way.
func (n *quiet) callBack(from gossip.Address, m gossip.Message) {
	earlier, ok := n.callBacks.waiting[from]
	if !ok && len(n.callBacks.waiting) == maxCallBacks {
		return
	}
	earlier = slices.DeleteFunc(earlier, func(w waitingMessage) bool { return w.message.Kind() == m.Kind() })
	n.callBacks.waiting[from] = append(earlier, waitingMessage{m, n.clock})
	if !n.calling(from) {
		n.count()
		n.calls[n.send(from, gossip.Gossip{})] = call{to: from, at: n.clock, round: never, isSearch: true, callsBack: true}
	}
}

// noteReach handles the end of any call but a TCP probe. It reads the messages that have waited for an answer, or drops
// them if no further call to their sender is pending.
func (n *quiet) noteReach(c call, o outcome) {
	b := &n.callBacks
	waiting := b.waiting[c.to]
	if o != answered && o != unsupported {
		if len(waiting) > 0 && n.countCalls(func(other call) bool { return other.to == c.to && other.knockFor == 0 }) == 0 {
			delete(b.waiting, c.to)
		}
		return
	}
	delete(b.waiting, c.to)
	for _, w := range waiting {
		n.read(c.to, aged(w.message, n.clock-w.arrived))
	}
	if status, _ := n.state.Status(c.to); !active(status) {
		maps.DeleteFunc(b.answeredAt, func(_ gossip.Address, at time.Duration) bool { return n.clock-at >= n.timing.Fail })
		b.answeredAt[c.to] = n.clock
	}
}

// aged returns a copy of m in which the heartbeats are older by the time that m has waited.
func aged(m gossip.Message, waited time.Duration) gossip.Message {
	matrix, ok := m.(gossip.Matrix)
	if !ok {
		return m
	}
	matrix.Rows = slices.Clone(matrix.Rows)
	for i, row := range matrix.Rows {
		matrix.Rows[i].Age = max(row.Age+waited, row.Age) // an unknown age is the largest one, and would overflow
	}
	return matrix
}
