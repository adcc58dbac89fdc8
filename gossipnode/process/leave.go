package process

import (
	"maps"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/machine"
)

// leave tells some peers that the node leaves the cluster, so that nobody takes that for a failure.
// The process ends when these calls have ended. A quiet node says itself when it is gone.
func (p *Machine) leave() {
	if !p.config.Agree && (p.node == nil || !p.node.Protocol().Leaves()) {
		p.print("leave needs --agree or the protocol swim: otherwise the other nodes cannot tell a node that leaves from one that fails\n")
		p.prompt()
		return
	}
	p.leaving = true
	earlier := maps.Clone(p.peers)
	if p.node != nil {
		p.feed(protocol.Leave{})
	}
	if p.node != nil && p.config.Quiet {
		return
	}
	p.leaveCalls = map[uint64]bool{}
	for id := range p.peers {
		if earlier[id] == "" {
			p.leaveCalls[id] = true
		}
	}
	p.leaveCallEnded(0)
}

// Unheard is the error with which a quiet node ends if it has left in vain.
const Unheard = "leave: no member has answered, so the others may declare this one failed"

// gone ends the process of a quiet node that has left.
func (p *Machine) gone(e protocol.Gone) {
	var exit machine.Exit
	if e.Unheard {
		exit.Error = Unheard
	}
	p.emit(exit)
}

// leaveCallEnded notes that the call with this ID has ended. It ends the process if the node leaves, and
// that was the last call.
func (p *Machine) leaveCallEnded(id uint64) {
	if p.leaveCalls == nil {
		return
	}
	if delete(p.leaveCalls, id); len(p.leaveCalls) == 0 {
		p.emit(machine.Exit{})
	}
}
