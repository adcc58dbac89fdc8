package protocol

import (
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// An answer can be slow for two reasons, which the node tracks separately. The peer may be far away, which says
// nothing about other peers, so each peer has its own answer time. Or the machines may be busy, which delays all
// answers. The field gossiper.lag estimates this delay.

// quickest is a peer's shortest recent round-trip time, and when it was measured.
type quickest struct{ took, at time.Duration }

// quickestLasts is how long a peer's shortest round-trip time stays valid, as a multiple of T_fail. It expires
// because the peer may move to a more distant machine.
const quickestLasts = 30

// noteAnswerTime records how long a peer took to answer a call.
func (n *voter) noteAnswerTime(c call) {
	if n.find(c.to) == nil && !slices.Contains(n.list, c.to) {
		return // an entry for an unknown address would never be removed
	}
	last, known := n.quickest[c.to]
	if took := n.clock - c.at; !known || took <= last.took || n.clock-last.at > quickestLasts*n.timing.Fail {
		n.quickest[c.to] = quickest{took, n.clock}
	}
}

// noteBacklog checks, for an answered call, whether the node is behind with its own event queue. An answer that is
// read more than T_fail after the call must have waited in that queue, where newer signs of life may still be
// waiting.
//
// The backlog ends with the next timely answer, or after T_fail without a late one. Calls from before a stall of the
// node are no sign of a backlog.
func (n *voter) noteBacklog(c call) {
	n.backlogUntil = 0
	if n.clock-c.at > n.timing.Fail && !n.instant(c.at).Before(n.state.Woke()) {
		n.backlogUntil = n.clock + n.timing.Fail
	}
}

func (n *voter) backlogged() bool { return n.clock < n.backlogUntil }

// backlogged always returns false for a quiet node. Its calls have a long timeout, so an answer after T_fail may come
// from a stalled peer, and does not show a backlog.
func (*quiet) backlogged() bool { return false }

// answerTime returns how long a call to a peer takes when nobody is busy, or 0 if the peer has never answered. It
// allows two round trips, because the call may need a new connection.
func (n *voter) answerTime(peer gossip.Address) time.Duration {
	return min(2*n.quickest[peer].took, n.timing.Unanswered())
}

// answerWindow returns the time within which a running peer normally answers a call.
func (n *voter) answerWindow(peer gossip.Address) time.Duration {
	return max(n.timing.Fail/12, n.answerTime(peer)+4*n.lag)
}

// knockTimeout returns the timeout of a TCP probe. It is longer for a peer that has never answered, which may be far
// away.
func (n *voter) knockTimeout(peer gossip.Address) time.Duration {
	if _, known := n.quickest[peer]; !known {
		return max(n.answerWindow(peer), n.timing.Fail/4)
	}
	return n.answerWindow(peer)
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

// congested reports whether too many of the node's calls are pending. A call to a distant peer counts only once its
// answer is due. A call to a peer that is not expected to answer counts only while other answers are slow too.
func (n *quiet) congested() bool {
	waiting := 0
	for _, c := range n.calls {
		if c.isSearch {
			continue // most searches are never answered, and must not hold up calls to members
		}
		due := n.clock-c.at+n.timing.Heartbeat/2 >= n.answerTime(c.to)
		if c.knockFor == 0 && due && !n.late(c) && (!n.state.Doubtful(c.to) || n.lag > n.timing.Heartbeat) {
			waiting++
		}
	}
	return waiting >= maxWaiting
}
