package sim_test

import (
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
)

// A script that names the library gets a cluster without a monitor, because no provider can name its rules.
func TestTheLibraryInAClusterLineHasNoMonitor(t *testing.T) {
	const script = "cluster 3 library\n[monitor] expect dead node1\nawait joined\nkill node3\nawait dead node3\n"
	o := scenario.Options{
		Backend: sim.Backend{}, Protocol: "brr", Nodes: 3, Speed: 1, Seed: 1, Runs: t.TempDir(), Progress: scenario.Silent{},
	}
	if out, err := scenario.Run(t.Context(), o, "library.txt", []byte(script)); err != nil || out.Verdict != harness.Pass {
		t.Errorf("%v, %v, %v; want a pass", out.Verdict, out.Reasons, err)
	}
}
