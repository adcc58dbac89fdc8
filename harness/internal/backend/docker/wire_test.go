package docker

import (
	"math"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/internal/needs"
)

// TestSimulatedBytes holds the bytes that the simulator reckons within 25 % of those that containers send.
func TestSimulatedBytes(t *testing.T) {
	needs.Minutes(t)
	for name, judges := range map[string]harness.Judges{"brr": harness.MonitorAlone, "swim": harness.NodesAlone} {
		t.Run(name, func(t *testing.T) {
			b := backend(t)
			one := trial.Trial{ClusterSpec: specOf(4, t.TempDir()), Warm: 4 * time.Second, Calm: 4 * time.Second}
			one.Protocol, _ = catalog.ByName(name)
			one.Judges, one.Delay = judges, time.Millisecond
			counted, err := one.Run(t.Context(), b)
			if err != nil {
				t.Fatal(err)
			}
			reckoned, err := one.Simulate(t.Context())
			got, want := history.Wire(reckoned), history.Wire(counted)
			t.Logf("%.0f bytes a second in virtual time, %.0f in containers", got, want)
			if err != nil || !(math.Abs(got-want) <= want/4) {
				t.Errorf("the bytes differ by more than 25 %%; %v", err)
			}
		})
	}
}
