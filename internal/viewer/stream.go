package viewer

import (
	"maps"
	"net/netip"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// Stream writes a stream of events. It assigns indices to nodes and makes sure that times never
// decrease. It is not safe for concurrent use.
type Stream struct {
	put   func(at time.Duration, e Event)
	at    time.Duration
	index map[gossip.Address]int
	nodes []Node
	calls uint64
	run   Run
}

// NewStream returns a stream that passes each event to put, in order.
func NewStream(put func(at time.Duration, e Event)) *Stream {
	return &Stream{put: put, index: map[gossip.Address]int{}}
}

// Put adds an event. If at is before the time of an earlier event, that time is used.
func (s *Stream) Put(at time.Duration, e Event) {
	if run, ok := e.(Run); ok {
		s.run = run
	}
	s.at = max(s.at, at)
	s.put(s.at, e)
}

// Run returns the stream's description of its run.
func (s *Stream) Run() Run { return s.run }

// Name returns the index of a node. If the node is new, or known only by its address, it gets the given name.
func (s *Stream) Name(at time.Duration, a gossip.Address, name string) int {
	if i, ok := s.index[a]; ok {
		if n := &s.nodes[i]; n.Name != name && n.Name == NameOf(a) {
			n.Name = name
			s.Put(at, *n)
		}
		return i
	}
	n := Node{Index: len(s.nodes), Name: name, Address: string(a), Ring: len(s.nodes)}
	s.index[a] = n.Index
	s.nodes = append(s.nodes, n)
	s.Put(at, n)
	return n.Index
}

// Node returns the index of a node. If the node is new, Node adds it with the name from [NameOf].
func (s *Stream) Node(at time.Duration, a gossip.Address) int {
	if i, ok := s.index[a]; ok {
		return i
	}
	return s.Name(at, a, NameOf(a))
}

// Label returns the name of the node with this index.
func (s *Stream) Label(node int) string { return s.nodes[node].Name }

// NameOf returns the default name for an address. It is the host without the port, or the whole
// address if the host is an IP address, which several nodes may share.
func NameOf(a gossip.Address) string {
	if _, err := netip.ParseAddrPort(string(a)); err == nil {
		return string(a)
	}
	return a.Name()
}

// Nodes returns the indices of addresses.
func (s *Stream) Nodes(at time.Duration, as []gossip.Address) []int {
	indices := make([]int, len(as))
	for i, a := range as {
		indices[i] = s.Node(at, a)
	}
	return indices
}

// Returns replaces the addresses in returns by their indices.
func (s *Stream) Returns(at time.Duration, returns []gossip.Return) []Return {
	var out []Return
	for _, r := range returns {
		out = append(out, Return{Node: s.Node(at, r.Node), Aware: s.Nodes(at, r.Aware), Unaware: s.Nodes(at, r.Unaware)})
	}
	return out
}

// Known returns the addresses that have an index, sorted.
func (s *Stream) Known() []gossip.Address { return slices.Sorted(maps.Keys(s.index)) }

// Ring reports the order of the nodes in the ring, if it has changed.
func (s *Stream) Ring(at time.Duration, order []gossip.Address) {
	for place, a := range order {
		n := &s.nodes[s.Node(at, a)]
		if n.Ring != place {
			n.Ring = place
			s.Put(at, *n)
		}
	}
}

// Call returns a new call number.
func (s *Stream) Call() uint64 {
	s.calls++
	return s.calls
}
