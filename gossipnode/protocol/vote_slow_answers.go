package protocol

import (
	"math"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// An answer can be slow for two reasons, which the node tracks separately. The peer may be far away, which says
// nothing about other peers, so each peer has its own answer time. Or the machines may be busy, which delays all
// answers. The field gossiper.lag estimates this delay.

// shortestRoundTrip is a peer's shortest recent round-trip time, and when it was measured.
type shortestRoundTrip struct{ took, at time.Duration }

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
		n.quickest[c.to] = shortestRoundTrip{took, n.clock}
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

// behind reports whether the node has a backlog, or is building one up because answers take longer than a round.
func (n *voter) behind() bool { return n.backlogged() || n.lag > n.timing.Gossip && n.congested() }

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

// expiresAt gives a call one round, but at least [Timing.Unanswered]. Its answer still counts after that.
func (n *voter) expiresAt(c call) time.Duration {
	if c.expired || c.knockFor > 0 {
		return math.MaxInt64
	}
	return c.at + max(n.timing.Gossip, n.timing.Unanswered())
}

// expireCalls counts the overdue calls as failed. A verdict waits for such calls, so they must not wait for the next
// heartbeat, or for their timeout.
func (n *voter) expireCalls() {
	var ids []uint64
	for id, c := range n.calls {
		if n.clock >= n.callPolicy.expiresAt(c) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	for _, id := range ids {
		c := n.calls[id]
		c.expired = true
		if n.calls[id] = c; !n.callPolicy.backlogged() {
			n.decide(n.asUnanswered(c, failed))
		}
	}
}

// congested reports whether too many of the node's calls are pending. A call to a distant peer counts only once its
// answer is due. A call to a peer that is not expected to answer counts only while other answers are slow too.
func (n *voter) congested() bool {
	if len(n.calls) < maxWaiting {
		return false
	}
	waiting := 0
	for _, c := range n.calls {
		if c.isSearch || c.knockFor > 0 || n.late(c) {
			continue // most searches are never answered, and must not hold up calls to members
		}
		due := n.clock-c.at+n.timing.Heartbeat/2 >= n.answerTime(c.to)
		if due && (!n.state.Doubtful(c.to) || n.lag > n.timing.Heartbeat) {
			waiting++
		}
	}
	return waiting >= maxWaiting
}
