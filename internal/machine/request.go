package machine

import (
	"time"

	"gossiprpc/internal/gossip"
)

// Request is a question or a report to another process. The comment of each type names the
// receiver, and the fields that are set in the [Answer].
type Request interface {
	// Sender returns the node in whose name the request is made. It is empty for a question, which
	// anybody may ask.
	Sender() gossip.Address
}

type (
	// Message is one of the four messages between nodes.
	Message struct {
		From    gossip.Address
		Message gossip.Message
	}

	// Misdirected is a Message that its sender has addressed to another name than the receiver's own.
	Misdirected struct {
		Message Message
		To      gossip.Address
	}
	// Knock opens a fresh connection to a node and closes it. The node's state machine does not see it.
	Knock struct{}

	// Register makes a node known to the monitor, or begins the node's next incarnation. The answer
	// has a Protocol only if a provider was called instead of the monitor.
	Register struct {
		Node gossip.Address
		// Origin is set in each registration but the first of a process.
		Origin
	}
	// Heartbeat tells the monitor that a node is up.
	Heartbeat struct {
		Node gossip.Address
		// Origin is set only if the heartbeat may overtake the node's registration, which has got no answer yet.
		Origin
	}
	// States tells the monitor all endpoint states that a node knows, and the number of messages
	// that the node has counted so far.
	States struct {
		Node     gossip.Address
		Map      gossip.StateMap
		Messages int32
	}
	// Suspects tells the monitor which nodes a node suspects.
	Suspects struct {
		Node       gossip.Address
		Vector     gossip.FaultVector
		Generation int32
	}
	// Traffic tells the monitor how many bytes a node has sent to peers.
	Traffic struct {
		Node  gossip.Address
		Bytes int64
	}
	// Settings tells the monitor a node's settings and progress. The answer has Rival.
	Settings struct {
		Node      gossip.Address
		Protocol  gossip.ProtocolNumber // 0: the provider has not let the node in yet
		Heartbeat time.Duration
		Gossip    time.Duration
		Fail      time.Duration
		Connected bool   // the node's rounds have begun
		Answered  bool   // a peer has answered the node, at least once
		Process   string // names the node's process; no other process has the same name
		// Rival is the last Answer.Rival.Process that the process has received. It proves that this
		// process was running after the rival had reported.
		Rival string
		Phi   float64 // threshold of the detector phi; 0: the node uses the timeout
	}
	// Report tells the monitor that a node is up. The same call has those of Suspects, States and
	// Traffic that are not nil. All are about the same node.
	Report struct {
		Node     gossip.Address
		Suspects *Suspects
		States   *States
		Traffic  *Traffic
	}
	// Mapping asks the monitor which nodes it knows. The answer has Addresses, in join order.
	Mapping struct{}

	// Join enters a node into the provider's list. The answer has Protocol, which is 0 if a monitor
	// was called instead of the provider.
	Join struct{ Node gossip.Address }
	// Members asks the provider for its list. The answer has Addresses, in join order.
	Members struct{}
	// Protocol asks the provider for the protocol without joining. The answer has Protocol.
	Protocol struct{}
)

func (r Message) Sender() gossip.Address     { return r.From }
func (r Misdirected) Sender() gossip.Address { return r.Message.From }
func (Knock) Sender() gossip.Address         { return "" }
func (r Register) Sender() gossip.Address    { return r.Node }
func (r Heartbeat) Sender() gossip.Address   { return r.Node }
func (r States) Sender() gossip.Address      { return r.Node }
func (r Suspects) Sender() gossip.Address    { return r.Node }
func (r Traffic) Sender() gossip.Address     { return r.Node }
func (r Settings) Sender() gossip.Address    { return r.Node }
func (r Report) Sender() gossip.Address      { return r.Node }
func (Mapping) Sender() gossip.Address       { return "" }
func (r Join) Sender() gossip.Address        { return r.Node }
func (Members) Sender() gossip.Address       { return "" }
func (Protocol) Sender() gossip.Address      { return "" }

// Parts returns the requests that have the same content as the report, in the order in which they
// would be sent.
func (r Report) Parts() []Request {
	parts := []Request{Heartbeat{Node: r.Node}}
	if r.Suspects != nil {
		parts = append(parts, *r.Suspects)
	}
	if r.States != nil {
		parts = append(parts, *r.States)
	}
	if r.Traffic != nil {
		parts = append(parts, *r.Traffic)
	}
	return parts
}

// Answer is the answer to a call. The comment of each [Request] says which fields are set.
type Answer struct {
	Addresses []gossip.Address
	Protocol  gossip.ProtocolNumber
	Rival     Rival
	// Gap answers a summary: the sender must also call the member after this one.
	Gap bool `json:",omitempty"`
	// By is the library member that has answered a message, if it says so.
	By gossip.Responder `json:",omitzero"`
}

// Rival is another process that has reported in a node's name. After a restart it is the
// node's former process.
type Rival struct {
	Process string // empty: there is none
	Runs    bool   // both processes run, so they conflict
}

// Origin describes the process that calls. From it, the monitor tells whether a verdict is about a predecessor.
type Origin struct {
	// Age is how long the process has run, in whole milliseconds. If it is 0, the caller tells nothing.
	Age time.Duration `json:",omitempty"`
	// Generation is 0 until the process gossips.
	Generation int32 `json:",omitempty"`
}
