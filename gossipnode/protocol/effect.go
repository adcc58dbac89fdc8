package protocol

import (
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// Effect is an output of a node. The caller must carry out [Send], [Knock], [ReportHeartbeat], [ReportStates],
// [ReportVector], [FetchMembers] and [Rejoin], and end the node after [Gone] or [Broken]. [OpinionChanged],
// [SteppedOver], [PaceMismatch], [ClockMismatch], [Full], [Decided], [Noted] and [IdentityMissing] are for logs and
// measurements.
type Effect interface{ effect() }

// Send calls a peer. The caller must answer it with [Delivered] or [Failed].
type Send struct {
	ID      uint64
	To      gossip.Address
	Message gossip.Message
}

// Knock is a TCP probe: open a new connection to a peer, and close it. It tells a stalled process, whose kernel still
// accepts connections, from a dead machine. The caller must answer it with [Delivered] or [Failed]. A node probes only
// with [Config.Quiet], or if its [Config.Outage] is below its [Config.Stall].
type Knock struct {
	ID     uint64
	To     gossip.Address
	Within time.Duration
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
	// Unanswered means that the peer has not answered SWIM's pings.
	Unanswered Reason = "unanswered"
	// Refuted means that the peer has refuted a suspicion under SWIM.
	Refuted Reason = "refuted"
	// Departed means that the peer has announced under SWIM that it leaves.
	Departed Reason = "left"
	// Detected means that a plug-in detector (package door) suspects the peer or has declared it failed.
	Detected Reason = "detector"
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

// Decided says that the status of a member has changed. Only nodes with [Config.Agree], and those whose
// protocol [Spec.Decides], emit it.
type Decided struct{ agreement.Event }

// Broken says that a plug-in detector (package door) has panicked, sent too many messages or broken another rule. The
// node has stopped the detector.
type Broken struct{ Err error }

// Gone says that a node with [Config.Agree] has finished its [Leave].
type Gone struct {
	// Unheard is set if no peer has acknowledged the departure, although some may still be running.
	Unheard bool
}

func (Gone) effect()            {}
func (Broken) effect()          {}
func (Decided) effect()         {}
func (ClockMismatch) effect()   {}
func (Full) effect()            {}
func (Knock) effect()           {}
func (Send) effect()            {}
func (ReportHeartbeat) effect() {}
func (ReportStates) effect()    {}
func (ReportVector) effect()    {}
func (FetchMembers) effect()    {}
func (Rejoin) effect()          {}
func (OpinionChanged) effect()  {}
func (SteppedOver) effect()     {}
func (PaceMismatch) effect()    {}
