package figures

import (
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/needs"
)

// detectorSizes returns the numbers of nodes in DETECTOR_SIZES, such as "8,32,128", or else 8 and 32.
func detectorSizes(t *testing.T) []int {
	t.Helper()
	text := os.Getenv("DETECTOR_SIZES")
	if text == "" {
		return []int{8, 32}
	}
	var sizes []int
	for part := range strings.SplitSeq(text, ",") {
		n, err := strconv.Atoi(part)
		if err != nil || n < 2 {
			t.Fatalf("DETECTOR_SIZES=%s: want numbers of nodes, such as 8,32,128", text)
		}
		sizes = append(sizes, n)
	}
	return sizes
}

// TestDetectors compares the timeout with phi, by emission and with the same seeds. With phi, observers
// must be right nearly all the time.
func TestDetectors(t *testing.T) {
	needs.Seconds(t)
	rules := []detector.Settings{{}, {Rule: detector.Phi, Threshold: 1}, {Rule: detector.Phi, Threshold: 2}}
	for _, name := range []string{"random", "rr", "brr"} {
		for _, n := range detectorSizes(t) {
			for _, rule := range rules {
				s := setting(t, name, n)
				s.Freshness, s.Detector = protocol.Emission, rule
				s.Warm = needs.BySize(min(s.WarmUp(), 4*time.Minute), s.WarmUp()) // a young phi must be right too
				calm := time.Minute
				if n > 32 { // a minute would be a small part of the cycle of rr
					calm = time.Duration(n) * s.Timing.Gossip
				}
				q := repeat(t, s, 3, calm)
				t.Logf("%-6s %3d nodes, %-7v: suspected after %v s, declared failed after %v s, observers wrong for %.1f %%, "+
					"%.0f times an hour", name, n, rule, q.Mean(observerDetection), q.Mean(history.Verdict), 100*(1-q.Mean(observers.accuracy).Mean),
					q.Mean(observers.rate).Mean)
				if q.Count(mistakes) > 0 || q.Sum(history.Missed) > 0 {
					t.Errorf("%s, %d nodes, %v: %d wrong verdicts, %d deaths not found", name, n, rule,
						q.Count(mistakes), int(q.Sum(history.Missed)))
				}
				if wrong := 1 - q.Mean(observers.accuracy).Mean; rule.Threshold == 2 && wrong > 0.05 {
					t.Errorf("%s, %d nodes, %v: observers are wrong for %.1f %%, want 5 %% at most", name, n, rule, 100*wrong)
				}
			}
		}
	}
}

// TestNewsIsOlderThanTheTimeout measures for how much of the time an observer's latest news of a
// running node was sent T_fail ago or earlier. An observer that finds each death after T_fail must be
// wrong for that long, however well it estimates when news was sent.
func TestNewsIsOlderThanTheTimeout(t *testing.T) {
	least := map[string][]float64{"rr": {0.15, 0.7, 0.9}, "brr": {0, 0.7, 0.9}} // at 8, 32 and 128 nodes
	for _, name := range []string{"rr", "brr"} {
		for _, n := range detectorSizes(t) {
			share := oldNews(t, setting(t, name, n))
			t.Logf("%-3s %3d nodes: news is older than T_fail for %.1f %% of the time", name, n, 100*share)
			if i := slices.Index([]int{8, 32, 128}, n); i >= 0 && (share < least[name][i] || share > least[name][i]+0.1) {
				t.Errorf("%s, %d nodes: %.3f, want %g, or 0.1 more at most", name, n, share, least[name][i])
			}
		}
	}
}

// oldNews returns the share of pairs and instants in which the first node's latest news of the second
// is older than T_fail.
func oldNews(t *testing.T, s trial.Trial) float64 {
	t.Helper()
	w := simtest.World(t, config(s, 1))
	type beat struct {
		node   gossip.Address
		number int32
	}
	sent := map[beat]time.Duration{}
	w.Observe(sim.Hooks{Step: func(step sim.Step) {
		_, number := step.Node.Version()
		if b := (beat{step.Node.Self(), number}); sent[b] == 0 {
			sent[b] = step.At
		}
	}})
	w.Run(s.WarmUp())
	old, all := 0, 0
	for range 200 {
		w.Run(300 * time.Millisecond)
		for _, name := range w.Nodes() {
			for e := range w.Node(name).Endpoints() {
				all++
				if w.Elapsed()-sent[beat{e.Address, e.Heartbeat}] >= s.Timing.Fail {
					old++
				}
			}
		}
	}
	return float64(old) / float64(all)
}
