package process

import (
	"time"

	"gossiprpc/internal/gossip"
)

// A peer answers a SYN at once, and then calls back with its ACK. A node whose calls are answered, but which stays
// alone, therefore knows that the cluster cannot or will not call it.

// ignoredFor is how long, in T_fail, an answer without a call back counts. A lone node calls a seed that answers at
// least once in 5 T_fail, but the seed's name may also lead to the node itself.
const ignoredFor = 15

// callBacks tracks whether the nodes that answer this one also call it.
type callBacks struct {
	// ownCalls counts the calls that the node has got from itself, and whose answers it has yet to read.
	ownCalls int
	// calledAt is the time of the latest call from another node.
	calledAt time.Time
	// answeredAt is the time of the latest answer from another node that no call has followed.
	answeredAt time.Time
}

// noteCall records a message from a peer, or from the node itself.
func (p *Machine) noteCall(from gossip.Address) {
	if from == p.config.Self {
		p.callBacks.ownCalls++
	} else {
		p.callBacks = callBacks{calledAt: p.now}
	}
}

// noteAnswer records an answer to a lone node. It does not count for T_fail after a peer's call, because the last peer
// may still answer while it leaves.
func (p *Machine) noteAnswer() {
	switch b := &p.callBacks; {
	case b.ownCalls > 0:
		b.ownCalls--
	case p.node.Known() == 0 && p.now.Sub(b.calledAt) >= p.config.Timing.Fail:
		b.answeredAt = p.now
	}
}

// ignored reports whether the node is alone, although another node has lately answered its call.
func (p *Machine) ignored() bool {
	at := p.callBacks.answeredAt
	return p.node.Known() == 0 && !at.IsZero() && p.now.Sub(at) < ignoredFor*p.config.Timing.Fail
}
