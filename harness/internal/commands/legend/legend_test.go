package legend

import (
	"testing"

	"gossiprpc/harness/history"
)

func TestEachMetricIsExplained(t *testing.T) {
	for _, m := range history.Measures {
		if Of([]history.Measure{m}) == "" {
			t.Errorf("%s has no explanation", m.Name)
		}
	}
}
