package history

import (
	"testing"
	"time"
)

func TestLeavingIsNeitherADeathNorAMistake(t *testing.T) {
	var now time.Duration
	r := NewRecorder(func() time.Duration { return now }, true)
	r.Runs("a", true)
	r.Runs("b", true)
	r.Leaves("b")
	r.Suspect("a", "b", true)
	now += time.Minute
	r.Runs("b", true)
	now += time.Second
	if h := r.History(); len(h.Deaths) > 0 || h.Whole.Suspicions.Time != time.Second {
		t.Errorf("deaths %v, wrong for %v; want none, and only the second after the return",
			h.Deaths, h.Whole.Suspicions.Time)
	}
}
