package hunt

import (
	"testing"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/chaos"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
)

// TestScriptsOfAllDetectorsPass checks that the script of a passing plan is not refused, and passes too.
func TestScriptsOfAllDetectorsPass(t *testing.T) {
	needs.Seconds(t)
	for name, d := range map[string]chaos.Detector{
		"gossip": {}, "agree": {Judges: harness.MonitorAndNodes},
		"phi":     {Suspicion: detector.Settings{Rule: detector.Phi, Threshold: 2}},
		"library": {Protocol: "library"}, "swim": {Protocol: "swim"}, "classic": {Protocol: "classic"},
	} {
		t.Run(name, func(t *testing.T) {
			for seed := *first; seed < *first+12; seed++ {
				plan := runDraft(t, DrawFor(seed, d))
				o := scenario.DefaultOptions()
				o.Backend, o.Runs, o.Unrecorded = sim.Backend{}, t.TempDir(), true
				o.Agree = d.Judges == harness.MonitorAndNodes
				out, err := scenario.Run(t.Context(), o, "chaos.txt", []byte(plan.Script))
				if err != nil || plan.Failure == nil && out.Verdict != harness.Pass {
					t.Errorf("seed %d: %v, %v %v:\n%s", seed, err, out.Verdict, out.Reasons, plan.Script)
				}
			}
		})
	}
}
