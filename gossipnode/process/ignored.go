package process

import "time"

// A peer answers a SYN at once, and then calls back with its ACK. A node whose calls are answered, but which stays
// alone, therefore knows that the cluster cannot or will not call it.

// ignoredFor is how long, in T_fail, an answer without a call back counts. A lone node calls a seed that answers at
// least once in 5 T_fail, but the seed's name may also lead to the node itself.
const ignoredFor = 15

// callBacks tracks whether the nodes that answer this one also call it.
type callBacks struct {
	// lastWithPeers is the ID of the last call that the node made while it knew a peer.
	lastWithPeers uint64
	// ownCalls counts the calls that the node has got from itself, and whose answers it has yet to read.
	ownCalls int
	// answeredAt is the time of the latest answer from another node to a later call. A peer's message resets it.
	answeredAt time.Time
}

// received records a message from a peer, or from the node itself.
func (b *callBacks) received(own bool) {
	if own {
		b.ownCalls++
	} else {
		b.ownCalls, b.answeredAt = 0, time.Time{}
	}
}

// answered records the answer to a call.
func (b *callBacks) answered(id uint64, now time.Time) {
	switch {
	case id <= b.lastWithPeers:
	case b.ownCalls > 0:
		b.ownCalls--
	default:
		b.answeredAt = now
	}
}

// ignored reports whether the node is alone, although another node has lately answered its call.
func (p *Machine) ignored() bool {
	at := p.callBacks.answeredAt
	return p.node.Known() == 0 && !at.IsZero() && p.now.Sub(at) < ignoredFor*p.config.Timing.Fail
}
