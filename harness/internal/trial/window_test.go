package trial

import (
	"math"
	"testing"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/internal/needs"
)

// A window of 10 s has three or four rounds. The mean of many must give the rate of a long window.
func TestShortWindowsGiveTheLongTermRate(t *testing.T) {
	needs.Seconds(t)
	traffic := history.Named("wire_bytes_per_node_s")[0].Of
	for _, name := range []string{"random", "brr", "swim", "library"} {
		mean := func(calm time.Duration, runs uint64) Estimate {
			var all Histories
			for seed := range runs {
				trial := trialOf(name)
				trial.Nodes, trial.Calm, trial.Seed = 4, calm, seed+1
				trial.Judges = harness.JudgesOf(false, trial.Protocol.Decides())
				h, err := trial.Simulate(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				all = append(all, h)
			}
			return all.Mean(traffic)
		}
		short, long := mean(10*time.Second, 30), mean(6*time.Minute, 1)
		if !(math.Abs(short.Mean-long.Mean) <= short.Half+long.Mean/100) {
			t.Errorf("%s: %v bytes/s in 10 s, but %v in 6 minutes", name, short, long)
		}
	}
}
