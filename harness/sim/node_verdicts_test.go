package sim_test

import (
	"testing"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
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
				o.Timing.Fail = 16 * protocol.DefaultTiming().Gossip
			}
			runScript(t, o, script, text)
		}
	}
}
