package agreement

import (
	"fmt"
	"slices"
	"time"
)

// CheckLists compares what the State keeps about its members with a scan of all of them.
func (s *State) CheckLists() error {
	var unsettled []*member
	var voters int
	var doubted time.Time
	for i, m := range s.sorted {
		doubted = latest(doubted, m.doubtedAt)
		switch {
		case m.rank != i:
			return fmt.Errorf("%s has the rank %d, want %d", m.address, m.rank, i)
		case m.unsettled:
			unsettled = append(unsettled, m)
		case !s.isSettled(m):
			return fmt.Errorf("%s is missing among the unsettled members", m.address)
		case m.votes():
			voters++
		}
	}
	if !slices.Equal(unsettled, s.unsettled) || voters != s.settledVoters || !doubted.Equal(s.doubtedAt) {
		return fmt.Errorf("%d unsettled members, %d settled voters, doubted at %v; want %d, %d and %v",
			len(s.unsettled), s.settledVoters, s.doubtedAt, len(unsettled), voters, doubted)
	}
	kept := *s.roster()
	s.lastRoster.revision = 0
	if r := s.roster(); !slices.Equal(r.columns, kept.columns) || !slices.Equal(r.active, kept.active) ||
		!slices.Equal(r.proven, kept.proven) {
		return fmt.Errorf("the roster is %v, want %v", kept, *r)
	}
	return nil
}
