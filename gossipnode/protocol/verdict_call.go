package protocol

import (
	"time"

	"gossiprpc/internal/gossip"
)

// verdictCall is the part of a [call] that only nodes with their own verdicts use.
type verdictCall struct {
	// alwaysCounts is set if a failure counts against the peer even when the link to it is known to be bad.
	alwaysCounts bool
	// expired is set once the call has counted as failed, although it may still get its answer. See expireCalls.
	expired bool
	// isSearch is set if the call looks for members at a seed, or at a member that failed some time ago.
	isSearch bool
	// callsBack is set if the call only checks that a message's sender can be called. See library_callback.go.
	callsBack bool
	// asksForCall is set if the peer should call the node after its answer. See vote_uncalled.go.
	asksForCall bool
	// gap is the peer's answer to a summary. See [Node.Gap].
	gap bool
	// by is the process that has answered, and isHint is set if the answer does not matter. See library_identity.go.
	by     gossip.Responder
	isHint bool
	// confirms is set if the call is a summary that may end the node's probation. See library_ready.go.
	confirms bool
	// roll is the number of the roll call that this call belongs to, or 0. See library_dismissal.go.
	roll uint32
	// knockFor is nonzero if this call is a TCP probe. It is the start time of the late call that the probe checks.
	knockFor time.Duration
	// knockedAt is when the node last sent a TCP probe because this call was late.
	knockedAt time.Duration
}

// track records the purpose of a call that has just begun outside the rounds.
func (n *core) track(id uint64, to gossip.Address, purpose verdictCall) {
	n.calls[id] = call{to: to, at: n.clock, round: never, verdictCall: purpose}
}
