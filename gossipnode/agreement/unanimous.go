package agreement

import (
	"slices"
	"time"
)

// DoubtedAt returns when some member may last have needed votes. Unlike [State.SoundSince], it counts each row that
// suspects a member, even one that the node has never heard from or has declared failed. It ignores forgotten members,
// such as those that were silent only because they had left.
func (s *State) DoubtedAt() time.Time { return s.doubtedAt }

// Unanimous reports whether the rows of the matrix agreed with the node's verdicts at its last heartbeat.
func (s *State) Unanimous() bool { return s.unanimous }

// rowsAgree reports whether no row vouches for a failed member, and no recent row suspects an active one. It is false
// if the node is isolated or has a bad link, because it then depends on relayed heartbeats.
func (s *State) rowsAgree() bool {
	var failed []*member
	among := s.unsettled // a settled member can only disagree by vouching for a failed one
	for _, m := range s.unsettled {
		if m.status == Dead && !m.buried {
			failed, among = append(failed, m), s.sorted
		}
	}
	return !s.standing.isolated && !slices.ContainsFunc(among, func(by *member) bool {
		return by.counted() && (by.badLink || slices.ContainsFunc(failed, by.opinions.vouches) || s.suspectsActive(by))
	})
}

// suspectsActive reports whether a member has a recent row that suspects an active member.
func (s *State) suspectsActive(by *member) bool {
	if !s.hasRecentSuspicion(by) {
		return false
	}
	for i := range by.opinions.suspected.Below(len(by.opinions.columns)) {
		if m := s.members[by.opinions.columns[i]]; m != nil && m.active() {
			return true
		}
	}
	return false
}
