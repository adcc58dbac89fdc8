package protocol

import (
	"time"

	"gossiprpc/internal/gossip"
)

// call is a message under way.
type call struct {
	to            gossip.Address
	at            time.Duration
	round         int64         // the round that made the call, or never
	roundDeadline time.Duration // when the call times out for its round; 0: no round waits for it

	// Only a voter uses the following fields.
	alwaysCounts bool          // its failure counts although the peer is behind a bad link: see library_watch.go
	isSearch     bool          // see library_absent.go
	gap          bool          // see [Delivered]
	roll         uint32        // number of its roll call, or 0: see library_dismissal.go
	knockFor     time.Duration // start of the late call, if this one is a knock; else 0
	knockedAt    time.Duration // start of the last knock for this call
}

// never is the round of a call that belongs to none, and of a node before its first one.
const never = -1

func (n *core) send(to gossip.Address, m gossip.Message) uint64 {
	n.lastID++
	n.calls[n.lastID] = call{to: to, at: n.clock, round: never}
	n.emit(Send{ID: n.lastID, To: to, Message: m})
	return n.lastID
}

// outcome is how a call has ended.
type outcome uint8

const (
	answered outcome = iota
	failed
	dropped     // it was not made
	unsupported // the peer does not know the kind of message
	refused     // no process listens, or another node has answered
	unreachable // a knock has got no connection
)

func (n *Node) ended(id uint64, o outcome, gap bool) {
	c, underWay := n.calls[id]
	c.gap = gap
	delete(n.calls, id)
	if e := n.find(c.to); e != nil && o == answered && c.knockFor == 0 {
		e.reached = true
	}
	if underWay {
		n.strategy.callEnded(c, o)
	}
}

func (f Failed) outcome() outcome {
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
