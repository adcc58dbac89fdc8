package sweep

import (
	"testing"

	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/trial"
)

func TestANarrowTableKeepsThePlottedMetrics(t *testing.T) {
	runs := trial.Histories{{Whole: history.Tally{Length: 1}, Faulty: history.Faulty{Judges: 1}}}
	all := new(Sweep).shown(runs)
	if len(all) < 2 {
		t.Fatalf("%d metrics, want several", len(all))
	}
	for _, named := range all {
		s := &Sweep{wish: plotRequest{named: []history.Measure{named}}}
		for _, m := range s.shown(runs) {
			if stays := m.Spare == 0; stays != (m.Name == named.Name) {
				t.Errorf("--plot %s: %s must stay: %t", named.Name, m.Name, stays)
			}
		}
	}
}
