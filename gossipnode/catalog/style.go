package catalog

import (
	"gossiprpc/gossipnode/door"
	"gossiprpc/gossipnode/protocol"
)

// Style is the method by which the nodes of a protocol detect failures.
type Style uint8

// The styles of the protocols.
const (
	// Gossip means rounds of gossip, with a timeout for each peer.
	Gossip Style = iota
	// SequenceCheck means gossip in which a node also knows which peer must call it in each round.
	SequenceCheck
	// SWIM means direct and indirect pings instead of gossip rounds.
	SWIM
	// Library means the rules of the Go library, gossipnode/member, in a cluster without a monitor.
	Library
	// Guest means a plug-in detector, written against package door.
	Guest
)

// other is the value of [protocol.Spec.Other].
type other struct {
	style Style
	// kind is a plug-in detector, and values holds its parameters.
	kind   *door.Kind
	values map[string]any
}

func otherOf(s protocol.Spec) other {
	o, _ := s.Other.(other)
	return o
}

// StyleOf returns a protocol's style.
func StyleOf(s protocol.Spec) Style {
	if s.Slots {
		return SequenceCheck
	}
	return otherOf(s).style
}

// The reasons for a change of opinion that package protocol lacks.
const (
	// Unanswered means that the peer has not answered SWIM's pings.
	Unanswered protocol.Reason = "unanswered"
	// Refuted means that the peer has refuted a suspicion under SWIM.
	Refuted protocol.Reason = "refuted"
	// Departed means that the peer has announced under SWIM that it leaves.
	Departed protocol.Reason = "left"
	// Detected means that a plug-in detector (package door) suspects the peer or has declared it failed.
	Detected protocol.Reason = "detector"
)

// Leaves reports whether the protocol's nodes can announce a graceful shutdown even if they do not vote.
func Leaves(s protocol.Spec) bool { return StyleOf(s) == SWIM || StyleOf(s) == Library }

// Reason returns the usual reason for a suspicion under this protocol.
func Reason(s protocol.Spec) protocol.Reason {
	switch StyleOf(s) {
	case Guest:
		return Detected
	case SWIM:
		return Unanswered
	default:
		return protocol.Silent
	}
}

// Opaque reports whether the protocol is a plug-in detector, whose message bodies the node cannot read. The node then
// knows the generation and heartbeat only of the peers that call it.
func Opaque(s protocol.Spec) bool { return StyleOf(s) == Guest }
