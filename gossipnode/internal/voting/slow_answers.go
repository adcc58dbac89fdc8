package voting

import (
	"math"
	"slices"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/internal/gossip"
)

// An answer can be slow for two reasons, which the node tracks separately. The peer may be far away, which says
// nothing about other peers, so each peer has its own answer time. Or the machines may be busy, which delays all
// answers. The gossiper's lag estimates this delay.

// slowestAnswer returns the longest time that a call takes without an overload. The guarantee allows round trips of
// T_fail/5, and a call on a new connection with TLS needs three or a little more.
func (n *Voter) slowestAnswer() time.Duration { return n.timing.Fail * 3 / 4 }

// lag returns the estimate. The small side of a quorum must notice a partition in time, also on a network that has become
// slower. So with a quorum, unless the peers are busy, the lag adds at most [catalog.AnswerWait] to an answerWindow.
func (n *Voter) lag() time.Duration {
	lag, _ := n.gossiper.Lag()
	if n.quiet != nil && n.quiet.hasQuorum && !n.peersAreBusy() {
		return min(lag, catalog.AnswerWait(n.timing)/4)
	}
	return lag
}

// roundTrip is how long a peer took to answer a call, and when the answer came.
type roundTrip struct{ took, at time.Duration }

// roundTrips has a peer's shortest recent round trip, and its latest.
type roundTrips struct{ quickest, latest roundTrip }

// quickestLasts is how long a peer's shortest round-trip time stays valid, as a multiple of T_fail. It expires
// because the peer may move to a more distant machine.
const quickestLasts = 30

// noteAnswerTime records how long a peer took to answer a call.
func (n *Voter) noteAnswerTime(c call) {
	if n.Peer(c.To) == nil && !slices.Contains(n.list, c.To) {
		return // an entry for an unknown address would never be removed
	}
	trips, known := n.roundTrips[c.To]
	took := n.clock - c.At
	slower := known && took > n.answerTime(c.To)+n.timing.Heartbeat
	if !c.unreached && !c.isSearch && (took > n.slowestAnswer() || slower && n.peersAreBusy()) {
		n.overloadedUntil = n.clock + n.stall
	}
	if !c.unreached {
		trips.latest = roundTrip{took, n.clock}
	}
	if !known || took <= trips.quickest.took || n.clock-trips.quickest.at > quickestLasts*n.timing.Fail {
		trips.quickest = roundTrip{took, n.clock}
	}
	n.roundTrips[c.To] = trips
}

// noteBacklog checks, for an answered call, whether the node is behind with its own event queue. An answer that is
// read more than T_fail after the call must have waited in that queue, where newer signs of life may still be
// waiting.
//
// The backlog ends with the next timely answer, or after T_fail without a late one. Calls from before a stall of the
// node are no sign of a backlog.
func (n *Voter) noteBacklog(c call) {
	n.backlogUntil = 0
	if n.clock-c.At > n.timing.Fail && !n.instant(c.At).Before(n.state.Woke()) {
		n.backlogUntil = n.clock + n.timing.Fail
	}
}

// backlogged reports whether the node is so far behind with its events that failed calls must not count. A quiet node
// never is: its calls have a long timeout, so an answer after T_fail may come from a stalled peer.
func (n *Voter) backlogged() bool { return n.quiet == nil && n.clock < n.backlogUntil }

// lateAfter returns the least time for which a call may be pending before it is late. For a quiet node the time grows when
// all answers are slow, because a late answer then says little about its peer.
func (n *Voter) lateAfter(peer gossip.Address) time.Duration {
	if n.quiet == nil {
		return catalog.AnswerWait(n.timing)
	}
	return max(catalog.AnswerWait(n.timing), n.answerWindow(peer))
}

// overloaded reports whether silent members are likely to be only busy. The node then makes only a few calls at a time.
func (n *Voter) overloaded() bool { return n.peersAreBusy() || n.starved }

// peersAreBusy reports whether an answer has taken longer than slowestAnswer. They count as busy until no answer
// has been a heartbeat slower than usual for Stall, because each burst of calls would prolong it.
func (n *Voter) peersAreBusy() bool { return n.clock < n.overloadedUntil }

// noteStarvation decides at a heartbeat whether the node lacks CPU, because one of its own heartbeats was late within Stall.
// A late heartbeat shows an overload sooner than a slow answer does, and a slow network cannot cause one. The node does not
// count as starved while two members accept no connections, because it must notice a partition in time.
func (n *Voter) noteStarvation() {
	if n.BeatDelay() > n.timing.Heartbeat/10 {
		n.lateBeatUntil = n.clock + n.stall
	}
	n.starved = n.clock < n.lateBeatUntil && n.state.CountUnconnected() < 2
}

// behind reports whether the node has a backlog, or is building one up because answers take longer than a round.
func (n *Voter) behind() bool { return n.backlogged() || n.lag() > n.timing.Gossip && n.congested() }

// answerTime returns how long a call to a peer takes when nobody is busy, or 0 if the peer has never answered. It
// allows two round trips, because the call may need a new connection.
func (n *Voter) answerTime(peer gossip.Address) time.Duration {
	return min(2*n.roundTrips[peer].quickest.took, catalog.AnswerWait(n.timing))
}

// answerWindow returns the time within which a running peer normally answers a call. The peer's latest answer counts for
// Stall, because quick answers of others lower the lag, also if the way to this one has become longer.
func (n *Voter) answerWindow(peer gossip.Address) time.Duration {
	window := max(n.timing.Fail/12, n.answerTime(peer)+4*n.lag())
	if latest := n.roundTrips[peer].latest; n.clock-latest.at < n.stall {
		return max(window, min(2*latest.took, catalog.AnswerWait(n.timing)))
	}
	return window
}

// knockTimeout returns the timeout of a TCP probe for a late call. It is longer for a peer that has never answered, which
// may be far away. If that peer has probably failed, the first probe is short all the same, and the next ones correct it.
func (n *Voter) knockTimeout(late call) time.Duration {
	if _, known := n.roundTrips[late.To]; known || late.expectsSilence && !n.state.GivenUp(late.To) {
		return n.answerWindow(late.To)
	}
	return max(n.answerWindow(late.To), n.timing.Fail/4)
}

// expiresAt gives a call one round, but at least [catalog.AnswerWait]. Its answer still counts after that.
// No call of a quiet node expires: it looks for late calls at its heartbeats.
func (n *Voter) expiresAt(c call) time.Duration {
	if n.quiet != nil || c.expired || c.knockFor > 0 {
		return math.MaxInt64
	}
	return c.At + max(n.timing.Gossip, catalog.AnswerWait(n.timing))
}

// expireCalls counts the overdue calls as failed. A verdict waits for such calls, so they must not wait for the next
// heartbeat, or for their timeout.
func (n *Voter) expireCalls() {
	for _, c := range n.sortedCalls(func(c call) bool { return n.clock >= n.expiresAt(c) }) {
		c.expired = true
		if n.track(c.id, c.purpose); !n.backlogged() {
			n.decide(n.asUnanswered(c, failed))
		}
	}
}

// congested reports whether too many of the node's calls are pending. A call to a distant peer counts only once its
// answer is due. A call to a peer that is not expected to answer counts only while other answers are slow too.
func (n *Voter) congested() bool {
	waiting := 0
	for _, c := range n.calls {
		if c.isSearch || c.knockFor > 0 || n.late(c) {
			continue // most searches are never answered, and must not hold up calls to members
		}
		due := n.clock-c.At+n.timing.Heartbeat/2 >= n.answerTime(c.To)
		silent := n.state.Doubtful(c.To) || !n.overloaded() && (c.expectsSilence || n.state.Missing(c.To))
		if due && (!silent || n.overloaded() && n.lag() > n.timing.Heartbeat) {
			waiting++
		}
	}
	return waiting >= maxWaiting
}

// delay returns what a quiet node takes from an answer for its estimate of the lag: see [protocol.Gossiper.CorrectLag].
// It counts only the time by which the answer exceeded the peer's usual answer time. It also updates n.slowness.
func (n *Quiet) delay(c call, lag time.Duration) (_, took time.Duration) {
	// Searches do not count. An alias has no usual answer time, because it leads to near and far members.
	if c.isSearch {
		return lag, lag
	}
	n.lastAnswered = max(n.lastAnswered, c.At)
	// Ignore the delay if later calls were answered first, because then only this peer was slow. Also ignore it if
	// the node itself was stalled.
	if n.lastAnswered > c.At+n.timing.Heartbeat || n.instant(c.At).Before(n.state.Woke()) {
		return lag, lag
	}
	// A calm node makes so few calls that an old slow answer would count for many seconds. So start afresh.
	if n.calm() {
		lag, n.slowness = 0, 0
	}
	n.slowness = max(4*min(n.clock-c.At, n.timing.Fail/2), n.slowness*3/4)
	// The increase is capped. Otherwise, after one network stall, no call would count as late for many seconds.
	return lag, min(n.clock-c.At-n.answerTime(c.To), n.timing.Fail/2)
}

// CallTimeout returns the shortest timeout of a call to a peer. The protocol limits the pending calls itself, and a long
// timeout lets a stalled peer answer when it resumes. A dead machine would only make the kernel repeat its attempts to
// connect.
func (n *Quiet) CallTimeout(peer gossip.Address) time.Duration {
	if n.state.Unreachable(peer) {
		return n.timing.Fail
	}
	return n.longestCall()
}

func (n *Quiet) longestCall() time.Duration { return max(2*n.timing.Fail, n.stall) }
