package protocol

import (
	"fmt"
	"slices"

	"gossiprpc/internal/gossip"
)

// Settled reports whether the node has finished joining. A settled node remains settled until it learns of
// another peer, or a peer restarts.
func (n *Node) Settled() bool { return n.Awaits() == "" }

// Awaits returns what the node still needs to finish joining, or "" if it is [Node.Settled].
func (n *Node) Awaits() string {
	switch {
	case !n.started:
		return "it has not started to gossip"
	case n.Known() == 0:
		return "it has not found another node"
	}
	return n.strategy.awaits()
}

// awaits names a target of the rounds that has not had its first digest yet, or returns "". Peers reply to a first
// digest, so until all have had one, heartbeats spread faster than in the steady state. Suspected peers that do not
// answer are ignored.
func (n *gossiper) awaits() string {
	for _, a := range n.roundTargets() {
		e := n.find(a)
		if e == nil || e.suspected() && e.lastCall != answered {
			continue
		}
		if met := e.greeted || e.original() && e.reached; !met || e.withheld {
			return fmt.Sprintf("its first message to %s is due", a)
		}
	}
	return ""
}

// roundTargets returns the targets of one cycle of rounds. Under brr these are a few places of the
// ring, otherwise all nodes.
func (n *gossiper) roundTargets() []gossip.Address {
	order := n.inOrder() // not n.ring, because a query must not change the cached ring
	ring := ring{order, slices.Index(order, n.self)}
	if n.spec.Offset == nil {
		return ring.order
	}
	var targets []gossip.Address
	for r := range n.spec.Period(ring.size()) {
		targets = append(targets, ring.after(n.spec.Offset(int64(r), ring.size())))
	}
	return targets
}
