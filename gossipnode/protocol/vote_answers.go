package protocol

import (
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// An answer can take long for two reasons. The peer may be far away, which says nothing about other peers: so each
// peer has its own answer time. Or the machines may be busy, which delays all answers: that is gossiper.lag.

// quickest is a peer's quickest recent answer.
type quickest struct{ took, at time.Duration }

// quickestLasts is how long, in T_fail, a quick answer hides slower ones. A peer may move.
const quickestLasts = 30

// noteAnswerTime records how long a peer took to answer a call.
func (n *voter) noteAnswerTime(c call) {
	if n.find(c.to) == nil && !slices.Contains(n.list, c.to) {
		return // the record would never be forgotten
	}
	last, known := n.quickest[c.to]
	if took := n.clock - c.at; !known || took <= last.took || n.clock-last.at > quickestLasts*n.timing.Fail {
		n.quickest[c.to] = quickest{took, n.clock}
	}
}

// noteBacklog records whether the node is behind with its events. An answer that it reads after more than T_fail has
// waited in its queue, where newer signs of life may still wait. The node has caught up when it reads an answer in
// time, or no late one for T_fail. A pause of the node is no backlog.
func (n *voter) noteBacklog(c call) {
	n.backlogUntil = 0
	if n.clock-c.at > n.timing.Fail && !n.instant(c.at).Before(n.state.Woke()) {
		n.backlogUntil = n.clock + n.timing.Fail
	}
}

func (n *voter) backlogged() bool { return n.clock < n.backlogUntil }

// backlogged returns false, because a stalled peer of a quiet node may answer after T_fail.
func (*quiet) backlogged() bool { return false }

// answerTime returns how long a peer needs for a call if nobody is busy, or 0 if it has never answered. A call on a
// new connection takes two round trips.
func (n *voter) answerTime(peer gossip.Address) time.Duration {
	return min(2*n.quickest[peer].took, n.timing.Unanswered())
}

// answerWindow returns the time within which a running peer normally answers a call.
func (n *voter) answerWindow(peer gossip.Address) time.Duration {
	return max(n.timing.Fail/12, n.answerTime(peer)+4*n.lag)
}

// knockTimeout returns the timeout of a knock. A peer that has never answered may be far away.
func (n *voter) knockTimeout(peer gossip.Address) time.Duration {
	if _, known := n.quickest[peer]; !known {
		return max(n.answerWindow(peer), n.timing.Fail/4)
	}
	return n.answerWindow(peer)
}

// lateAfter returns the age from which a call counts as unanswered. If all answers are slow, a late one says little
// about its peer.
func (n *quiet) lateAfter(peer gossip.Address) time.Duration {
	return max(n.timing.Unanswered(), n.answerWindow(peer))
}

// nextLag counts only the time by which an answer has exceeded its peer's answer time.
func (n *quiet) nextLag(c call, lag time.Duration) time.Duration {
	if c.isSearch { // an alias has no answer time, because it leads to near and far members
		return lag
	}
	n.lastAnswered = max(n.lastAnswered, c.at)
	// If later calls were answered first, only this peer was slow. If the node stood still, no peer was.
	if n.lastAnswered > c.at+n.timing.Heartbeat || n.instant(c.at).Before(n.state.Woke()) {
		return lag
	}
	if n.calm() { // with so few calls, slow answers of long ago would count for many seconds
		lag = 0
	}
	// Without the limit, one stall of the network would keep calls from being late for many seconds.
	return raiseLag(lag, min(n.clock-c.at-n.answerTime(c.to), n.timing.Fail/2))
}

// congested reports whether the node waits for too many calls. A call to a far peer counts only when its answer is
// due. Calls from which the node expects no answer count only while other answers are slow too.
func (n *quiet) congested() bool {
	waiting := 0
	for _, c := range n.calls {
		if c.isSearch {
			continue // most buried names never answer, and must not hold up calls to members
		}
		due := n.clock-c.at+n.timing.Heartbeat/2 >= n.answerTime(c.to)
		if c.knockFor == 0 && due && !n.late(c) && (!n.state.Doubtful(c.to) || n.lag > n.timing.Heartbeat) {
			waiting++
		}
	}
	return waiting >= maxWaiting
}
