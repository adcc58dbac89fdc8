package protocol

import "gossiprpc/internal/gossip"

// opinion is what a node thinks of an endpoint.
type opinion uint8

const (
	learntOf opinion = iota // known by name, but neither heard of nor suspected yet
	trusted
	suspected
)

func (e *endpoint) suspected() bool { return e.opinion == suspected }

// formOpinion marks an endpoint as trusted if the node had no opinion of it yet.
func (n *core) formOpinion(e *endpoint) {
	if e.opinion == learntOf {
		e.opinion = trusted
		n.shape++
	}
}

func (n *core) suspect(a gossip.Address, e *endpoint, why Reason) {
	n.formOpinion(e)
	e.opinion, n.vectorDirty = suspected, true
	n.emit(OpinionChanged{Peer: a, Suspected: true, Reason: why})
}

func (n *core) trust(a gossip.Address, e *endpoint, why Reason) {
	n.formOpinion(e)
	e.opinion, n.vectorDirty = trusted, true
	n.emit(OpinionChanged{Peer: a, Reason: why})
}

// FaultVector returns the node's opinions, with the node itself as alive. It leaves out peers that the node has no
// opinion of yet, because the monitor would take such an entry to mean "alive".
func (n *core) FaultVector() gossip.FaultVector {
	cells := make(gossip.FaultVector, 0, len(n.addresses))
	for i, a := range n.addresses {
		if e := &n.endpoints[i]; e.opinion != learntOf || i == n.ownIndex {
			cells = append(cells, gossip.Suspicion{Address: a, Suspected: e.suspected()})
		}
	}
	return cells
}
