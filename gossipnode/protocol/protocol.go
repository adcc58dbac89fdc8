package protocol

import (
	"strings"

	"gossiprpc/gossipnode/bounds"
	"gossiprpc/internal/gossip"
)

// Spec describes one protocol. Specs are read-only and may be shared between goroutines.
type Spec struct {
	// Number identifies the protocol on the wire. It must be unique.
	Number gossip.ProtocolNumber
	// Name selects the protocol, for example in the provider's flag --version.
	Name string
	// Title is the name that is shown to people.
	Title string

	// Ring is the order from which targets are taken.
	Ring Ring
	// Offset returns how many places ahead a node's target is in the given round, in a ring of n >= 2 nodes. The
	// result is 1 to n-1. Offset is nil if targets are drawn at random.
	Offset func(round int64, n int) int
	// Period returns the number of rounds after which the offsets in a ring of n nodes repeat.
	Period func(n int) int
	// Spread is an optional formula for [Spec.SpreadRounds]. If it is nil, the result is computed from the offsets,
	// which takes seconds for rings of thousands.
	Spread func(n int) int

	// Hearsay reports whether a heartbeat that another node relays resets the endpoint's timeout. The argument says
	// whether the endpoint is suspected.
	Hearsay func(suspected bool) bool
	// Slots enables the sequence check: a node suspects a peer that misses its turn to call.
	Slots bool

	// Sends and Suspects describe the protocol to people. Gossip protocols may leave them empty.
	Sends, Suspects string

	// Other is nil for the gossip protocols. Package catalog sets it for those that need another [Strategy].
	Other any
}

// Decides reports whether the protocol has its own messages, and declares nodes failed by itself.
// [Parameters.Freshness] and [Parameters.Detector] do not apply to it.
func (s Spec) Decides() bool { return s.Other != nil }

// Schedule returns the protocol's offsets in the form that package bounds takes.
func (s Spec) Schedule() bounds.Schedule {
	return bounds.Schedule{Name: s.Name, Offset: s.Offset, Period: s.Period, Spread: s.Spread}
}

// SpreadRounds returns the number of rounds that a heartbeat needs to reach all n nodes, in the worst case.
func (s Spec) SpreadRounds(n int) int { return s.Schedule().SpreadRounds(n) }

// SpreadRoundsFrom is like [Spec.SpreadRounds] for a heartbeat that is first sent in the given round. [Spec.Offset]
// must be set.
func (s Spec) SpreadRoundsFrom(n int, round int64) int {
	return s.Schedule().SpreadRoundsFrom(n, round)
}

// Ring selects the order in which a protocol goes through the nodes.
type Ring uint8

const (
	// NoRing draws targets at random from the known endpoints.
	NoRing Ring = iota
	// KnownRing is the node itself and the known endpoints, sorted by address.
	KnownRing
	// ListRing is the provider's list in join order.
	ListRing
)

// table holds the gossip protocols in the order of their numbers.
var table = []Spec{random, roundRobin, sequenceCheck, binaryRoundRobin}

// All returns the gossip protocols in the order of their numbers.
func All() []Spec { return append([]Spec(nil), table...) }

// Names returns the names of the gossip protocols.
func Names() []string { return names(All()) }

func names(of []Spec) []string {
	names := make([]string, len(of))
	for i, s := range of {
		names[i] = s.Name
	}
	return names
}

// ByName returns the gossip protocol with the given name, ignoring case.
func ByName(name string) (Spec, bool) {
	for _, s := range table {
		if strings.EqualFold(s.Name, name) {
			return s, true
		}
	}
	return Spec{}, false
}

// always is the Hearsay rule of protocols in which a relayed heartbeat is always a sign of life.
func always(bool) bool { return true }

// noHearsay is the Hearsay rule of protocols in which a relayed heartbeat is never a sign of life.
func noHearsay(bool) bool { return false }
