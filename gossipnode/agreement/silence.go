package agreement

import (
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// The way in which calls fail decides how long a verdict waits:
//
//	the calls                          the member                     the wait
//	are refused                        has crashed                    Config.Fail
//	get no connection                  has no power, or is cut off    Config.Outage
//	fail otherwise, or go unanswered   may only stand still           Config.Stall
//
// The kernel of a running machine accepts connections also while the process stands still. So the node knocks if a
// call is late: it opens a fresh connection and closes it.

// Cause is what the transport has found out about a call in vain.
type Cause uint8

const (
	Unexplained Cause = iota // no answer has come, or the error says nothing about the member
	Refused                  // no process listens, or another member has answered
	Unreachable              // a knock has got no connection
)

// silence is a time in which the node calls a member in vain. Its zero value means that there is none.
type silence struct {
	since    time.Time // start of the first call in vain
	lastCall time.Time // start of the latest one
	agreedAt time.Time // since when half of the members accuse the member; zero: they do not
	accusing bool      // more than a single call was lost, so the node accuses the member
	cause    Cause
}

func (m *member) silent() bool { return !m.silence.since.IsZero() }

// silentFor returns for how long the node has called a member in vain.
func (s *State) silentFor(m *member) time.Duration {
	if !m.silent() {
		return 0
	}
	return s.now.Sub(m.silence.since)
}

// unanswered records that a member is silent. A single lost call is no reason to accuse it, unless
// another member does or it hangs. Otherwise all nodes would call each other all the time when messages are lost.
// A call from before the node stood still may have failed for that reason.
func (s *State) unanswered(in Unanswered) {
	m := s.members[in.Node]
	if m == nil || m.status == Gone || in.Called.Before(s.stallEndedAt) || in.Routine && s.excused(m) {
		return
	}
	if in.Called.Before(m.aliveAt) {
		m.badLink = m.badLink || in.Called.After(m.answeredAt)
		return
	}
	t := &m.silence
	t.accusing = t.accusing || m.silent() && in.Called.After(t.since) || m.accused() || m.hangs(in)
	if !m.silent() {
		t.since = in.Called
	}
	if in.Cause != Unexplained || t.cause == Refused && in.Called.After(t.lastCall) {
		t.cause = in.Cause
	}
	t.lastCall = latest(t.lastCall, in.Called)
	if self := s.members[s.config.Self]; m.hangs(in) && self != nil && self.rowAt.Equal(s.now) {
		self.opinions = s.own() // late calls are found at a heartbeat, and need not wait for the next row
	}
}

// excusedFor limits, in T_fail, how long a bad link excuses a member without news. Members of earlier versions do
// not watch it in the node's place.
const excusedFor = 150

// excused reports whether a bad link explains why a member does not answer. The node then relies on others to watch
// the member, so it must reach one that knows the member.
func (s *State) excused(m *member) bool {
	accused := m.accused() || !m.silence.agreedAt.IsZero() // a newcomer agrees without an accusation
	watches := func(by *member) bool {
		reached := by.address != s.config.Self && !by.silent() && !by.badLink
		return reached && by.counted() && by.opinions.vouches(m.address)
	}
	return m.badLink && !accused && s.now.Sub(m.aliveAt) < excusedFor*s.config.Fail &&
		slices.ContainsFunc(s.sorted, watches)
}

// Doubtful reports whether the node expects no answer from a member: it is silent, or behind a bad link.
func (s *State) Doubtful(a gossip.Address) bool {
	m := s.members[a]
	return m == nil || m.silent() || m.badLink || !m.active()
}

// Woke returns when the node last went on after it had stood still.
func (s *State) Woke() time.Time { return s.stallEndedAt }

// WantsKnock reports whether a knock can tell more about a call that is late. One accepted knock is enough for a
// silence. Further ones would fill the backlog of a stalled process, which then looks like a dead machine.
func (s *State) WantsKnock(late Unanswered) bool {
	m := s.members[late.Node]
	return s.config.Outage < s.config.Stall && m != nil && (m.active() || m.recovering()) && !m.accepts() &&
		!s.lost(m) && late.Called.After(m.aliveAt) && (!late.Routine || !s.excused(m))
}

// Witnesses returns the responsive members if a verdict needs a knock at one of them, and otherwise nil.
//
// A full conntrack table or a failed name server lets no new connection through, while open ones still carry
// accusations. Calls in vain then say nothing about a member.
func (s *State) Witnesses() (all []gossip.Address) {
	if !slices.ContainsFunc(s.sorted, func(m *member) bool {
		return m.active() && m.silent() && !s.witnessed(m) && s.seconded(m)
	}) {
		return nil
	}
	for _, m := range s.sorted {
		if m.address != s.config.Self && m.votes() && !m.silent() {
			all = append(all, m.address)
		}
	}
	return all
}

// witnessed reports whether the node has opened a connection since m fell silent, or needs no witness. One of two
// members has none.
func (s *State) witnessed(m *member) bool {
	if !s.config.Witness || !s.dialedAt.Before(m.silence.since) {
		return true
	}
	_, of := s.quorum()
	return of <= 2
}

// accepts reports whether the member's machine has accepted a knock since the member's last sign of life.
func (m *member) accepts() bool { return m.acceptedAt.After(m.aliveAt) }

// hangs reports whether a call is late although the member's machine has since accepted a knock.
func (m *member) hangs(in Unanswered) bool {
	return in.Cause == Unexplained && m.acceptedAt.After(in.Called)
}

// wait returns how long a member may be silent.
func (s *State) wait(m *member) time.Duration {
	switch {
	case m.silence.cause == Refused:
		return s.config.Fail
	case m.silence.cause == Unreachable && !m.accepts():
		return s.config.Outage
	}
	return s.config.Stall
}

// waitEnds returns when the wait for a silent member ends. It counts from the first call in vain, or from the first
// accusation if the cause is known. The accuser may be wrong, so it shortens the wait only a little. The wait counts
// from T_fail before the agreement at the earliest, because the node's earlier calls may have failed by its own fault.
func (s *State) waitEnds(m *member) time.Time {
	since, wait := m.silence.since, s.wait(m)
	if first := m.firstAccusedAt; first.After(m.aliveAt) && first.Before(since) {
		if wait < s.config.Stall {
			since = latest(first, since.Add(-s.config.Fail/2))
		} else if m.accepts() {
			since = latest(first, since.Add(-s.config.Fail/4))
		}
	}
	return latest(since, m.silence.agreedAt.Add(-s.config.Fail)).Add(wait)
}

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
