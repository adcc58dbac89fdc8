package protocol

import (
	"iter"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// endpoint is what a node knows about one other node. The address is at the same index in
// core.addresses. An endpoint has no pointers, so the garbage collector need not scan it: a
// simulation of n nodes holds n² endpoints.
type endpoint struct {
	heard       time.Duration // when the node last heard of it, or learnt of it
	appVersion  int32
	generation  int32
	heartbeat   int32
	directRound int32 // round of its last direct message (sequencecheck.go)
	keptSlot    bool  // it kept its last slot (sequencecheck.go)
	opinion     opinion
	lastCall    outcome // of a round: answered, refused, or failed if it timed out
	seenAlive   bool    // the node has heard of it since it learnt the name
	reached     bool    // it has answered a call
	checked     bool    // a quiet node has called it for a first sign of life (library_unproven.go)
	withheld    bool    // it gets the other nodes' entries as soon as it answers a call: see statesFor
	greeted     bool    // it got a message in its present life; for an original: the last one was a SYN
}

func (e *endpoint) timedOut() bool { return e.lastCall == failed }

// maxKnown limits how many nodes a node knows. Peers would reject a larger digest because of its
// size.
const maxKnown = 1 << 14

// others iterates over the endpoints, sorted by address, without the node itself.
func (n *core) others() iter.Seq2[gossip.Address, *endpoint] {
	return func(yield func(gossip.Address, *endpoint) bool) {
		for i, a := range n.addresses {
			if i != n.ownIndex && !yield(a, &n.endpoints[i]) {
				return
			}
		}
	}
}

// find returns nil for an unknown address and for the node itself. The pointer is valid until the
// next endpoint is learnt or dropped.
func (n *core) find(a gossip.Address) *endpoint {
	if i, ok := slices.BinarySearch(n.addresses, a); ok && i != n.ownIndex {
		return &n.endpoints[i]
	}
	return nil
}

// seek searches for address a from index i on. It returns the index, and false if a is unknown.
// With it, another sorted list can be merged with the node's own in one pass.
func (n *core) seek(i int, a gossip.Address) (int, bool) {
	for i < len(n.addresses) && n.addresses[i] != a {
		if n.addresses[i] > a {
			return i, false
		}
		i++
	}
	return i, i < len(n.addresses)
}

// newcomer returns the endpoint for an entry of an unknown node.
func (n *core) newcomer(e gossip.DigestEntry) endpoint {
	return endpoint{
		appVersion: e.AppVersion, generation: e.Generation, heartbeat: e.Heartbeat,
		heard: n.clock, directRound: neverDirect,
	}
}

// acquaint fills the lists with the node itself and the nodes that it knows from the start.
func (n *core) acquaint(known *Acquaintance) {
	n.addresses, n.endpoints = []gossip.Address{n.self}, make([]endpoint, 1)
	if known != nil {
		n.addresses, n.endpoints = known.addresses, make([]endpoint, len(known.addresses))
		n.ownIndex, _ = slices.BinarySearch(n.addresses, n.self)
		for i, e := range known.digest {
			if i != n.ownIndex {
				n.endpoints[i] = n.newcomer(e)
				n.endpoints[i].seenAlive, n.endpoints[i].reached = true, true
			}
		}
	}
	for i := range n.endpoints {
		n.endpoints[i].greeted, n.endpoints[i].opinion = true, trusted
	}
}

// limitToRoom returns as many of the new names as there is room for. One place is for a sender.
func (n *core) limitToRoom(fresh gossip.Digest) gossip.Digest {
	if most := max(maxKnown-1-n.Known(), 0); len(fresh) > most {
		n.sayFull()
		return fresh[:most]
	}
	return fresh
}

func (n *core) sayFull() {
	if !n.full {
		n.full = true
		n.emit(Full{Known: n.Known()})
	}
}

// insert adds entries to the lists. It copies both, because other nodes may share the addresses.
func (n *core) insert(fresh gossip.Digest) {
	if len(fresh) == 0 {
		return
	}
	addresses := make([]gossip.Address, 0, len(n.addresses)+len(fresh))
	endpoints := make([]endpoint, 0, len(n.addresses)+len(fresh))
	take := func() {
		addresses, endpoints = append(addresses, fresh[0].Address), append(endpoints, n.newcomer(fresh[0]))
		fresh = fresh[1:]
	}
	for i, a := range n.addresses {
		for len(fresh) > 0 && fresh[0].Address < a {
			take()
		}
		addresses, endpoints = append(addresses, a), append(endpoints, n.endpoints[i])
	}
	for len(fresh) > 0 {
		take()
	}
	n.addresses, n.endpoints = addresses, endpoints
	n.shape++
	n.ownIndex, _ = slices.BinarySearch(addresses, n.self)
}

// Known returns how many other nodes the node knows.
func (n *core) Known() int { return len(n.endpoints) - 1 }
