// Package door is the interface for failure detectors of your own. A detector that implements it runs in the
// simulator, as processes and in containers, and appears in tables and in the web UI like the built-in protocols.
//
// Each node runs one [Detector]. The node passes it each [Event], such as a message or an expired timer, and carries
// out each [Effect] that it returns, such as sending a message or declaring a peer failed. A [Kind] gives the detector
// a name and parameters. Pass the Kind to Main of package harness/program to get gossiprpc with your detector added.
//
// "gossiprpc new detector NAME" writes a module with such a detector. Package textbook has two more.
// docs/ADD-A-PROTOCOL.md has the limits.
package door

import (
	"math/rand/v2"
	"time"

	"gossiprpc/internal/gossip"
)

// A Detector is one node's failure detector. It has no clock, network or goroutine.
//
// Equal events must give equal effects, or runs cannot be repeated. Take random numbers from [Node.Random], and do
// not let the order of a map decide the order of effects.
type Detector interface {
	// Step handles an event at the node's time now, which never goes back.
	Step(now time.Time, e Event) []Effect
	// Deadline returns when the next [Tick] is due. The zero time means that no timer is set.
	Deadline() time.Time
}

// Address is the name of a node, such as node1:5000.
type Address = gossip.Address

// Node is the node for which a detector is made. A node that restarts gets a new detector.
type Node struct {
	Settings
	Self    Address
	Started time.Time
	Random  *rand.Rand
	Seed    uint64 // the run's random seed; put it in error messages, so that the run can be repeated
}

// Event is one of [Tick], [Members], [Received] and [CallFailed].
type Event interface{ event() }

type (
	// Tick says that the deadline has come. It comes late to a node that was paused.
	Tick struct{}
	// Members lists the other nodes. It is the first event, and comes again when the node has learnt of more.
	// Failed nodes stay on the list.
	Members struct {
		Peers []Address // all, sorted
		New   []Address // those that were not on the last list
	}
	// Received is a message from a peer, which is on the list of [Members].
	Received struct {
		From Address
		Body []byte
	}
	// CallFailed says that a peer has refused a message, or has not confirmed it within a gossip interval.
	// The message may have arrived all the same.
	CallFailed struct {
		To   Address
		Sent time.Time
		// Refused is true if the peer's machine has answered that the node does not run there. A firewall can
		// say so too. If it is false, the peer was silent or the message could not be sent.
		Refused bool
	}
)

// Effect is one of [Send], [Suspect], [Declare], [Clear] and [Note]. Each must name a peer from [Members]. Repeating a
// Suspect, Declare or Clear is harmless.
type Effect interface{ effect() }

type (
	// Send sends a message, which only the peer's detector reads. Messages can be lost, duplicated or reordered.
	Send struct {
		To Address
		// Body has at most MaxBody bytes. The node copies it after Step has returned. So the next step may use
		// the same buffer, but another message of this step may not.
		Body []byte
	}
	// Suspect says that the peer may have failed. A monitor counts it as the node's vote.
	Suspect struct{ Peer Address }
	// Declare is the node's own verdict that the peer has failed. It includes a suspicion.
	Declare struct{ Peer Address }
	// Clear says that the peer is alive. It ends a suspicion and a verdict.
	Clear struct{ Peer Address }
	// Note explains the detector's opinion of a peer, as in "phi is 8.2". It changes nothing. The web UI and
	// "replay RUN why NODE" show each node's last note.
	Note struct {
		Peer Address
		Text string // cut off after MaxNote characters
	}
)

// MaxBody is the largest size of a message in bytes.
const MaxBody = gossip.MaxBody

// MaxNote is the largest number of characters that a note keeps.
const MaxNote = 200

func (Tick) event()       {}
func (Members) event()    {}
func (Received) event()   {}
func (CallFailed) event() {}

func (Send) effect()    {}
func (Suspect) effect() {}
func (Declare) effect() {}
func (Clear) effect()   {}
func (Note) effect()    {}
