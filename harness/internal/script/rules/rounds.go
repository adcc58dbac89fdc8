package rules

import (
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// rounds is the state of a node's gossip rounds.
type rounds struct {
	started bool
	phase   int64 // of unaligned rounds within the gossip interval, in nanoseconds
	number  int64
	begins  bool             // this step begins the round
	ring    []gossip.Address // at the beginning of the round; nil while nodes join
	since   int64            // from this round on, the ring has been the same and the node has missed no round
}

func (n *Node) roundAt(wall time.Time) int64 {
	return (wall.UnixNano() - n.rounds.phase) / int64(n.Gossip)
}

// followRounds finds out whether a step begins a round. The first step in each gossip interval does, however late a
// busy machine runs it (docs/DECISIONS.md, "Rounds").
func (n *Node) followRounds(s Step) {
	r := &n.rounds
	if s.Connects && !r.started {
		if !n.Aligned {
			r.phase = s.Wall.UnixNano() % int64(n.Gossip)
		}
		r.started, r.number = true, n.roundAt(s.Wall)
	}
	number := n.roundAt(s.Wall)
	r.begins = r.started && number != r.number && number != r.number-1 // a clock that is set back repeats no round
	if !r.begins {
		return
	}
	ring := n.ring()
	if number != r.number+1 || !slices.Equal(ring, r.ring) {
		r.since = number
	}
	r.number, r.ring = number, ring
}

// ring returns the order of the nodes. It returns nil unless the node knows exactly the nodes on the provider's list,
// because the protocols do not define the ring before that.
func (n *Node) ring() []gossip.Address {
	known := []gossip.Address{n.Self}
	for _, p := range n.peers {
		known = append(known, p.address)
	}
	slices.Sort(known)
	switch {
	case len(known) < 2 || !slices.Equal(known, slices.Sorted(slices.Values(n.list))):
		return nil
	case n.run.protocol == "rr":
		return known
	}
	return n.list
}

// neighbour returns the peer that many places further on in the ring, or further back if places is negative.
func (n *Node) neighbour(places int) *peer {
	ring := n.rounds.ring
	return n.byAddress[ring[(slices.Index(ring, n.Self)+places+len(ring))%len(ring)]]
}
