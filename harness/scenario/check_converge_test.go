package scenario

import (
	"context"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/sim"
)

// polledOnly simulates clusters that do not tell their history. As with real nodes, the harness knows only what it asks.
type polledOnly struct{ sim.Backend }

func (b polledOnly) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	c, err := b.Backend.Start(ctx, s)
	if err != nil {
		return nil, err
	}
	return struct{ harness.Deciding }{c.(harness.Deciding)}, nil
}

// The next line can undo the verdicts that have satisfied converge, before a poll has seen them.
func TestTheMetricsHaveTheVerdictsThatConvergeHasSeen(t *testing.T) {
	for _, detector := range []string{"library", "swim monitor=off", "brr monitor=off"} {
		for seed := uint64(1); seed <= 8; seed++ {
			out := runOnBackend(t, polledOnly{}, seed,
				"cluster 4 "+detector+"; await settled; kill node4; converge nodes 60s; restart node4")
			if m := out.Measures; out.Verdict != harness.Pass || m["deaths_missed"] != 0 || !(m["verdict_s"] > 0) {
				t.Errorf("%s, seed %d: %s %q with %v, want a pass and a detection time", detector, seed, out.Verdict, out.Reasons, m)
			}
		}
	}
}
