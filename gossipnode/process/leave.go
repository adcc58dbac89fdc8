package process

import (
	"maps"
	"slices"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/internal/voting"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/machine"
)

// leave starts a graceful shutdown. The node tells some peers that it leaves, so that they do not declare it failed.
// A voting node exits when the protocol emits Gone. Any other node exits when these calls have ended.
func (p *Machine) leave() {
	if p.votes == NoVotes && (p.node == nil || !catalog.Leaves(p.node.Protocol())) {
		p.print("leave needs --agree or the protocol swim: otherwise the other nodes cannot tell a node that leaves from one that fails\n")
		p.prompt()
		return
	}
	p.leaving = true
	p.beforeLeave = maps.Clone(p.peers)
	if p.node != nil {
		p.feed(protocol.Leave{})
	}
	if p.isVoter() {
		return
	}
	p.leaveCalls = map[uint64]bool{}
	for id := range p.peers {
		if p.beforeLeave[id].to == "" {
			p.leaveCalls[id] = true
		}
	}
	p.leaveCallEnded(0)
}

// LeavesUnheard reports whether the node is leaving, and has peers of which none has answered a call since.
func (p *Machine) LeavesUnheard() bool {
	v, _ := p.Verdicts()
	return p.leaving && !p.leaveHeard && slices.ContainsFunc(v.Members, func(m agreement.Member) bool {
		return m.Node != p.config.Self && m.Status != agreement.Gone && m.Status != agreement.Unknown
	})
}

// Unheard is the exit error of a library member if no peer has acknowledged that it leaves. Other nodes exit as usual:
// see [Machine.LeavesUnheard].
const Unheard = "leave: no member has answered, so the others may declare this one failed"

// gone ends the process of a voting node that has finished leaving.
func (p *Machine) gone(e voting.Gone) {
	var exit machine.Exit
	if e.Unheard && p.votes == VotesQuietly {
		exit.Error = Unheard
	}
	p.emit(exit)
}

// leaveCallEnded notes that the call with this ID has ended. If the node is leaving and waits for no other call, the
// process exits.
func (p *Machine) leaveCallEnded(id uint64) {
	if p.leaveCalls == nil {
		return
	}
	if delete(p.leaveCalls, id); len(p.leaveCalls) == 0 {
		p.emit(machine.Exit{})
	}
}
