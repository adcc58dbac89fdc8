package agreement

import (
	"cmp"
	"slices"
)

// Most members are just running, and no rule concerns them. The State lists the others, so that a step in a calm
// cluster takes the same time at any size. Code that changes a member must call unsettle first.

// isSettled reports whether nothing can become of a member until an input changes it: it runs or is only a name, it
// answers, nobody accuses it, it has accused nobody of late, and it does not yield. The node itself is never settled.
func (s *State) isSettled(m *member) bool {
	return (m.status == Running && m.life == proven || m.status == Unknown && m.life == nameOnly && !m.missed) &&
		!m.silent() && !m.badLink && !m.accused() && !s.hasRecentSuspicion(m) && !s.yields(m) && m != s.self
}

// hasRecentSuspicion reports whether a member has written a row within [Config.Stall] that suspects anybody.
func (s *State) hasRecentSuspicion(m *member) bool {
	return !m.opinions.suspected.Empty() && s.now.Sub(m.rowAt) <= s.config.Stall
}

// unsettle adds a member to s.unsettled, if it is not there yet.
func (s *State) unsettle(m *member) {
	if m.unsettled {
		return
	}
	if m.votes() {
		s.settledVoters--
	}
	m.unsettled, s.unsettled, s.unsorted = true, append(s.unsettled, m), true
}

// trySettle marks a member of s.unsettled as settled if it is, and reports that. The caller must then remove it.
func (s *State) trySettle(m *member) bool {
	if m.unsettled = !s.isSettled(m); !m.unsettled && m.votes() {
		s.settledVoters++
	}
	return !m.unsettled
}

// settleLast removes the last member from s.unsettled if it is settled. Gossip changes all members, and few stay.
func (s *State) settleLast() {
	if last := len(s.unsettled) - 1; s.trySettle(s.unsettled[last]) {
		s.unsettled = s.unsettled[:last]
	}
}

// settle removes the settled members from s.unsettled, and sorts the others by address.
func (s *State) settle() {
	s.unsettled = slices.DeleteFunc(s.unsettled, s.trySettle)
	if s.unsorted {
		slices.SortFunc(s.unsettled, func(a, b *member) int { return cmp.Compare(a.rank, b.rank) })
		s.unsorted = false
	}
}
