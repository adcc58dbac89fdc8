package protocol

import (
	"gossiprpc/internal/gossip"
)

// formOpinion records that the node has an opinion of an endpoint.
func (n *core) formOpinion(e *endpoint) {
	if !e.opinion {
		e.opinion = true
		n.shape++
	}
}

func (n *core) suspect(a gossip.Address, e *endpoint, why Reason) {
	e.suspected = true
	n.formOpinion(e)
	n.vectorDirty = true
	n.emit(OpinionChanged{Peer: a, Suspected: true, Reason: why})
}

// FaultVector returns the node's opinions. It has the node itself as alive, and leaves out
// endpoints that the node has only learnt of.
func (n *core) FaultVector() gossip.FaultVector {
	cells := make(gossip.FaultVector, 0, len(n.addresses))
	for i, a := range n.addresses {
		if e := &n.endpoints[i]; e.opinion || i == n.place {
			cells = append(cells, gossip.Suspicion{Address: a, Suspected: e.suspected})
		}
	}
	return cells
}
