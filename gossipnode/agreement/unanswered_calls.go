package agreement

import (
	"cmp"
	"math/bits"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// The wait before a verdict depends on how the calls to the member fail:
//
//	the calls                          the member                     the wait
//	are refused                        has crashed                    Config.Fail
//	get no connection                  has no power, or is cut off    Config.Outage
//	fail otherwise, or go unanswered   may only be stalled            Config.Stall
//
// If a call is late, the node tells the last two cases apart with a TCP probe, called a knock. It opens a new
// connection and closes it. The kernel of a running machine accepts the connection even while the process is stalled.

// Cause is what the transport knows about why a call failed.
type Cause uint8

const (
	// Unexplained means that no answer has come, or that the error says nothing about the member.
	Unexplained Cause = iota
	// Refused means that no process listens at the address, or that another member has answered there.
	Refused
	// Unreachable means that a TCP probe got no connection.
	Unreachable
	// Exhausted means that the node's own machine lacks file descriptors or ports. The node does not reach the member,
	// which counts towards being cut off, but it has no evidence against it.
	Exhausted
)

// unansweredPeriod is a period in which a member answers none of the node's calls. The zero value means that the member
// is not silent.
type unansweredPeriod struct {
	// since and lastCall are the start times of the first and the latest unanswered call.
	since    time.Time
	lastCall time.Time
	// triedAt is the start of the first call that the node's machine could make. It is usually the same as since.
	triedAt time.Time
	// exhaustedAt is when a call last failed or waited for lack of a descriptor. triedAt is set no earlier.
	exhaustedAt time.Time
	// presentAt is when the member last called the node, or a caller last listed it as alive.
	presentAt time.Time
	// mark is that of the member's last call. markedAt is when it first called with that one.
	mark     uint32
	markedAt time.Time
	// agreedAt is when half of the members came to accuse the member. It is zero while fewer do.
	agreedAt time.Time
	// accusing is set once the silence is more than a single lost call. The node then accuses the member in its own
	// row.
	accusing bool
	cause    Cause
}

// absentSince returns when the member fell silent, or was last present.
func (t *unansweredPeriod) absentSince() time.Time { return latest(t.since, t.presentAt) }

// skip takes a stall of the node out of the waits. The member may have come back meanwhile, so a verdict needs another
// failed call.
func (t *unansweredPeriod) skip(stall time.Duration) {
	t.presentAt, t.lastCall = t.absentSince().Add(stall), time.Time{}
	for _, at := range []*time.Time{&t.triedAt, &t.agreedAt} {
		if !at.IsZero() {
			*at = at.Add(stall)
		}
	}
}

// untried reports whether the member is silent only because the node's machine could not make its calls.
func (t *unansweredPeriod) untried() bool { return !t.since.IsZero() && t.triedAt.IsZero() }

func (m *member) silent() bool { return !m.silence.since.IsZero() }

// silentFor returns how long a member has left the node's calls unanswered, or 0 if it is not silent.
func (s *State) silentFor(m *member) time.Duration {
	if !m.silent() {
		return 0
	}
	return s.now.Sub(m.silence.since)
}

// unanswered records a failed call to a member. It ignores calls from before a stall of the node itself, which may be
// why they failed.
//
// The node normally accuses the member only after a second failed call. Otherwise, on a lossy network, all nodes
// would probe each other all the time. One call is enough if another member already accuses it, or if its process
// hangs.
func (s *State) unanswered(in Unanswered) {
	m := s.members[in.Node]
	if m == nil || m.status == Gone || in.Called.Before(s.stallEndedAt) || in.Routine && s.excused(m) {
		return
	}
	s.unsettle(m)
	if in.Called.Before(m.aliveAt) {
		m.badLink = m.badLink || in.Called.After(m.answeredAt)
		return
	}
	t := &m.silence
	if in.Cause == Exhausted {
		t.since, t.exhaustedAt = cmp.Or(t.since, in.Called), s.now
		return
	}
	t.accusing = t.accusing || !t.triedAt.IsZero() && in.Called.After(t.triedAt) || m.accused() || m.hangs(in)
	t.since, t.triedAt = cmp.Or(t.since, in.Called), cmp.Or(t.triedAt, latest(in.Called, t.exhaustedAt))
	if in.Cause != Unexplained || t.cause == Refused && in.Called.After(t.lastCall) {
		t.cause = in.Cause
	}
	t.lastCall = latest(t.lastCall, in.Called)
	if m.hangs(in) && s.self != nil && s.self.rowAt.Equal(s.now) {
		// Late calls are found just after a heartbeat has written the node's row. Rewrite the row, so that the
		// accusation need not wait for the next heartbeat.
		s.self.opinions = s.own()
	}
}

// excusedFor limits how long a bad link can excuse a member that gives no sign of life, as a multiple of T_fail. The
// limit is needed because nodes outside the library do not take over watching it.
const excusedFor = 150

// excused reports whether the node may ignore a member's silence because the link to it is known to be bad. The node
// then relies on others to watch the member. So it must reach at least one member that considers m alive.
func (s *State) excused(m *member) bool {
	// Agreement counts too, because a new member that does not know m votes against it without an accusation.
	accused := m.accused() || !m.silence.agreedAt.IsZero()
	watches := func(by *member) bool {
		reached := by.address != s.config.Self && !by.silent() && !by.badLink
		return reached && by.counted() && by.opinions.vouches(m)
	}
	return m.badLink && !accused && s.now.Sub(m.aliveAt) < excusedFor*s.config.Fail &&
		slices.ContainsFunc(s.sorted, watches)
}

// Doubtful reports whether the node expects no answer from a member, because the member is silent, behind a bad link,
// or not known to be running.
func (s *State) Doubtful(a gossip.Address) bool {
	m := s.members[a]
	return m == nil || m.silent() || m.badLink || !m.active()
}

// Missing reports whether a member is accused, by the node or another member, and has given no sign of life for T_fail.
// Lost messages cause many accusations too, but gossip then keeps bringing the member's heartbeats. In a large cluster
// these need longer, so the time is at least two heartbeats for each doubling of its size.
func (s *State) Missing(a gossip.Address) bool {
	m := s.members[a]
	spread := 2 * time.Duration(bits.Len(uint(len(s.sorted)))) * s.config.Heartbeat
	return m != nil && m.active() && (m.accused() || m.silence.accusing) &&
		s.now.Sub(m.aliveAt) >= max(s.config.Fail, spread)
}

// GivenUp reports whether the node suspects a in its own row, or could not even try to call it.
func (s *State) GivenUp(a gossip.Address) bool {
	m := s.members[a]
	return m != nil && (m.silence.accusing || m.silence.untried())
}

// NeedsCall reports whether a verdict about a missing member waits for a call of the node: one that lets the node accuse
// it, or one after the members have agreed.
func (s *State) NeedsCall(a gossip.Address) bool {
	m := s.members[a]
	return s.Missing(a) && (!m.silence.accusing || m.silence.agreedAt.After(m.silence.lastCall))
}

// Unreachable reports whether a verdict about a member is near, because TCP probes get no connection to it. It is false
// after the verdict, and after [Config.Stall], because the member may by then be back behind a slow link.
func (s *State) Unreachable(a gossip.Address) bool {
	m := s.members[a]
	return s.Unconnected(a) && m.active() && s.silentFor(m) < s.config.Stall
}

// Unconnected reports whether a member is silent, and the last TCP probe of it has got no connection.
func (s *State) Unconnected(a gossip.Address) bool {
	m := s.members[a]
	return m != nil && m.silence.cause == Unreachable && !m.accepts()
}

// CountUnconnected returns how many members that have neither failed nor left are [State.Unconnected].
func (s *State) CountUnconnected() (count int) {
	for _, m := range s.unsettled {
		if m.active() && s.Unconnected(m.address) {
			count++
		}
	}
	return count
}

// Woke returns when the node's own process last resumed after a stall.
func (s *State) Woke() time.Time { return s.stallEndedAt }

// WantsKnock reports whether the node should send a TCP probe to find out why a call is late. One accepted probe is
// enough for each silence. Further ones would fill the listen backlog of a stalled process, which would then look
// like a dead machine.
func (s *State) WantsKnock(late Unanswered) bool {
	m := s.members[late.Node]
	return (s.config.Outage < s.config.Stall || s.config.Witness) && m != nil && (m.active() || m.recovering()) && !m.accepts() &&
		!s.lost(m) && late.Called.After(m.aliveAt) && (!late.Routine || !s.excused(m))
}

// Witnesses returns the responsive members if a verdict is waiting for proof that the node can open new connections.
// The caller should send a TCP probe to one of them. Otherwise Witnesses returns nil.
//
// With a full conntrack table or a failed name server, new connections fail while open ones still carry gossip.
// Failed calls then say nothing about the member.
func (s *State) Witnesses() (all []gossip.Address) {
	if !slices.ContainsFunc(s.unsettled, func(m *member) bool {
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

// witnessed reports whether the node has opened a new connection to any member since m fell silent. A new connection
// shows that the node's own network works. No such proof is needed without [Config.Witness], or with only two
// members, where there is no third one to connect to.
func (s *State) witnessed(m *member) bool {
	if !s.config.Witness || !s.dialedAt.Before(m.silence.since) {
		return true
	}
	return s.stand().counted <= 2
}

// Accepts reports whether the machine of the member a has accepted a TCP probe since the member's last sign of life.
func (s *State) Accepts(a gossip.Address) bool { return s.members[a] != nil && s.members[a].accepts() }

// accepts reports whether the member's machine has accepted a TCP probe since the member's last sign of life.
func (m *member) accepts() bool { return m.acceptedAt.After(m.aliveAt) }

// hangs reports whether the member's process seems to hang: a call is late, although its machine has accepted a TCP
// probe since the call began.
func (m *member) hangs(in Unanswered) bool {
	return in.Cause == Unexplained && m.acceptedAt.After(in.Called)
}

// wait returns how long a member may be silent before a verdict. The wait depends on how its calls fail.
func (s *State) wait(m *member) time.Duration {
	switch {
	case m.silence.cause == Refused && !m.outdated:
		return s.config.Fail
	case m.silence.cause == Unreachable && !m.accepts():
		return s.config.Outage
	}
	return s.config.Stall
}

// takeoverDelay returns by how much a wait is extended so that the small side of a partition stops first. Its members
// learn of the partition from each other, so it needs one more step for each doubling of its size.
func (s *State) takeoverDelay(m *member) time.Duration {
	if m.silence.cause == Refused || s.standing.doubted < 2 {
		return 0
	}
	steps := time.Duration(bits.Len(uint(s.standing.doubted - 1)))
	return max(0, s.config.Takeover.One+steps*s.config.Takeover.Step-s.wait(m))
}

// waitEnds returns when the wait before a verdict about a silent member is over. The wait normally starts with the
// node's first unanswered call. There are two adjustments:
//
//   - If the node knows why its calls fail, an earlier accusation by another member moves the start back. It does so
//     by at most T_fail/2, because the accuser may be wrong.
//   - The wait starts at most T_fail before half of the members agreed. The node's earlier calls may have failed
//     because of its own network.
func (s *State) waitEnds(m *member) time.Time {
	since, wait := cmp.Or(m.silence.triedAt, s.now), s.wait(m)
	if first := m.firstAccusedAt; first.After(m.aliveAt) && first.Before(since) {
		if wait < s.config.Stall {
			since = latest(first, since.Add(-s.config.Fail/2))
		} else if m.accepts() {
			since = latest(first, since.Add(-s.config.Fail/4))
		}
	}
	begin := latest(since, m.silence.agreedAt.Add(-s.config.Fail))
	// An agreement that has taken long has already given the small side of a partition its time.
	spent := max(0, begin.Sub(since)-s.config.Fail)
	return begin.Add(wait + max(0, s.takeoverDelay(m)-spent))
}

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
