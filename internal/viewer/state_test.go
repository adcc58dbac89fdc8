package viewer_test

import (
	"testing"

	"gossiprpc/internal/viewer"
)

func TestAStateKeepsTheLatestResults(t *testing.T) {
	s := viewer.NewState()
	for i := range 150 {
		s.Put(0, viewer.Case{Number: i + 1, What: viewer.CaseEnds})
	}
	if len(s.Results) != 100 || s.Results[0].Number != 51 {
		t.Errorf("%d results, want the last 100: %v", len(s.Results), s.Results)
	}
}
