package protocol

import (
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// Effect is an output of a node. The caller must carry out [Send], [Knock], [ReportHeartbeat], [ReportStates],
// [ReportVector], [FetchMembers] and [Rejoin], and end the node after [Gone] or [Broken]. [OpinionChanged],
// [SteppedOver], [PaceMismatch], [ClockMismatch], [Full] and [Decided] are for logs and measurements.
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
	Generation int32 // the node's own
}

// FetchMembers asks the provider for its list.
type FetchMembers struct{}

// Rejoin registers the node again at a provider that has forgotten it.
type Rejoin struct{}

// Reason says why an opinion changed.
type Reason string

const (
	Silent     Reason = "silent"      // not heard of for as long as the detector allows
	MissedSlot Reason = "missed slot" // sequence check (sequencecheck.go)
	Heard      Reason = "heard"       // heard of again
	Unanswered Reason = "unanswered"  // it has not answered pings (swim_pinger.go)
	Refuted    Reason = "refuted"     // it has answered the suspicion (swim_pinger.go)
	Departed   Reason = "left"        // it has said that it leaves (swim_pinger.go)
	Detected   Reason = "detector"    // a detector of package door says so (plugin_guest.go)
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
	Generation, Heartbeat int32 // the node's version from now on
}

// PaceMismatch says that the heartbeat interval of Peer differs from the node's own setting. It is
// emitted once for each peer.
type PaceMismatch struct {
	Peer     gossip.Address
	Observed time.Duration // between two heartbeats
}

// ClockMismatch says that the clock of Peer is more than a day ahead of the node's own. The node ignores the
// peer's heartbeats.
type ClockMismatch struct {
	Peer  gossip.Address
	Ahead time.Duration // at least
}

// Full says that the node has reached the limit of known nodes and learns of no more. It is emitted
// once.
type Full struct{ Known int }

// Decided says that the status of a member has changed. Only nodes with [Config.Agree], and those whose
// protocol [Spec.Decides], emit it.
type Decided struct{ agreement.Event }

// Broken says that a detector of package door has panicked, flooded or broken another rule. The node has stopped it.
type Broken struct{ Err error }

// Gone says that a node with [Config.Quiet] has finished its [Leave].
type Gone struct {
	Unheard bool // no peer has answered, and some may still run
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
