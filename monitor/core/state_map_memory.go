package core

import (
	"slices"

	"gossiprpc/internal/gossip"
)

// maxStates limits the memory for the state maps of all nodes, in bytes. It is enough for
// 1000 nodes that each report 1000 endpoints.
const maxStates = 96 << 20

// stateSize is the size of an endpoint's state without its strings.
const stateSize = 72

// stateMapMemory tracks the memory that the state maps in the consensus take. There is one map
// for each node.
type stateMapMemory struct {
	limit int
	sizes map[gossip.Address]int
	sum   int
}

// keep returns the part of a node's state map that the monitor stores: the whole map, or only the node's own state if
// the memory limit is reached. Addresses of known nodes are shared, so they take no extra memory.
// known must be sorted, as m is.
func (k *stateMapMemory) keep(a gossip.Address, m gossip.StateMap, known []gossip.Address) gossip.StateMap {
	m = slices.Clone(m)
	size := 0
	for i := range m {
		size += stateSize
		for len(known) > 0 && known[0] != m[i].Address && known[0] < m[i].Address {
			known = known[1:]
		}
		if len(known) > 0 && known[0] == m[i].Address {
			m[i].Address, known = known[0], known[1:]
		} else {
			size += len(m[i].Address)
		}
		if m[i].Status == gossip.StatusNormal {
			// Use the constant, so that the string does not keep the request's buffer alive.
			m[i].Status = gossip.StatusNormal
		} else {
			size += len(m[i].Status)
		}
	}
	k.drop(a)
	if k.sum+size > k.limit {
		own, ok := m.Get(a)
		if !ok {
			return nil
		}
		m, size = gossip.StateMap{own}, 2*stateSize+len(own.Status)
	}
	k.sizes[a] = size
	k.sum += size
	return m
}

func (k *stateMapMemory) drop(a gossip.Address) {
	k.sum -= k.sizes[a]
	delete(k.sizes, a)
}
