package protocol

import "gossiprpc/internal/gossip"

// Event is an input of a node: one of [Tick], [Connect], [Receive], [Delivered], [Failed],
// [Members], [Forget] and [Leave].
type Event interface{ event() }

// Tick says only that time has passed. It is due at [Node.Deadline].
type Tick struct{}

// Connect starts the node's rounds and sends a SYN to its seed.
type Connect struct{}

// Receive is an incoming message.
type Receive struct {
	From    gossip.Address
	Message gossip.Message
}

// Delivered reports the success of the [Send] with this ID.
type Delivered struct {
	ID uint64
	// Gap and By are what another [Strategy] at the peer has put into its answer. The port ignores them.
	Gap bool
	By  gossip.Responder
}

// Failed reports the failure of the [Send] with this ID. The port reads none of the causes: it takes a quick failure for a
// refusal.
type Failed struct {
	ID uint64
	// Dropped says that the call was not made, because too many others were under way. So it tells nothing
	// about the peer.
	Dropped bool
	// Unsupported says that the peer runs, but has answered that it does not know this kind of message.
	Unsupported bool
	// Refused says that no process listens at the peer's address, or that another node has answered there.
	Refused bool
	// Unreachable says that a call without a message (see [Core.Await]) got no connection in time.
	Unreachable bool
	// Exhausted says that the node's own machine had no file descriptor or port for the call.
	Exhausted bool
}

// Members is the provider's list in join order, the answer to [FetchMembers].
type Members struct {
	List []gossip.Address
	// Monitored is set if a monitor reads the node's reports. The port ignores it.
	Monitored bool
}

// Leave asks the node's [Strategy] to announce a graceful shutdown. The port ignores it.
type Leave struct{}

// Forget tells the node's [Strategy] that a member is gone for good. The port ignores it.
type Forget struct{ Node gossip.Address }

func (Forget) event()    {}
func (Leave) event()     {}
func (Tick) event()      {}
func (Connect) event()   {}
func (Receive) event()   {}
func (Delivered) event() {}
func (Failed) event()    {}
func (Members) event()   {}
