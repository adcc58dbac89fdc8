package agreement

import (
	"time"

	"gossiprpc/internal/gossip"
)

// The status of a member changes in these ways:
//
//	from             to         event      when
//	Unknown          Running    Joined     it gives a sign of life
//	Unknown          Suspicion  Suspected  peers that are cut off still count it: see inherit
//	Running          Suspicion  Suspected  it has been silent for T_fail/2: see suspect
//	Suspicion        Running    Cleared    it gives a sign of life
//	Running, Susp.   Running    Restarted  a new process gives a sign of life
//	Running, Susp.   Dead       Failed     half of the members agree, and the wait is over: see failed
//	Dead             Running    Returned   a new process runs, or the old one is sound again: see recovery.go
//	any              Gone       Left       it says that it leaves
//	Gone             Running    Returned   a new process runs

// conclude decides about all members at the current instant. Responsive members come first, because one that has
// just returned counts in the verdicts about the others.
func (s *State) conclude() {
	var silent []*member
	for _, m := range s.sorted {
		switch {
		case m.life == nameOnly || m.buried:
		case m.silent():
			silent = append(silent, m)
		case m.status != Running || m.life == restarted:
			s.decide(m, false)
		}
		if m.active() && (m.silent() || m.accused()) && !s.lost(m) || m.recovering() {
			s.troubledAt = s.now
		}
	}
	open := len(silent) > 0 && s.mayAgree()
	for _, m := range silent {
		s.decide(m, open)
	}
	s.updateQuorum()
}

// decide updates the status of a member. open says that it may be declared failed: see mayAgree.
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

// suspect reports whether a member is to be suspected. With [Config.Second] a silence that no other member shares
// counts only after twice T_fail, because a bad link is more likely than a failure.
func (s *State) suspect(m *member) bool {
	silent := s.silentFor(m)
	return silent >= s.config.Fail/2 && (!s.config.Second || s.cutOff || silent >= 2*s.config.Fail || s.seconded(m))
}

// seconded reports whether another member accuses a silent one too, or the node needs no other for a verdict.
func (s *State) seconded(m *member) bool {
	return !m.silence.agreedAt.IsZero() || len(s.accusers(m, m.silence.since)) > 1
}

// failed reports whether a silent member has failed. Half of the members must accuse it, and the node must have
// called it in vain since then: the members may have been cut off from each other, and have only just met again.
// A wait longer than T_fail ends with new votes, because the node may have been cut off meanwhile.
func (s *State) failed(m *member, open bool) bool {
	t := &m.silence
	if !open || !s.witnessed(m) || !s.agreed(m, t.since) {
		t.agreedAt = time.Time{}
		return false
	}
	if t.agreedAt.IsZero() {
		t.agreedAt = s.now
	}
	end := s.waitEnds(m)
	return !s.now.Before(end) && !t.lastCall.Before(t.agreedAt) &&
		(s.wait(m) == s.config.Fail || s.agreed(m, end.Add(-s.config.Fail/2)))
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

// accuses reports whether by is the node itself, or does not consider the silent member m alive and has said so after
// since. An older row may be from before the node was cut off, and so may the row of a member that the node suspects
// too. A member that does not know m agrees, but only T_fail after it has started: until then it may not have heard
// of m yet.
func (s *State) accuses(by, m *member, since time.Time) bool {
	if by.address == s.config.Self {
		return true
	}
	return by != m && by.counted() && by.rowAt.After(since) &&
		(by.opinions.suspects(m.address) || !by.opinions.vouches(m.address) && s.now.Sub(by.startedAt) >= s.config.Fail)
}

// counted reports whether the opinions of a member can count.
func (m *member) counted() bool { return m.votes() && m.row != noRow && !m.silence.accusing }

// mayAgree reports whether the opinions of enough members can count for a verdict. It spares a node that is cut
// off from a large cluster the work of agreed for each silent member.
func (s *State) mayAgree() bool {
	return s.half(func(by *member) bool { return by.address == s.config.Self || by.counted() })
}

// agreed reports whether at least half of the members have accused m after since.
func (s *State) agreed(m *member, since time.Time) bool {
	return s.half(func(by *member) bool { return s.accuses(by, m, since) })
}

// half reports whether at least half of the active members are chosen, or half of the active and the failed ones.
//
// The second count has the votes of recovering members, without which a healthy majority might be too few. A
// recovering member shows that a verdict was wrong, so the other failed members may run too.
func (s *State) half(chosen func(*member) bool) bool {
	var active, failed int // each is the number of chosen members minus that of the others
	for _, m := range s.sorted {
		if !m.decides || m.life == nameOnly || m.status == Gone {
			continue
		}
		count := &active
		if m.status == Dead {
			count = &failed
		}
		if chosen(m) {
			*count++
		} else {
			*count--
		}
	}
	return active >= 0 || active+failed >= 0
}

// quorum returns how many members vote, and how many of them the node has not called in vain for
// T_fail.
func (s *State) quorum() (hears, of int) {
	for _, m := range s.sorted {
		if m.votes() {
			of++
			if s.silentFor(m) < s.config.Fail {
				hears++
			}
		}
	}
	if s.uncalled {
		hears = 1
	}
	return hears, of
}

// updateQuorum reports when the node begins or ceases to be cut off.
func (s *State) updateQuorum() {
	hears, of := s.quorum()
	if cutOff := 2*hears < of || s.uncalled; cutOff != s.cutOff {
		s.cutOff = cutOff
		e := Event{Kind: Connected, Hears: hears, Of: of}
		if s.cutOff {
			e.Kind, e.Others = CutOff, s.unreachable()
		}
		s.emit(e)
	}
}

// unreachable lists the members that the node has called in vain and that are not declared failed.
func (s *State) unreachable() []gossip.Address {
	var all []gossip.Address
	for _, v := range s.Verdicts().Members {
		if v.Unreachable {
			all = append(all, v.Node)
		}
	}
	return all
}

// Deadline returns when the next [Tick] is due. It returns false if nothing changes by itself.
func (s *State) Deadline() (time.Time, bool) { return s.due, !s.due.IsZero() }

// deadline computes the result of Deadline. It returns the zero time if there is none.
func (s *State) deadline() (due time.Time) {
	for _, m := range s.sorted {
		if !m.silent() || m.ended() {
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

// change gives a member a new status and reports it.
func (s *State) change(m *member, to Status, e Event) {
	m.status, m.statusSince, s.cachedColumns = to, s.now, nil
	if to == Running {
		m.life = proven
	}
	if m.address != s.config.Self {
		e.Node, e.Generation = m.address, m.generation
		s.emit(e)
	}
}
