package protocol

import (
	"time"

	"gossiprpc/internal/gossip"
)

// call is an outgoing message or TCP probe whose outcome has not arrived yet.
type call struct {
	to gossip.Address
	at time.Duration
	// round is the number of the round that made the call, or never if no round did.
	round int64
	// roundDeadline is when the round stops waiting for the answer. It is 0 if no round is waiting.
	roundDeadline time.Duration

	verdictCall // zero in the port
}

// never is the round number for "no round". It marks calls outside the rounds, and a node that has not begun its
// rounds.
const never = -1

func (n *core) send(to gossip.Address, m gossip.Message) uint64 {
	n.lastID++
	n.calls[n.lastID] = call{to: to, at: n.clock, round: never}
	n.emit(Send{ID: n.lastID, To: to, Message: m})
	return n.lastID
}

// callOutcome is how a call has ended.
type callOutcome uint8

const (
	answered callOutcome = iota
	failed
	dropped     // the call was not made, because too many were pending
	unsupported // the peer does not know this kind of message
	refused     // no process listens, or another node has answered
	unreachable // a TCP probe got no connection
)

func (n *Node) ended(id uint64, o callOutcome, answer Delivered) {
	c, underWay := n.calls[id]
	c.gap, c.by = answer.Gap, answer.By
	delete(n.calls, id)
	if e := n.find(c.to); e != nil && o == answered && c.knockFor == 0 {
		e.reached = true
	}
	if o == answered {
		n.noteAlias(c.to)
	}
	if underWay {
		n.spoilPace(c, o)
		n.strategy.callEnded(c, o)
	}
}

func (f Failed) outcome() callOutcome {
	switch {
	case f.Dropped:
		return dropped
	case f.Unsupported:
		return unsupported
	case f.Refused:
		return refused
	case f.Unreachable:
		return unreachable
	}
	return failed
}
