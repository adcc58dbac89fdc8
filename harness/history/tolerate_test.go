package history

import (
	"math"
	"testing"
	"time"
)

// TestTolerate has a pause without a verdict, and then a death with a verdict after 3 s.
func TestTolerate(t *testing.T) {
	const bound = 10 * time.Second
	for _, c := range []struct {
		pause                   time.Duration
		missed, verdict, atBest float64
	}{{2 * time.Second, 0, 3, 3}, {bound, 0, math.Inf(1), 10}, {bound + time.Second, 1, math.Inf(1), 11}} {
		var now time.Duration
		r := NewRecorder(func() time.Duration { return now }, false)
		r.Runs("a", true)
		r.Runs("a", false)
		now += c.pause
		r.Tolerate("a", bound)
		r.Runs("a", true)
		r.Runs("a", false)
		now += 3 * time.Second
		r.Declare(Monitor, "a", true)
		if h := r.History(); Missed(h) != c.missed || Verdict(h) != c.verdict || Verdict(h.AtBest()) != c.atBest {
			t.Errorf("%v missed, verdict %v, at best %v; want %+v", Missed(h), Verdict(h), Verdict(h.AtBest()), c)
		}
	}
}

// If such a run had no time at all, a mean over seeds would leave out exactly the slowest runs.
func TestToleratedPauseAloneGivesALowerBound(t *testing.T) {
	var now time.Duration
	r := NewRecorder(func() time.Duration { return now }, false)
	r.Runs("a", true)
	r.Runs("a", false)
	now += 4 * time.Second
	r.Tolerate("a", time.Minute)
	r.Runs("a", true)
	if h := r.History(); Missed(h) != 0 || !math.IsInf(Verdict(h), 1) || Verdict(h.AtBest()) != 4 {
		t.Errorf("%v missed, verdict %v, at best %v; want 0, +Inf and 4", Missed(h), Verdict(h), Verdict(h.AtBest()))
	}
}
