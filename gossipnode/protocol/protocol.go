// Package protocol implements the gossip protocol as a pure state machine: handshake, digest merge,
// target order, suspicion.
//
// [Node.Step] takes an event and the time at which it happened. It returns effects, such as
// messages to send and reports for the monitor. There is no clock, no network and no goroutine
// here, and the caller supplies the random source. So the same code runs in a real process, in a
// transcript and in virtual time.
//
// Begin with random.go, which is one protocol, and round.go, which is one round from top to bottom.
//
// The four gossip protocols differ in the targets of their rounds and in what counts as having heard of a
// node. Each protocol is a [Spec] in a file of its own: random.go, roundrobin.go, binary.go,
// sequencecheck.go. A fifth protocol needs one more file and a line in table. The rules and their
// reasons are in docs/DECISIONS.md, decisions 1 to 6. docs/GLOSSARY.md explains the terms. "Original"
// means a node of the Python implementation, which may be in the same cluster.
package protocol

import (
	"fmt"
	"strings"

	"gossiprpc/internal/gossip"
)

// Spec describes one protocol. Specs are read-only and may be shared between goroutines.
type Spec struct {
	Number gossip.ProtocolNumber // as the provider answers it
	Name   string                // value of the provider's --version
	Title  string                // display name

	// Ring is the order from which targets are taken.
	Ring Ring
	// Offset returns the distance from a node to its target in a ring of n >= 2 nodes, 1 to n-1. It
	// is nil if targets are drawn at random.
	Offset func(round int64, n int) int
	// Period returns the number of rounds after which the offsets in a ring of n nodes repeat.
	Period func(n int) int
	// Spread returns R* of a ring of n nodes: see [Spec.SpreadRounds]. If Spread is nil, R* is
	// computed from the offsets, which takes seconds for rings of thousands.
	Spread func(n int) int

	// Hearsay reports whether an endpoint counts as heard of when another node relays news of it.
	// The argument says whether the endpoint is suspected.
	Hearsay func(suspected bool) bool
	// Slots enables the sequence check.
	Slots bool
	// Pings replaces gossip rounds by SWIM: see swim.go.
	Pings bool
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

// All returns the gossip protocols in the order of their numbers. SWIM is not among them.
func All() []Spec { return append([]Spec(nil), table...) }

// known returns all protocols that a node can run.
func known() []Spec { return append(All(), pinging) }

// Names returns the names of the gossip protocols.
func Names() []string { return names(All()) }

// Choices returns the names that [ByName] accepts: those of the gossip protocols, and swim.
func Choices() []string { return names(known()) }

func names(of []Spec) []string {
	names := make([]string, len(of))
	for i, s := range of {
		names[i] = s.Name
	}
	return names
}

// ByName returns the protocol with the given name, ignoring case.
func ByName(name string) (Spec, bool) {
	for _, s := range known() {
		if strings.EqualFold(s.Name, name) {
			return s, true
		}
	}
	return Spec{}, false
}

// ByNumber returns the protocol with the provider's number n.
func ByNumber(n gossip.ProtocolNumber) (Spec, error) {
	for _, s := range known() {
		if s.Number == n {
			return s, nil
		}
	}
	return Spec{}, fmt.Errorf("protocol number %d is unknown, want 1 to %d", n, len(known()))
}

// always is the Hearsay rule of protocols in which any news counts.
func always(bool) bool { return true }
