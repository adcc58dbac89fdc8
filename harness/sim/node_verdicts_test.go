package sim_test

import (
	"testing"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/internal/needs"
)

// TestWithoutMonitor runs the three cases and the demo with the nodes' own verdicts.
func TestWithoutMonitor(t *testing.T) {
	needs.Seconds(t)
	for _, name := range catalog.Choices() {
		for _, script := range []string{"single.txt", "simultaneous.txt", "revive.txt", "demo.txt"} {
			text := simtest.Shipped(t, script)
			o := options(t, name, 8)
			o.Alone = true
			if name == "classic" { // no monitor outvotes its chance mistakes, so it needs a longer T_fail
				o.Adjust = func(s *harness.ClusterSpec) { s.Timing.Fail = 16 * s.Timing.Gossip }
			}
			runScript(t, o, script, text)
		}
	}
}
