package swim

import "gossiprpc/internal/gossip"

// Event is an input of a member: [Tick], [Receive], [Join], [Meet], [Remove], [Retry] or [Leave].
type Event interface{ event() }

// Tick says only that time has passed. It is due at [Member.Deadline].
type Tick struct{}

// Receive is an incoming message.
type Receive struct {
	From    gossip.Address
	Message Message
}

// Join adds members to the group, or greets members that have restarted.
type Join struct{ Members []gossip.Address }

// Meet gives the incarnations of members that have joined, from another member's list. That is no news to the group,
// so the member does not pass it on. Members whose incarnation it already knows are not affected.
type Meet struct{ Members []Update }

// Remove drops a member without a verdict.
type Remove struct{ Member gossip.Address }

// Retry pings a member that is considered dead, or a stranger, in case it can be reached again. The papers
// have no such pings.
type Retry struct{ Strangers []gossip.Address }

// Leave makes the member tell others that it leaves the group. It must be the last event.
type Leave struct{}

func (Tick) event()    {}
func (Receive) event() {}
func (Join) event()    {}
func (Meet) event()    {}
func (Remove) event()  {}
func (Retry) event()   {}
func (Leave) event()   {}

// Effect is an output of a member: [Send], [Changed] or [Forgotten].
type Effect interface{ effect() }

// Send sends a message. It may get lost.
type Send struct {
	To      gossip.Address
	Message Message
}

// Changed says that Peer has another status now.
type Changed struct {
	Peer gossip.Address
	Now  Status
}

// Forgotten says that Peer is no longer a member: see [Config.Forget].
type Forgotten struct{ Peer gossip.Address }

func (Send) effect()      {}
func (Changed) effect()   {}
func (Forgotten) effect() {}

// The messages are in internal/gossip, because internal/wire reads and writes them.
type (
	// Message is what members send to each other.
	Message = gossip.Probe
	// Update is news of a member.
	Update = gossip.Update
	// Status is a member's opinion of another one.
	Status = gossip.MemberStatus
)

// The types of messages, and the statuses of members.
const (
	Ping        = gossip.Ping
	PingRequest = gossip.PingRequest
	Ack         = gossip.PingAck
	Nack        = gossip.PingNack

	Alive   = gossip.Alive
	Suspect = gossip.Suspect
	Dead    = gossip.Dead
	Left    = gossip.Left
)
