package agreement

import (
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// Burying a member takes it out of the suspect matrix, but keeps its record. Only a member that has failed, or has
// never given a sign of life, can be buried. All other rules still apply to it, and any gossip about it puts it back
// in the matrix.

// A buried member is forgotten for good when its status has not changed for buriedFor. If more than maxBuried members
// are buried, the oldest one is forgotten earlier.
const (
	buriedFor = 24 * time.Hour
	maxBuried = 2 * MaxMembers
)

// hasColumn reports whether the matrix has a column for the member.
func (m *member) hasColumn() bool { return m.status != Gone && !m.buried }

// InMatrix reports whether a is a member that has neither left nor been buried.
func (s *State) InMatrix(a gossip.Address) bool {
	return s.members[a] != nil && s.members[a].hasColumn()
}

// Full reports whether there is no room for another member.
func (s *State) Full() bool { return len(s.members)-len(s.buried) >= MaxMembers }

func (s *State) forget(in Forget) {
	m := s.members[in.Node]
	if m == nil || in.Node == s.config.Self {
		return
	}
	s.unsettle(m)
	if s.unbury(m); in.Bury && (m.status == Dead || m.status == Unknown) {
		m.buried, m.opinions, m.row, s.buried = true, opinions{}, noRow, append(s.buried, m)
	} else {
		s.drop(m)
	}
	s.revision++
}

// drop removes a member that is not buried.
func (s *State) drop(m *member) {
	delete(s.members, m.address)
	s.sorted = slices.Delete(s.sorted, m.rank, m.rank+1)
	s.renumber(m.rank)
	s.unsettled = slices.DeleteFunc(s.unsettled, func(other *member) bool { return other == m })
	s.doubtedAt = time.Time{}
	for _, other := range s.sorted {
		s.doubtedAt = latest(s.doubtedAt, other.doubtedAt)
	}
}

func (s *State) unbury(m *member) {
	if m.buried {
		m.buried = false
		s.revision++
		s.buried = slices.DeleteFunc(s.buried, func(other *member) bool { return other == m })
	}
}

func (s *State) forgetBuried() {
	for len(s.buried) > maxBuried || len(s.buried) > 0 && !s.standing.isolated && s.now.Sub(s.buried[0].statusSince) > buriedFor {
		s.forget(Forget{Node: s.buried[0].address})
	}
}

// Buried reports whether e is an outdated entry of a buried member, that is, a member taken out of the matrix. If so,
// it also returns the member's last known entry.
func (s *State) Buried(e gossip.DigestEntry) (last gossip.DigestEntry, outdated bool) {
	if len(s.buried) == 0 {
		return last, false
	}
	m := s.members[e.Address]
	if m == nil || !m.buried || e.NewerThan(m.generation, m.heartbeat) {
		return last, false
	}
	e.Generation, e.Heartbeat = m.generation, m.heartbeat
	return e, true
}
