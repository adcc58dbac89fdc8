package scenario_test

import (
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
)

// TestOnlyShortPausesAndCutsAreTolerated has faults that end without a verdict.
func TestOnlyShortPausesAndCutsAreTolerated(t *testing.T) {
	for _, c := range []struct {
		lines  string
		missed float64
	}{
		{"pause node3\nsleep 4s\nresume node3", 0},
		{"partition node3\nsleep 4s\nheal", 0},
		{"pause node3\nsleep 4s", 1},
		{"kill node3\nsleep 4s\nrestart node3", 1},
		{"pause node3\nkill node3\nsleep 4s\nrestart node3", 1},
		{"kill monitor\npause node3\nsleep 1m\nresume node3", 1},
	} {
		out := simulate(t, "cluster 4 brr\nawait settled\n"+c.lines)
		if got, ok := out.Measures["deaths_missed"]; !ok || got != c.missed {
			t.Errorf("%q: measures %v, want %v deaths missed", c.lines, out.Measures, c.missed)
		}
	}
}

// TestRestartedNodeRevivesNobody restarts a node that has a dead node among its seeds. It may suspect that node for
// a while before it learns of the verdict.
func TestRestartedNodeRevivesNobody(t *testing.T) {
	for _, seed := range []string{"68", "69", "70", "71"} {
		o := scenario.SeededOptions()
		o.Backend, o.Runs, o.Alone, o.Unrecorded = sim.Backend{}, t.TempDir(), true, true
		script := "cluster 8 swim seed=" + seed + "\nawait joined\nkill node7\nawait dead node7\n" +
			"kill node2 node8\nawait dead node2 node8\nrestart node8\nrepeat 50 sleep 200ms ; expect dead node2\n"
		out, err := scenario.Run(t.Context(), o, "script.txt", []byte(script))
		if err != nil || out.Verdict != harness.Pass {
			t.Errorf("seed %s: %s %q, %v", seed, out.Verdict, out.Reasons, err)
		}
	}
}
