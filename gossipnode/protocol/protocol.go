// Package protocol implements the gossip protocol as a pure state machine: handshake, digest merge,
// target order, suspicion.
//
// [Node.Step] takes an event and the time at which it happened. It returns effects, such as
// messages to send and reports for the monitor. There is no clock, no network and no goroutine
// here, and the caller supplies the random source. So the same code runs in a real process, in
// tests and in the simulator.
//
// Begin with random.go, which is one protocol, and round.go, which is one round from top to bottom.
//
// The four gossip protocols differ in the targets of their rounds and in what counts as having heard of a
// node. Each protocol is a [Spec] in a file of its own: random.go, roundrobin.go, binary.go,
// sequencecheck.go. A fifth needs one more file and an entry in the variable table in protocol.go.
// Any other failure detector implements the interface of package door. Pass it to Main of package
// harness/program, which registers it by calling [Add].
//
// docs/HOW-IT-WORKS.md follows one failure through the system, and docs/DECISIONS.md gives the reasons for the rules.
// The comments use these terms:
//
//   - An endpoint is another node, as far as this node knows it.
//   - A generation identifies one process of a node: it is the start time. The heartbeat is a counter within it.
//   - A digest lists the generation and heartbeat of each known node. News of a node is a higher heartbeat.
//   - A node suspects a peer after T_fail ([Timing.Fail]) without a sign of life.
//   - A verdict declares a node failed. It comes from the monitor, or with [Config.Agree] from the nodes.
//   - The provider is the server that hands out the member list.
//   - The original is the Python implementation, whose nodes may be in the same cluster.
package protocol

import (
	"fmt"
	"slices"
	"strings"

	"gossiprpc/gossipnode/door"
	"gossiprpc/internal/gossip"
)

// Spec describes one protocol. Specs are read-only and may be shared between goroutines.
type Spec struct {
	Number gossip.ProtocolNumber // identifies the protocol on the wire; must be unique
	Name   string                // value of the provider's --version
	Title  string                // display name

	// Ring is the order from which targets are taken.
	Ring Ring
	// Offset returns the distance from a node to its target in a ring of n >= 2 nodes, 1 to n-1. It
	// is nil if targets are drawn at random.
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
	// Pings replaces gossip rounds by SWIM: see swim_pinger.go.
	Pings bool
	// Library stands for the rules of gossipnode/member, which need a cluster without a monitor: see library_spec.go.
	Library bool

	// Sends and Suspects describe the protocol to people, as in [door.Kind]. Gossip protocols may leave them empty.
	Sends, Suspects string

	noLifeguard bool           // SWIM without Lifeguard
	kind        *door.Kind     // set if a detector of package door replaces gossip rounds: see plugin_guest.go
	values      map[string]any // of its parameters
}

// Style is the way in which the nodes of a protocol find out who has failed.
type Style uint8

// The styles of the protocols.
const (
	Gossip        Style = iota // rounds of gossip, and a rule for silence
	SequenceCheck              // rounds in which each node knows whose message is due: see sequencecheck.go
	SWIM                       // pings: see swim_pinger.go
	Library                    // the rules of gossipnode/member, in a cluster without a monitor: see library_spec.go
	Guest                      // a detector of package door: see plugin_guest.go
)

// Style returns the protocol's style. Other packages ask it in place of the fields Slots, Pings and Library.
func (s Spec) Style() Style {
	switch {
	case s.kind != nil:
		return Guest
	case s.Pings:
		return SWIM
	case s.Library:
		return Library
	case s.Slots:
		return SequenceCheck
	}
	return Gossip
}

// Decides reports whether the protocol has its own messages and declares nodes failed by itself, as SWIM does.
// [Parameters.Freshness], [Parameters.Detector] and [Config.Agree] do not apply to it.
func (s Spec) Decides() bool { return s.Style() >= SWIM }

// Leaves reports whether nodes can say that they leave, also without [Config.Agree].
func (s Spec) Leaves() bool { return s.Style() == SWIM || s.Style() == Library }

// Reason returns why a node usually suspects a peer.
func (s Spec) Reason() Reason {
	switch s.Style() {
	case Guest:
		return Detected
	case SWIM:
		return Unanswered
	default:
		return Silent
	}
}

// Opaque reports whether only the detector reads the protocol's messages. A node then knows the versions only of
// the peers that send to it.
func (s Spec) Opaque() bool { return s.Style() == Guest }

// Listed returns an error unless the protocol is the one that [ByName] finds. The processes of a cluster pass on
// only its name or number, so they can run no other.
func (s Spec) Listed() error {
	listed, err := Parse(s.Name)
	if err == nil && listed.identity() != s.identity() {
		err = fmt.Errorf("protocol %q: it differs from the protocol of this name", s.Name)
	}
	if err != nil {
		return fmt.Errorf("%w; docs/ADD-A-PROTOCOL.md says how to add one", err)
	}
	return s.checkNumber()
}

// checkNumber returns an error if two protocols have the number of s. Nodes learn only the number from the provider,
// so they would run the wrong protocol.
func (s Spec) checkNumber() error {
	same := slices.DeleteFunc(append(known(), barePinging(), library), func(o Spec) bool { return o.Number != s.Number })
	if len(same) > 1 {
		return fmt.Errorf("the protocols %s have the same wire number %d: give each Spec its own Number",
			strings.Join(names(same), " and "), s.Number)
	}
	return nil
}

// identity returns a text that differs between protocols that behave differently.
func (s Spec) identity() string {
	return fmt.Sprintf("%d %d %t %t %p %p %p %p %p", s.Number, s.Ring, s.Slots, s.Pings, s.Offset, s.Period, s.Spread,
		s.Hearsay, s.kind)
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

// All returns the gossip protocols in the order of their numbers. It omits SWIM, the library and added detectors.
func All() []Spec { return append([]Spec(nil), table...) }

// known returns all protocols that a node can run.
func known() []Spec {
	added.RLock()
	defer added.RUnlock()
	return slices.Concat(table, []Spec{pinging}, added.specs)
}

// Names returns the names of the gossip protocols.
func Names() []string { return names(All()) }

// Choices returns the names that [ByName] accepts: those of the gossip protocols, swim, and the added ones.
// The library is not among them, because it runs only without a monitor.
func Choices() []string { return names(known()) }

func names(of []Spec) []string {
	names := make([]string, len(of))
	for i, s := range of {
		names[i] = s.Name
	}
	return names
}

// ByName returns the protocol with the given name, ignoring case. Parameters may follow the name, as in
// classic:cleanup=3.
func ByName(name string) (Spec, bool) {
	s, err := Parse(name)
	return s, err == nil
}

// Parse is like [ByName], but its error says what is wrong.
func Parse(name string) (Spec, error) {
	parts := strings.Split(name, ":")
	for _, s := range append(known(), barePinging(), library) {
		if strings.EqualFold(s.Name, parts[0]) {
			return s.With(parts[1:]...)
		}
	}
	return Spec{}, fmt.Errorf("protocol %q: want one of %s", name, strings.Join(Choices(), ", "))
}

// ByNumber returns the protocol with the provider's number n.
func ByNumber(n gossip.ProtocolNumber) (Spec, error) {
	for _, s := range append(known(), barePinging()) {
		if s.Number == n {
			return s, s.checkNumber()
		}
	}
	return Spec{}, fmt.Errorf("protocol number %d is unknown, want 1 to %d, or the program that has this detector",
		n, len(table)+1)
}

// always is the Hearsay rule of protocols in which any news counts.
func always(bool) bool { return true }

// noHearsay is the Hearsay rule of protocols in which relayed digests do not count.
func noHearsay(bool) bool { return false }
