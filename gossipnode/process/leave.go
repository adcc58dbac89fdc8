package process

import (
	"maps"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/machine"
)

// leave tells some peers that the node leaves the cluster, so that nobody takes that for a failure.
// The process ends when these calls have ended.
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
	p.goodbyes = map[uint64]bool{}
	for id := range p.peers {
		if earlier[id] == "" {
			p.goodbyes[id] = true
		}
	}
	p.goodbye(0)
}

// goodbye notes that the call with this ID has ended. It ends the process if the node leaves, and
// that was the last call.
func (p *Machine) goodbye(id uint64) {
	if p.goodbyes == nil {
		return
	}
	if delete(p.goodbyes, id); len(p.goodbyes) == 0 {
		p.emit(machine.Exit{})
	}
}
