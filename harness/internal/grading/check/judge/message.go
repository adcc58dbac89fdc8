// Package judge says whether a node that a user wrote does what a step of the check asks for. It gets
// the messages that the program has exchanged with the monitor, the provider and its peers.
//
// Each [Judge] is a function without state. It returns nil, or a [Complaint] that explains what is
// missing or wrong.
package judge

import (
	"slices"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// Names of processes. The peers are called peer1, peer2 and so on.
const (
	Node     = "node" // the program under test
	Monitor  = "monitor"
	Provider = "provider"
	Seed     = "peer1" // the peer that the program greets first
)

// Message is a call that the program has made, or that a peer has made to the program.
type Message struct {
	At       time.Duration // since the program's start
	From, To string
	Method   string          // empty if the call could not be read
	Request  machine.Request // what the program says; nil if the call was refused
	Refused  string          // why the call has failed; empty if it has not
	Returned string          // the answer of the program, unless it is nil
	Lost     bool            // the receiver was told not to answer
	Open     bool            // the call is still under way
}

// Transcript is what has happened so far.
type Transcript struct {
	catalog.Parameters
	Addresses map[string]gossip.Address // of all processes, by name
	Ring      []string                  // the provider's list in join order
	Messages  []Message                 // in the order of their times
	Now       time.Duration             // since the program's start
}

// Judge returns nil if the program has done what the judge asks for.
type Judge func(Transcript) *Complaint

// Complaint explains what is missing or wrong. Expected and Came complete the sentences "expected: ..."
// and "came: ...".
type Complaint struct {
	Expected string
	Came     string
	Hint     string   // the likely mistake; may be empty
	About    []string // the methods that matter; empty: all but heartbeats
	Outgoing bool     // of these methods only the program's own calls matter
	Final    bool     // waiting cannot help
}

// Matters reports whether people need a message to understand the complaint.
func (c *Complaint) Matters(m Message) bool {
	if c.Outgoing && m.From != Node {
		return false
	}
	return slices.Contains(c.About, m.Method) || len(c.About) == 0 && m.Method != "setheartbeatTime"
}

// sent returns the requests of type R that the program has sent to a process after a time, with their times.
func sent[R machine.Request](t Transcript, to string, after time.Duration) (all []timestamped[R]) {
	for _, m := range t.Messages {
		if r, ok := m.Request.(R); ok && m.From == Node && m.To == to && m.At >= after {
			all = append(all, timestamped[R]{m.At, r})
		}
	}
	return all
}

// timestamped is something with its time.
type timestamped[T any] struct {
	time time.Duration
	what T
}

// told returns the messages of type M that the program has sent to a peer after a time.
func told[M gossip.Message](t Transcript, to string, after time.Duration) (all []timestamped[M]) {
	for _, r := range sent[machine.Message](t, to, after) {
		if m, ok := r.what.Message.(M); ok {
			all = append(all, timestamped[M]{r.time, m})
		}
	}
	return all
}

// received returns the last call of a method that a peer has made to the program.
func (t Transcript) received(from, method string) (Message, bool) {
	for _, m := range slices.Backward(t.Messages) {
		if m.From == from && m.To == Node && m.Method == method {
			return m, true
		}
	}
	return Message{}, false
}

// named returns the name of the process with an address, or the address itself.
func (t Transcript) named(a gossip.Address) string {
	for name, its := range t.Addresses {
		if its == a {
			return name
		}
	}
	return string(a)
}
