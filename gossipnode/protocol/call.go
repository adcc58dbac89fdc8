package protocol

import (
	"time"

	"gossiprpc/internal/gossip"
)

// Call is an outgoing message whose outcome has not arrived yet.
type Call struct {
	To gossip.Address
	// At is when the call began, as the time since the node's creation.
	At time.Duration
	// round is the number of the round that made the call, or never if no round did.
	round int64
	// roundDeadline is when the round stops waiting for the answer. It is 0 if no round is waiting.
	roundDeadline time.Duration
	// bare is set if the call has no message: see [Core.Await].
	bare bool
}

// never is the round number for "no round". It marks calls outside the rounds, and a node that has not begun its
// rounds.
const never = -1

func (n *core) send(to gossip.Address, m gossip.Message) uint64 {
	n.lastID++
	n.calls[n.lastID] = Call{To: to, At: n.clock, round: never}
	n.emit(Send{ID: n.lastID, To: to, Message: m})
	return n.lastID
}

// callOutcome is how a round's call has ended.
type callOutcome uint8

const (
	answered callOutcome = iota
	failed               // it has timed out
	refused              // it has failed at once
)

// ended handles the outcome of the call with this ID, which is [Delivered] or [Failed].
func (n *Node) ended(id uint64, outcome Event) {
	c, underWay := n.calls[id]
	if !underWay {
		return
	}
	delete(n.calls, id)
	_, delivered := outcome.(Delivered)
	if delivered {
		if e := n.find(c.To); e != nil && !c.bare {
			e.reached = true
		}
		n.noteAlias(c.To)
	}
	n.spoilPace(c, delivered)
	n.strategy.Ended(c, outcome)
}
