//go:build !light

package program

import (
	"os"
	"strings"
	"testing"
)

func TestPlotChoosesTheMetrics(t *testing.T) {
	r := try(t, strings.Fields("measure single --repeat=1 --plot=verdict_s,deaths_missed --plot=false_verdicts"+small)...)
	svg, err := os.ReadFile("figures/measure-single.svg")
	if r.err != nil || err != nil {
		t.Fatal(r.err, err, r.out)
	}
	for title, want := range map[string]bool{
		"detection time (s)": true, "deaths not detected": true, "false failures in the run": true,
		"time in results.txt (s)": false,
	} {
		if strings.Contains(string(svg), title) != want {
			t.Errorf("want a panel %q: %v", title, want)
		}
	}
}
