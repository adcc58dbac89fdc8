package protocol

import (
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
	return n.strategy.Awaits()
}

// Awaits names a target of the rounds that has not had its first digest yet, or returns "". Peers reply to a first
// digest, so until all have had one, heartbeats spread faster than in the steady state. Suspected peers that do not
// answer are ignored.
func (n *gossiper) Awaits() string {
	due := func(e endpoint) bool {
		met := e.greeted || e.original() && e.reached
		return (!met || e.withheld) && (!e.suspected() || e.lastCall == answered)
	}
	if !slices.ContainsFunc(n.endpoints, due) {
		return ""
	}
	for a := range n.roundTargets {
		if e := n.find(a); e != nil && due(*e) {
			return "its first message to " + string(a) + " is due"
		}
	}
	return ""
}

// roundTargets yields the targets of one cycle of rounds. Under brr these are a few places of the
// ring, otherwise all nodes.
func (n *gossiper) roundTargets(yield func(gossip.Address) bool) {
	order := n.inOrder() // not n.ring, because a query must not change the cached ring
	if n.spec.Offset == nil {
		slices.Values(order)(yield)
		return
	}
	ring := ring{order, slices.Index(order, n.self)}
	for r := range n.spec.Period(ring.size()) {
		if !yield(ring.after(n.spec.Offset(int64(r), ring.size()))) {
			return
		}
	}
}
