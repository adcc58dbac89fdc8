package compare

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// TestSwimInTheDocs checks that EXPERIMENTS.md has the times of the simulated swim, and does not give them
// to memberlist, which has other settings.
func TestSwimInTheDocs(t *testing.T) {
	page, err := os.ReadFile("../../../docs/EXPERIMENTS.md")
	if err != nil {
		t.Fatal(err)
	}
	const seeds = 10
	var means []string
	for _, s := range []Setting{{}, {Loss: 0.05}, {Slow: 0.25}} {
		sum := 0.0
		for seed := range uint64(seeds) {
			outcomes, err := quick(1+seed, s).judged(t.Context(), swimming("swim", true))
			if err != nil {
				t.Fatal(err)
			}
			sum += outcomes[0].Found
		}
		means = append(means, fmt.Sprintf("%.0f", sum/seeds))
	}
	for _, row := range []string{"| swim | nodes | " + strings.Join(means, ", ") + " |", "| [hashicorp/memberlist]"} {
		if !strings.Contains(string(page), "\n"+row) {
			t.Errorf("no row begins with %q", row)
		}
	}
}
