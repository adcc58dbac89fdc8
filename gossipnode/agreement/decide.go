package agreement

import (
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// The status of a member changes in these ways:
//
//	from            to         event      when
//	Unknown         Running    Joined     it gives a sign of life
//	Running         Suspicion  Suspected  it has been silent for T_fail/2: see suspect
//	Suspicion       Running    Cleared    it gives a sign of life
//	Running, Susp.  Running    Restarted  a new process gives a sign of life
//	Running, Susp.  Dead       Failed     half of the members agree, and the wait is over: see failed
//	Dead            Running    Returned   a new process runs, or the old one keeps answering: see recovery.go
//	any             Gone       Left       it says that it leaves
//	Gone            Running    Returned   a new process runs

// conclude updates the status of all members. It handles the responsive ones first, because a member that has just
// returned counts in the verdicts about the silent ones.
//
// If only is set, the step has brought evidence about no other member, so it skips the other silent ones. When many fail
// at once, counting the votes about all of them after each failed call would take all of the node's processor time.
func (s *State) conclude(only *member) {
	s.settle()
	s.noteOverdue()
	var silent []*member
	for _, m := range s.unsettled {
		switch {
		case m.life == nameOnly || m.buried:
		case m.silent():
			if only == nil || m == only {
				silent = append(silent, m)
			}
		case m.status != Running || m.life == restarted:
			s.decide(m, false)
		}
		if m.active() && (m.silent() || m.accused()) && !s.lost(m) || m.recovering() {
			s.troubledAt = s.now
			s.doubt(m, s.now)
		}
		if s.standing.isolated && m == s.self {
			s.doubt(m, s.now)
		}
	}
	open := slices.ContainsFunc(silent, func(m *member) bool { return !m.ended() }) && s.mayAgree()
	for _, m := range silent {
		s.decide(m, open)
	}
	s.updateStanding()
}

// decide updates the status of a member. The member can be declared failed only if open is true, which means that
// enough members are able to vote.
func (s *State) decide(m *member, open bool) {
	switch {
	case m.status == Gone && m.life != restarted, m.status == Dead && !s.recovered(m):
	case !m.ended() && m.silent() && s.failed(m, open):
		s.change(m, Dead, Event{Kind: Failed, Others: s.accusers(m, m.silence.since)})
		s.noteFailure(m)
	case m.ended():
		s.change(m, Running, Event{Kind: Returned, False: m.status == Dead && m.failure.generation == m.generation})
	case m.status == Unknown:
		s.change(m, Running, Event{Kind: Joined})
	case m.life == restarted && !m.silent():
		s.change(m, Running, Event{Kind: Restarted})
	case m.status == Running && s.suspect(m):
		s.change(m, Suspicion, Event{Kind: Suspected})
	case m.status == Suspicion && !m.silent():
		s.change(m, Running, Event{Kind: Cleared})
	}
}

// suspect reports whether a member has been silent for long enough to be suspected: normally T_fail/2, and up to 2*T_fail
// while answers are slow and no verdict is near. With [Config.Second] it is 2*T_fail if no other member accuses it,
// because a bad link is then more likely than a failure.
func (s *State) suspect(m *member) bool {
	silent := s.silentFor(m)
	if m.silence.untried() && !s.seconded(m) {
		return false
	}
	overdue := silent >= s.slowness || m.silence.cause == Refused || !m.silence.agreedAt.IsZero()
	return silent >= 2*s.config.Fail ||
		silent >= s.config.Fail/2 && overdue && (!s.config.Second || s.CutOff() || s.seconded(m))
}

// seconded reports whether another member also accuses the silent member m. It is also true if the node's own vote is
// enough for a verdict.
func (s *State) seconded(m *member) bool {
	return !m.silence.agreedAt.IsZero() || len(s.accusers(m, m.silence.since)) > 1
}

// failed reports whether a silent member is to be declared failed. Four conditions must hold:
//
//   - At least half of the members accuse it, and the wait is over.
//   - A call that began after this agreement has failed too. A partition may have healed just as the votes arrived.
//   - If the wait was longer than T_fail, the votes are recent. The node itself may have been cut off during the
//     wait.
//   - If the node has stalled meanwhile, the votes are from after that.
func (s *State) failed(m *member, open bool) bool {
	t := &m.silence
	if !open || !s.witnessed(m) || !s.agreed(m, t.since) || !s.reachesQuorum(t.since) {
		t.agreedAt = time.Time{}
		return false
	}
	if t.agreedAt.IsZero() {
		t.agreedAt = s.now
	}
	end := s.waitEnds(m)
	return !s.now.Before(end) && !t.lastCall.Before(t.agreedAt) &&
		(s.wait(m) == s.config.Fail || s.agreed(m, end.Add(-s.config.Fail/2))) &&
		(!s.stallEndedAt.After(t.since) || s.agreed(m, s.stallEndedAt) && s.reachesQuorum(s.stallEndedAt))
}

// accusers returns the node itself and the members that have accused m after since, sorted.
func (s *State) accusers(m *member, since time.Time) []gossip.Address {
	var all []gossip.Address
	for _, by := range s.sorted {
		if s.accuses(by, m, since) {
			all = append(all, by.address)
		}
	}
	return all
}

// accuses reports whether the member by votes that the silent member m has failed. The node itself always does.
//
// Another member's vote needs a row newer than since, because an older one may date from before the node was cut off.
// For the same reason, the row of a member that the node itself accuses does not count. A row with no opinion of m
// counts as a vote, but only once its owner has run for T_fail, and so has had time to hear of m.
func (s *State) accuses(by, m *member, since time.Time) bool {
	if by == s.self {
		return true
	}
	return by != m && by.counted() && by.rowAt.After(since) &&
		(by.opinions.suspects(m) || !by.opinions.vouches(m) && s.now.Sub(by.startedAt) >= s.config.Fail)
}

// counted reports whether the member's row counts in votes: the member has a vote and a row, and the node does not
// accuse it.
func (m *member) counted() bool { return m.votes() && m.row != noRow && !m.silence.accusing }

// mayAgree reports whether enough members are able to vote for any verdict to be possible.
func (s *State) mayAgree() bool {
	return !s.stand().cutOff() && s.half(true, func(by *member) bool { return by == s.self || by.counted() })
}

// agreed reports whether at least half of the members have accused m after since.
func (s *State) agreed(m *member, since time.Time) bool {
	return s.half(s.expired(m), func(by *member) bool { return s.accuses(by, m, since) })
}

// half reports whether chosen is true for at least half of the members. It counts in two ways, and either is enough:
// among the active members, or among the active and the failed ones together.
//
// The second count lets recovering members vote, which are declared failed but answer again. Without them, a healthy
// majority might have too few votes. It then takes half of all members, also of the failed ones that are silent,
// because the verdicts about those may be wrong too.
//
// For example, a cluster of 10 has 4 active members and 6 failed ones, of which 3 are recovering. A verdict needs 2
// votes from the 4 active members, or 5 votes (half of 10) from the 4 active and the 3 recovering ones.
//
// For an overdue verdict, a member that [State.yields] counts only if it is chosen.
func (s *State) half(overdue bool, chosen func(*member) bool) bool {
	// Each count is the number of chosen members minus the number of the others.
	var active, failed int
	for _, m := range s.sorted {
		if !m.decides || m.status == Gone || m.status != Dead && !s.counts(m) {
			continue
		}
		count := &active
		if m.status == Dead {
			count = &failed
		}
		if chosen(m) {
			*count++
		} else if !overdue || !s.yields(m) {
			*count--
		}
	}
	return active >= 0 || active+failed >= 0
}

// Deadline returns when the next [Tick] is due. It returns false if nothing changes by itself.
func (s *State) Deadline() (time.Time, bool) { return s.due, !s.due.IsZero() }

// deadline computes the result of Deadline. It returns the zero time if there is none.
func (s *State) deadline() (due time.Time) {
	for _, m := range s.unsettled {
		if !m.silent() || m.silence.untried() || m.ended() {
			continue
		}
		since := m.silence.since
		for _, at := range []time.Time{since.Add(s.config.Fail / 2), since.Add(s.config.Fail), s.waitEnds(m)} {
			if at.After(s.now) && (due.IsZero() || at.Before(due)) {
				due = at
			}
		}
	}
	return due
}

// change sets a member's status. It emits e, unless the member is the node itself.
func (s *State) change(m *member, to Status, e Event) {
	m.status, m.statusSince = to, s.now
	s.revision++
	if to == Running {
		m.life = proven
	}
	if m.address != s.config.Self {
		e.Node, e.Generation = m.address, m.generation
		s.emit(e)
	}
}
