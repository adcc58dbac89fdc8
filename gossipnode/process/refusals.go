package process

import (
	"fmt"
	"strings"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/internal/voting"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// Nodes that reach their own verdicts take an answer for a sign of life. This file has their rules for incoming calls.

// otherNode is part of the fault text for a message that was meant for another node. These messages arrive because IP
// addresses are reused.
const otherNode = "is not here: its name leads to"

// isLeaving is the end of the fault text with which a voting node refuses calls while it leaves.
const isLeaving = "is leaving the cluster"

// isFull is part of the fault text with which a voting node refuses a new member for lack of room.
const isFull = "the cluster is full"

// libraryState is the part of a [Machine] that only a voting node uses.
type libraryState struct {
	// refusal is the fault text of a full cluster that has refused the node, until a call succeeds.
	refusal string
	// answeredBy is the target of the latest call that was answered.
	answeredBy gossip.Address
	// calledBack is the target of the latest call back.
	calledBack gossip.Address
	// warnsAgainAt is the time from which a failed call back clears Machine.unreached.
	warnsAgainAt time.Time
}

// refuseAsMember refuses a message to the name to if an answer would mislead its sender. It reports whether it did so.
func (p *Machine) refuseAsMember(to gossip.Address, m machine.Message) bool {
	switch {
	case to != p.config.Self && p.meansAnother(to, m.From):
		p.emit(machine.Reply{Fault: leadsTo(to, string(p.config.Self))})
	// Refuse the call, so that a peer that is also leaving goes on to tell a node that stays.
	case p.leaving && p.isVoter() && p.node.Understands(m.Message):
		p.emit(machine.Reply{Fault: fmt.Sprintf("%s %s", p.config.Self, isLeaving)})
		p.feed(protocol.Receive{From: m.From, Message: m.Message})
	case !p.node.Voter.HasRoomFor(m.From):
		p.emit(machine.Reply{Fault: fmt.Sprintf("%s does not take %s in, because %s: at most %d members can vote",
			p.config.Self, m.From, isFull, agreement.MaxMembers)})
	default:
		return false
	}
	return true
}

// isVoter reports whether the node runs a gossip protocol with votes.
func (p *Machine) isVoter() bool { return p.node != nil && p.node.Voter != nil }

func leadsTo(name gossip.Address, other string) string {
	return fmt.Sprintf("%s %s %s", name, otherNode, other)
}

// isMemberRefusal reports whether an error comes from the peer's refuseAsMember.
func isMemberRefusal(err *machine.CallError) bool {
	return err.Fault && (strings.Contains(err.Text, otherNode) || strings.Contains(err.Text, isLeaving))
}

// meansAnother reports whether a name is that of another node, whose sign of life an answer would be to the caller. An
// unknown name is taken for an alias of this node.
func (p *Machine) meansAnother(to, caller gossip.Address) bool {
	return p.node.Knows(to) &&
		(p.votes != NoVotes || p.node.Protocol().Decides() || p.node.AppVersion(caller) == gossip.AppVersionDeciding)
}

// isStrayCallBack reports whether a message is a call back to another name. It does not show that this node can be
// called by its own.
func (p *Machine) isStrayCallBack(to gossip.Address, m machine.Message) bool {
	return p.votes == VotesQuietly && to != p.config.Self && voting.IsCallBack(m.Message)
}

// answerAsMember returns the answer to a message that the node accepts. It is empty outside the library.
func (p *Machine) answerAsMember(m machine.Message) machine.Answer {
	if l := p.node.Library; l != nil {
		return machine.Answer{Gap: l.Gap(m.From, m.Message), By: l.Responder(m.From, m.Message)}
	}
	return machine.Answer{}
}
