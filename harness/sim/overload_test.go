package sim_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"gossiprpc/internal/needs"
)

// Most members need longer for each event than a heartbeat lasts, so their answers are many seconds apart. The others must not
// use these gaps for bursts of calls. A few verdicts remain, about members that do not answer within Stall.
func TestALastingOverloadBringsFewVerdicts(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	runs, verdicts := needs.BySize(12, 100), 0
	for seed := range uint64(runs) {
		r := rand.New(rand.NewPCG(seed, 10))
		size, work := 5+r.IntN(6), time.Duration(450+r.IntN(500))*time.Millisecond
		w := libraryWithVerdicts(t, size, seed, func(string, string) { verdicts++ })
		for _, busy := range r.Perm(size)[:size/2+1] {
			w.SetWork(w.Nodes()[busy], work)
		}
		w.Run(90 * time.Second)
	}
	if t.Logf("%d verdicts in %d runs", verdicts, runs); verdicts > 3*runs {
		t.Error("want at most three in a run, on average")
	}
}
