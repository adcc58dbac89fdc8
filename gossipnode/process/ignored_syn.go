package process

import (
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// A peer answers a SYN at once, and then sends its ACK in a call of its own. If a node's calls are answered but no
// peer ever calls back, the cluster cannot reach the node or does not accept it. This file detects that case.

// ignoredFor is how long a node counts as ignored after an answer without a call back, as a multiple of T_fail. A
// node without peers calls a responsive seed at least once in 5*T_fail. The factor is larger than that, because some
// of those calls may reach the node itself.
const ignoredFor = 15

// callBackTracker tracks whether the nodes that answer this one also call it.
type callBackTracker struct {
	// ownCalls counts the calls that the node has made to itself, through a seed's name, and whose answers have not
	// arrived yet.
	ownCalls int
	// calledAt is the time of the latest call by the node's own name.
	calledAt time.Time
	// answeredAt is when another node last answered a call, and dueAt is when the first of these answers should have
	// been followed by a call back. A call by the node's own name resets both to zero.
	answeredAt, dueAt time.Time
	// invitedAt is when a call by the node's own name last ended a time in which it was ignored.
	invitedAt time.Time
	// unnamed is set if the node's peers may all have reached it through a seed's name, and none by its own name.
	unnamed bool
}

// noteCall records a message to the name to, from a peer or from the node itself.
func (p *Machine) noteCall(to gossip.Address, m machine.Message) {
	switch b := &p.callBacks; {
	case m.From == p.config.Self:
		b.ownCalls++
	case !sentToSeeds(m.Message), to == p.config.Self && p.node.Knows(m.From):
		if p.ignored() {
			b.invitedAt = p.now
		} else if !p.invited() { // the invitation must not count again when the last peer leaves
			b.invitedAt = time.Time{}
		}
		*b = callBackTracker{calledAt: p.now, invitedAt: b.invitedAt}
	case p.node.Known() == 0:
		b.unnamed = true
	}
}

// sentToSeeds reports whether nodes send this kind of message to their seeds. A seed such as a Kubernetes Service may
// lead to a node whose own name nobody can call.
func sentToSeeds(m gossip.Message) bool {
	switch m.(type) {
	case gossip.Syn, gossip.Summary:
		return true
	}
	return false
}

// takenIn reports whether the node has peers, and has been called by its own name.
func (p *Machine) takenIn() bool { return p.node.Known() > 0 && !p.callBacks.unnamed }

// noteAnswer records that another node has answered a call while this node is not taken in. Answers within T_fail of a
// peer's call are ignored, because the last peer may still answer while it leaves.
//
// The other node has T_fail to call back. A node that has just started and has no peers does not wait for that: the
// answer is a seed's, so the node has not been ready yet.
func (p *Machine) noteAnswer() {
	switch b := &p.callBacks; {
	case b.ownCalls > 0:
		b.ownCalls--
	case !p.takenIn() && p.now.Sub(b.calledAt) >= p.config.Timing.Fail:
		if !p.recentlyAnswered() {
			b.dueAt = p.now.Add(p.config.Timing.Fail)
		}
		if p.now.Before(p.warnsAt) && p.node.Known() == 0 {
			b.dueAt = p.now
		}
		b.answeredAt = p.now
	}
}

func (p *Machine) recentlyAnswered() bool {
	at := p.callBacks.answeredAt
	return !at.IsZero() && p.now.Sub(at) < ignoredFor*p.config.Timing.Fail
}

// ignored reports whether the node is not taken in, although another node has recently answered its call.
func (p *Machine) ignored() bool {
	return !p.takenIn() && p.recentlyAnswered() && due(p.callBacks.dueAt, p.now)
}

// invited reports whether the node was ignored until a moment ago, and has not fetched the member list since. The
// caller's handshake is then under way, unless the caller itself cannot be called.
func (p *Machine) invited() bool {
	joinedAt, _ := p.node.Library.JoinedAt()
	at := p.callBacks.invitedAt
	return joinedAt.Before(at) && p.now.Sub(at) < p.peerTimeout("")
}
