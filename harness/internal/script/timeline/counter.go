package timeline

import (
	"slices"
	"sort"
	"time"
)

// Counter is a quantity that only grows.
type Counter int

// The counters.
const (
	Results    Counter = iota // blocks in results.txt
	MenuLength                // bytes that the monitor has printed
	numCounters
)

type counterHistory struct {
	increases []counterIncrease
	lastAsked time.Time
}

type counterIncrease struct {
	Observation
	to, epoch int
}

// Count records the value that a poll has found for a counter.
func (t *Timeline) Count(p Poll, c Counter, value int) {
	h := &t.counters[c]
	if len(h.increases) == 0 || value > t.Value(c) {
		o := Observation{Missed: h.lastAsked, Seen: p.Answered, Stalled: t.Stalled(p.Answered)}
		h.increases = append(h.increases, counterIncrease{o, value, t.epoch})
	}
	h.lastAsked = p.Asked
}

// Value returns the highest value that a poll has found for a counter.
func (t *Timeline) Value(c Counter) int {
	if all := t.counters[c].increases; len(all) > 0 {
		return all[len(all)-1].to
	}
	return 0
}

// Reached returns when a counter first had a value that is enough. All higher values must be enough too.
func (t *Timeline) Reached(c Counter, enough func(value int) bool) Observation {
	return t.reached(c, enough).Observation
}

func (t *Timeline) reached(c Counter, enough func(value int) bool) counterIncrease {
	all := t.counters[c].increases
	if i := sort.Search(len(all), func(i int) bool { return enough(all[i].to) }); i < len(all) {
		return all[i]
	}
	return counterIncrease{}
}

// CaseStart returns the step that started the test case of the nth block in results.txt, counted from 1. That is the
// first case started after the previous block was seen. It returns nil if there is no such step.
func (t *Timeline) CaseStart(n int) (start *Step) {
	after := 0
	if n > 1 {
		after = t.reached(Results, func(blocks int) bool { return blocks >= n-1 }).epoch
	}
	for s := range t.Backward() {
		if s.atEpoch <= after {
			break
		}
		if s.Case != 0 {
			start = s
		}
	}
	return start
}

// AtResult returns a copy of the timeline for queries, with only the actions before the nth block in results.txt. If
// no poll has found that block yet, the copy has all actions so far.
func (t *Timeline) AtResult(n int) *Timeline {
	if written := t.reached(Results, func(blocks int) bool { return blocks >= n }); written.Happened() {
		return t.atEpoch(written.epoch)
	}
	return t.atEpoch(t.epoch)
}

// atEpoch returns a copy of the timeline for queries, without the actions after an epoch.
func (t *Timeline) atEpoch(epoch int) *Timeline {
	past := *t
	past.steps = slices.DeleteFunc(slices.Clone(t.steps), func(s *Step) bool { return s.atEpoch > epoch })
	past.state, past.epoch = past.Last().after, epoch
	return &past
}
