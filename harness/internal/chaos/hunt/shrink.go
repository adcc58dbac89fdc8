package hunt

import (
	"slices"

	"gossiprpc/harness/internal/chaos"
)

// Shrink removes faults from a draft and simplifies the others, as long as the invariant in its outcome still fails.
// budget is the maximum number of runs. Shrink returns the smallest draft and its outcome.
func Shrink(d Draft, o chaos.Outcome, budget int) (Draft, chaos.Outcome) {
	s := &shrinker{best: d, outcome: o, left: budget}
	for size := max(1, len(d.Faults)/2); size >= 1; {
		if !s.without(size) {
			size /= 2
		}
	}
	s.simplify()
	for s.without(1) {
	}
	return s.best, s.outcome
}

type shrinker struct {
	best    Draft
	outcome chaos.Outcome
	left    int
}

// try runs a draft and keeps it if it fails in the same way.
func (s *shrinker) try(d Draft) bool {
	if s.left <= 0 {
		return false
	}
	s.left--
	o, err := chaos.Play(d.Plan())
	if err != nil || o.Failure == nil || o.Failure.Invariant != s.outcome.Failure.Invariant {
		return false
	}
	s.best, s.outcome = d, o
	return true
}

// without removes the first group of consecutive faults that is not needed. size is the
// length of the group.
func (s *shrinker) without(size int) bool {
	for i := 0; i+size <= len(s.best.Faults); i++ {
		d := s.best
		d.Faults = slices.Delete(slices.Clone(d.Faults), i, i+size)
		if s.try(d) {
			return true
		}
	}
	return false
}

// simplify makes all machines equal, shortens faults, and reduces the number of processes in them.
func (s *shrinker) simplify() {
	d := s.best
	d.Machines = nil
	s.try(d)
	d = s.best
	d.Far = nil
	s.try(d)
	for i := range slices.Backward(s.best.Last) {
		d := s.best
		d.Last = slices.Delete(slices.Clone(d.Last), i, i+1)
		s.try(d)
	}
	for i := range slices.Backward(s.best.Episodes) {
		d := s.best
		d.Episodes = slices.Delete(slices.Clone(d.Episodes), i, i+1)
		s.try(d)
	}
	for i := range s.best.Faults {
		for range 4 {
			d := s.best
			d.Faults = slices.Clone(d.Faults)
			d.Faults[i].For /= 2
			if d.Faults[i].For == 0 || !s.try(d) {
				break
			}
		}
		for len(s.best.Faults[i].Who) > 1 && s.best.Faults[i].Kind != Cut {
			smaller := false
			for k := range s.best.Faults[i].Who {
				d := s.best
				d.Faults = slices.Clone(d.Faults)
				d.Faults[i].Who = slices.Delete(slices.Clone(d.Faults[i].Who), k, k+1)
				if smaller = s.try(d); smaller {
					break
				}
			}
			if !smaller {
				break
			}
		}
	}
}
