package history

import (
	"math"
	"testing"

	"gossiprpc/internal/gossip"
)

func TestFaulty(t *testing.T) {
	h := History{Mistakes: []Mistake{
		{"a", "c", 1, 2}, // before the fault
		{"a", "sick", 10, 11},
		{"a", "sick", 12, None},
		{"b", "sick", 12, 13},
		{"sick", "c", 14, 15}, // by the faulty node
		{"a", "b", 16, 17},
		{"c", "b", 16, 17},
		{"b", "d", 2, None}, // it stands since before the fault
	}}
	for _, of := range []func(History) float64{HealthyFailed, FaultyFailed, Changes} {
		if !math.IsNaN(of(h)) {
			t.Errorf("%v without a faulty node, want NaN", of(h))
		}
	}
	h.Faulty = Faulty{Nodes: []gossip.Address{"sick"}, Since: 10, Judges: 3}
	if got, want := [3]float64{HealthyFailed(h), FaultyFailed(h), Changes(h)}, [3]float64{2, 1, 5. / 3}; got != want {
		t.Errorf("healthy nodes failed, verdicts and changes: %v, want %v", got, want)
	}
}

func TestTheEndsOfALinkJudgeEachOther(t *testing.T) {
	h := History{
		Mistakes: []Mistake{{"a", "b", 11, 12}, {"b", "a", 11, 12}, {"a", "c", 11, 12}},
		Faulty:   Faulty{Nodes: []gossip.Address{"a", "b"}, Since: 10, Judges: 2},
	}
	if Changes(h) != 2 || HealthyFailed(h) != 0 {
		t.Errorf("%v changes and %v healthy nodes failed, want 2 and 0", Changes(h), HealthyFailed(h))
	}
}
