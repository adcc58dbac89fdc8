// Package gossip defines the types that all packages share: addresses, digests, endpoint states,
// fault vectors and the four messages of the gossip protocol.
//
// All of them are plain values. Digest, StateMap and FaultVector are slices that are sorted by
// address and have each address once. Their order on the wire and in tests is therefore fixed, and
// two of them can be merged in one pass. A value that has been handed over (sent, or put into an
// effect or event) is read-only, and may be shared between goroutines.
package gossip

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// These constants have the values of the Python original.
const (
	ClusterID     int32 = 1
	AppVersion    int32 = 1
	StatusNormal        = "Normal"
	DefaultPort         = 5000
	MaxGeneration       = 1<<31 - 1
)

// MaxPlain is the largest number of nodes in a call that has exactly the original's form. Calls
// about more nodes use extensions, if the other side supports them.
const MaxPlain = 64

// ProtocolNumber is the provider's answer to a node that joins. The names and rules of the
// protocols are in the table of gossipnode/protocol.
type ProtocolNumber int32

// DigestEntry is the entry of one endpoint in a digest.
type DigestEntry struct {
	Address    Address
	AppVersion int32
	Generation int32 // Unix seconds of the node's start; the original: hour of day times 3600
	Heartbeat  int32 // beats since the start
}

// NewerThan reports whether e supersedes the version (generation, heartbeat).
func (e DigestEntry) NewerThan(generation, heartbeat int32) bool {
	return e.Generation > generation || e.Generation == generation && e.Heartbeat > heartbeat
}

// Digest lists the versions a node knows, sorted by address.
type Digest []DigestEntry

// NewDigest sorts entries by address, and keeps only the newest entry of each address. The digest
// uses the same slice.
func NewDigest(entries []DigestEntry) Digest {
	slices.SortFunc(entries, func(a, b DigestEntry) int {
		if c := strings.Compare(string(a.Address), string(b.Address)); c != 0 {
			return c
		}
		if c := cmp.Compare(b.Generation, a.Generation); c != 0 {
			return c
		}
		return cmp.Compare(b.Heartbeat, a.Heartbeat)
	})
	return slices.CompactFunc(entries, func(a, b DigestEntry) bool { return a.Address == b.Address })
}

// Get returns the entry of the endpoint a.
func (d Digest) Get(a Address) (DigestEntry, bool) {
	i, ok := slices.BinarySearchFunc(d, a, func(e DigestEntry, a Address) int {
		return strings.Compare(string(e.Address), string(a))
	})
	if !ok {
		return DigestEntry{}, false
	}
	return d[i], true
}

// EndpointState is the full state of one endpoint, as in ACK, ACK2 and the report to the monitor.
type EndpointState struct {
	Address    Address
	AppVersion int32
	Generation int32
	Heartbeat  int32
	Status     string
	Updated    time.Time // when the sender last heard of the endpoint, by its own clock
}

// StateMap lists endpoint states, sorted by address.
type StateMap []EndpointState

// NewStateMap sorts states by address, and keeps one state of each address. The map uses the same
// slice.
func NewStateMap(states []EndpointState) StateMap {
	slices.SortStableFunc(states, func(a, b EndpointState) int {
		return strings.Compare(string(a.Address), string(b.Address))
	})
	return slices.CompactFunc(states, func(a, b EndpointState) bool { return a.Address == b.Address })
}

// Get returns the state of the endpoint a.
func (m StateMap) Get(a Address) (EndpointState, bool) {
	i, ok := slices.BinarySearchFunc(m, a, func(e EndpointState, a Address) int {
		return strings.Compare(string(e.Address), string(a))
	})
	if !ok {
		return EndpointState{}, false
	}
	return m[i], true
}

// Suspicion is one cell of a fault vector: whether the vector's observer suspects Address.
type Suspicion struct {
	Address   Address
	Suspected bool
}

// FaultVector lists an observer's opinions, sorted by address. The observer has no opinion yet on
// endpoints that are not in the list.
type FaultVector []Suspicion

// NewFaultVector sorts cells by address, and keeps one cell of each address. The vector uses the
// same slice.
func NewFaultVector(cells []Suspicion) FaultVector {
	slices.SortStableFunc(cells, func(a, b Suspicion) int {
		return strings.Compare(string(a.Address), string(b.Address))
	})
	return slices.CompactFunc(cells, func(a, b Suspicion) bool { return a.Address == b.Address })
}

// Get reports whether a is suspected, and whether the vector has an opinion on a.
func (v FaultVector) Get(a Address) (suspected, known bool) {
	i, ok := slices.BinarySearchFunc(v, a, func(s Suspicion, a Address) int {
		return strings.Compare(string(s.Address), string(a))
	})
	return ok && v[i].Suspected, ok
}

// Message is one of Syn, Ack, Ack2 and Gossip.
type Message interface {
	// Kind is the message's name in logs and transcripts: "syn", "ack", "ack2" or "gossip".
	Kind() string
}

// Syn opens a handshake.
type Syn struct {
	ClusterID int32
	Digest    Digest
}

// Ack answers a Syn. Wanted lists the endpoints whose states the sender wants, and States has
// states that it knows.
type Ack struct {
	Wanted []Address
	States StateMap
}

// Ack2 closes a handshake.
type Ack2 struct {
	States StateMap
}

// Gossip carries the sender's digest to a peer that it has shaken hands with.
type Gossip struct {
	Digest Digest
}

func (Syn) Kind() string    { return "syn" }
func (Ack) Kind() string    { return "ack" }
func (Ack2) Kind() string   { return "ack2" }
func (Gossip) Kind() string { return "gossip" }

// Summary stands for gossip while nothing happens in a cluster of quiet nodes. Its size does not depend on the
// number of members.
type Summary struct {
	// Mark is a hash of the names and generations of all members that the sender considers running. 0, the hash of
	// no members, tells the receiver that the sender still counts it as failed.
	Mark uint32
	// Listener is one of them that needs ordinary gossip, and Generation its generation. Listener is empty if the
	// sender knows none.
	Listener   Address
	Generation int32
}

// Kind returns "summary".
func (Summary) Kind() string { return "summary" }

// Opaque is a message between nodes that run a detector of gossipnode/door. It has either a body, which only the
// detector reads, or the sender's list of members.
type Opaque struct {
	Protocol              ProtocolNumber
	Generation, Heartbeat int32 // the sender's version
	Mark                  int32 // hash of the sender's list of members
	Members               []Address
	Body                  string
}

// MaxBody limits the body of an [Opaque] message, in bytes.
const MaxBody = 256 << 10

// Kind returns "members" or "message".
func (o Opaque) Kind() string {
	if len(o.Members) > 0 {
		return "members"
	}
	return "message"
}

// Digest returns the versions of the states.
func (m StateMap) Digest() Digest {
	d := make(Digest, len(m))
	for i, s := range m {
		d[i] = DigestEntry{Address: s.Address, AppVersion: s.AppVersion, Generation: s.Generation, Heartbeat: s.Heartbeat}
	}
	return d
}

// DigestIn returns the versions in a message, whether it has a digest or states. Other messages have none.
func DigestIn(m Message) Digest {
	switch m := m.(type) {
	case Gossip:
		return m.Digest
	case Matrix:
		return m.Digest
	case Syn:
		return m.Digest
	case Ack:
		return m.States.Digest()
	case Ack2:
		return m.States.Digest()
	}
	return nil
}

// Pick returns a random one of the addresses, or false if there is none.
func Pick(r *rand.Rand, from []Address) (Address, bool) {
	if len(from) == 0 {
		return "", false
	}
	return from[r.IntN(len(from))], true
}

// OriginalGenerations is the limit below which a generation identifies a Python node. A Python node's generation is
// the hour of the day in seconds, whereas a Go node's is a Unix time.
const OriginalGenerations = 86_400

// IsGossip reports whether the gossip protocols use this kind of message.
func IsGossip(m Message) bool {
	switch m.(type) {
	case Opaque, Probe:
		return false
	}
	return true
}
