package process

import (
	"time"

	"gossiprpc/internal/gossip"
)

// A peer answers a SYN at once, and then sends its ACK in a call of its own. If a node's calls are answered but no
// peer ever calls back, the cluster cannot reach the node or does not accept it. This file detects that case.

// ignoredFor is how long a node counts as ignored after an answer without a call back, as a multiple of T_fail. A
// node without peers calls a responsive seed at least once in 5*T_fail. The factor is larger than that, because some
// of those calls may reach the node itself.
const ignoredFor = 15

// callBacks tracks whether the nodes that answer this one also call it.
type callBacks struct {
	// ownCalls counts the calls that the node has made to itself, through a seed's name, and whose answers have not
	// arrived yet.
	ownCalls int
	// calledAt is the time of the latest call from another node.
	calledAt time.Time
	// answeredAt is when another node last answered a call. A call from another node resets it to zero.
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

// noteAnswer records that another node has answered a call while this node knows no peers. Answers within T_fail of a
// peer's call are ignored, because the last peer may still answer while it leaves.
func (p *Machine) noteAnswer() {
	switch b := &p.callBacks; {
	case b.ownCalls > 0:
		b.ownCalls--
	case p.node.Known() == 0 && p.now.Sub(b.calledAt) >= p.config.Timing.Fail:
		b.answeredAt = p.now
	}
}

// ignored reports whether the node knows no peers, although another node has recently answered its call.
func (p *Machine) ignored() bool {
	at := p.callBacks.answeredAt
	return p.node.Known() == 0 && !at.IsZero() && p.now.Sub(at) < ignoredFor*p.config.Timing.Fail
}
