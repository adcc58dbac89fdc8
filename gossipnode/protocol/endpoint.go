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
	// heard is the time of the peer's last sign of life. Before the first one, it is when the node learnt the name.
	heard      time.Duration
	appVersion int32
	generation int32
	heartbeat  int32
	// directRound is the round in which the peer last called this node. The sequence check uses it.
	directRound int32
	// keptSlot is set if the peer called in its last slot under the sequence check.
	keptSlot bool
	opinion  opinion
	// lastCall is how a round's last call to the peer ended: answered, refused, or failed if it timed out. A message
	// from the peer resets it to answered.
	lastCall callOutcome
	// seenAlive is set once the peer has given a sign of life since the node learnt its name.
	seenAlive bool
	// reached is set once the peer has answered a call.
	reached bool
	// marked is set by [Peer.Mark].
	marked bool
	// withheld is set if the node owes the peer the other nodes' entries. It sends them as soon as the peer answers a
	// call. See statesFor.
	withheld bool
	// greeted is set once the node has sent a message to the peer's current process. For a Python node it is set if
	// the last message was a SYN, because those get SYNs and digests in turn.
	greeted bool
}

// original reports whether the peer is a Python node, whose generations are small: see [gossip.OriginalGenerations].
func (e *endpoint) original() bool { return e.generation < gossip.OriginalGenerations }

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

// find returns the endpoint with the address a, or nil if a is unknown or the node itself. The pointer is valid until
// an endpoint is added or dropped.
func (n *core) find(a gossip.Address) *endpoint {
	if i, ok := slices.BinarySearch(n.addresses, a); ok && i != n.ownIndex {
		return &n.endpoints[i]
	}
	return nil
}

// findEach iterates over names, with what find returns for each. It is quickest for sorted names.
func (n *core) findEach(names []gossip.Address) iter.Seq2[gossip.Address, *endpoint] {
	return func(yield func(gossip.Address, *endpoint) bool) {
		next := 0
		for _, a := range names {
			i, known := next, next < len(n.addresses) && n.addresses[next] == a
			if !known {
				i, known = slices.BinarySearch(n.addresses, a)
			}
			var e *endpoint
			if next = i; known {
				if next++; i != n.ownIndex {
					e = &n.endpoints[i]
				}
			}
			if !yield(a, e) {
				return
			}
		}
	}
}

// seek searches n.addresses for a, from index i on. It returns the index at which a is or would be, and whether a is
// known. Repeated calls merge another sorted list with the node's own in one pass.
func (n *core) seek(i int, a gossip.Address) (int, bool) {
	for i < len(n.addresses) && n.addresses[i] != a {
		if n.addresses[i] > a {
			return i, false
		}
		i++
	}
	return i, i < len(n.addresses)
}

// newcomer returns a new endpoint for the digest entry of a node that was unknown.
func (n *core) newcomer(e gossip.DigestEntry) endpoint {
	return endpoint{
		appVersion: e.AppVersion, generation: e.Generation, heartbeat: e.Heartbeat,
		heard: n.clock, directRound: neverDirect,
	}
}

// acquaint initialises n.addresses and n.endpoints with the node itself, and any peers that it knows from the start.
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

// limitToRoom cuts a list of new entries down to what fits under maxKnown. It keeps one place free for a peer that
// calls the node.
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

// insert adds an endpoint for each entry of fresh, which must be sorted. It builds new slices, because other nodes
// may share n.addresses.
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
	n.addresses, n.endpoints, n.grewAt = addresses, endpoints, n.clock
	n.shape++
	n.ownIndex, _ = slices.BinarySearch(addresses, n.self)
}

// Known returns how many other nodes the node knows.
func (n *core) Known() int { return len(n.endpoints) - 1 }
