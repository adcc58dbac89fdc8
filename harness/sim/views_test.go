package sim_test

import (
	"testing"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/scenario"
)

// TestWithoutMonitor plays the three cases and the demo with the nodes' own verdicts.
func TestWithoutMonitor(t *testing.T) {
	for _, name := range protocol.Choices() {
		for _, script := range []string{"single.txt", "simultaneous.txt", "revive.txt", "demo.txt"} {
			text, err := scenario.Scenarios.ReadFile("scenarios/" + script)
			if err != nil {
				t.Fatal(err)
			}
			o := options(t, name, 8)
			o.Alone = true
			runScript(t, o, script, text)
		}
	}
}
