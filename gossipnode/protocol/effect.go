package protocol

import (
	"time"

	"gossiprpc/internal/gossip"
)

// Effect is an output of a node. The caller must carry out [Send], [ReportHeartbeat], [ReportStates], [ReportVector],
// [FetchMembers] and [Rejoin]. [OpinionChanged], [SteppedOver], [PaceMismatch], [ClockMismatch] and [Full] are for logs
// and measurements. Another [Strategy] may add its own types.
type Effect any

// Send calls a peer. The caller must answer it with [Delivered] or [Failed].
type Send struct {
	ID      uint64
	To      gossip.Address
	Message gossip.Message
}

// ReportHeartbeat tells the monitor that the node is up.
type ReportHeartbeat struct{}

// ReportStates tells the monitor the states of all endpoints and the node's running message count.
type ReportStates struct {
	States gossip.StateMap
	Count  int32
}

// ReportVector tells the monitor which endpoints the node suspects.
type ReportVector struct {
	Vector     gossip.FaultVector
	Generation int32 // the node's own generation
}

// FetchMembers asks the provider for its list.
type FetchMembers struct{}

// Rejoin registers the node again at a provider that has forgotten it.
type Rejoin struct{}

// Reason says why an opinion changed.
type Reason string

const (
	// Silent means that the peer has given no sign of life for as long as the detector allows.
	Silent Reason = "silent"
	// MissedSlot means that the peer did not call in its round under the sequence check.
	MissedSlot Reason = "missed slot"
	// Heard means that the peer has given a new sign of life.
	Heard Reason = "heard"
)

// OpinionChanged says that the node has begun or ceased to suspect Peer.
type OpinionChanged struct {
	Peer      gossip.Address
	Suspected bool
	Reason    Reason
}

// SteppedOver says that the node has raised its generation or heartbeat, because peers remember a higher one from an
// earlier process with the same name.
type SteppedOver struct {
	Generation, Heartbeat int32 // the node's new values
}

// PaceMismatch says that the heartbeat interval of Peer differs from the node's own setting. It is
// emitted once for each process of a peer.
type PaceMismatch struct {
	Peer     gossip.Address
	Observed time.Duration // the peer's measured heartbeat interval
}

// ClockMismatch says that the clock of Peer is more than a day ahead of the node's own. The node ignores the
// peer's heartbeats.
type ClockMismatch struct {
	Peer  gossip.Address
	Ahead time.Duration // a lower bound
}

// Full says that the node has reached the limit of known nodes and learns of no more. It is emitted
// once.
type Full struct{ Known int }
