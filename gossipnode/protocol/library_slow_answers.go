package protocol

import (
	"math"
	"time"

	"gossiprpc/internal/gossip"
)

// backlogged always returns false for a quiet node. Its calls have a long timeout, so an answer after T_fail may come
// from a stalled peer, and does not show a backlog.
func (*quiet) backlogged() bool { return false }

// expiresAt lets no call of a quiet node expire. It looks for late calls at its heartbeats.
func (*quiet) expiresAt(call) time.Duration { return math.MaxInt64 }

// Unreachable reports whether a node with [Config.Quiet] is about to declare a peer failed whose machine accepts no
// connections.
func (n *Node) Unreachable(peer gossip.Address) bool {
	q, ok := n.strategy.(*quiet)
	return ok && q.state.Unreachable(peer)
}

// lateAfter returns how long a call may be pending before it counts as unanswered. The time grows when all answers
// are slow, because a late answer then says little about its peer.
func (n *quiet) lateAfter(peer gossip.Address) time.Duration {
	return max(n.timing.Unanswered(), n.answerWindow(peer))
}

// nextLag updates the node's estimate of how much load delays all answers. It counts only the time by which this
// answer exceeded the peer's usual answer time.
func (n *quiet) nextLag(c call, lag time.Duration) time.Duration {
	// Searches do not count. An alias has no usual answer time, because it leads to near and far members.
	if c.isSearch {
		return lag
	}
	n.lastAnswered = max(n.lastAnswered, c.at)
	// Ignore the delay if later calls were answered first, because then only this peer was slow. Also ignore it if
	// the node itself was stalled.
	if n.lastAnswered > c.at+n.timing.Heartbeat || n.instant(c.at).Before(n.state.Woke()) {
		return lag
	}
	// A calm node makes so few calls that an old slow answer would count for many seconds. So start afresh.
	if n.calm() {
		lag = 0
	}
	// The increase is capped. Otherwise, after one network stall, no call would count as late for many seconds.
	return raiseLag(lag, min(n.clock-c.at-n.answerTime(c.to), n.timing.Fail/2))
}
