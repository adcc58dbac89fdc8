package scenario_test

import (
	"testing"

	"gossiprpc/harness"
)

// Members of the library drop a failed peer after 18 s. Its return must still end their suspicion.
func TestNoObserverStaysWrongAfterAHealedSplit(t *testing.T) {
	for _, part := range []string{"node1..node4", "node1"} {
		out := simulate(t, "cluster 8 library\nawait joined\npartition "+part+
			"\nsleep 60s\nheal\nsleep 60s\ncalm 10s\nexpect observers-wrong 0%")
		if out.Verdict != harness.Pass {
			t.Errorf("%s: %s %q", part, out.Verdict, out.Reasons)
		}
	}
}
