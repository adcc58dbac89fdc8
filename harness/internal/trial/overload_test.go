package trial

import (
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/sim"
)

// TestOverloadEnds checks that late answers and further calls do not keep each other up once their cause is gone.
func TestOverloadEnds(t *testing.T) {
	const busy, overloaded = 200 * time.Millisecond, 600 * time.Millisecond // for each event
	brr, _ := catalog.ByName("brr")
	trial := Trial{Delay: time.Millisecond}
	trial.Parameters, trial.Nodes, trial.Seed = catalog.DefaultParameters(brr), 80, 1
	cluster, err := sim.Backend{Configure: trial.Configure}.Start(t.Context(), trial.ClusterSpec)
	if err != nil {
		t.Fatal(err)
	}
	w := cluster.(interface{ World() *sim.World }).World()
	sent := func() float64 {
		cost, err := cluster.(harness.Metered).Cost(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return float64(cost.Messages) / float64(trial.Nodes)
	}
	callsInARound := func(work time.Duration, rounds int) float64 {
		for _, name := range w.Nodes() {
			w.SetWork(name, work)
		}
		before := sent()
		w.Run(time.Duration(rounds) * trial.Timing.Gossip)
		return (sent() - before) / float64(rounds)
	}
	w.Run(time.Minute)
	calls := []float64{
		callsInARound(busy, 10), callsInARound(overloaded, 5), callsInARound(busy, 7), callsInARound(busy, 5),
	}
	if calls[0] > 1.1 || calls[1] < 2 || calls[1] > 3 || calls[3] > 1.1 {
		t.Errorf("calls in a round before, in and after the overload: %.2f; want 1, then 2 to 3, and 1 in the end", calls)
	}
}
