package scenario

import (
	"strings"
	"testing"

	"gossiprpc/harness/sim"
)

func TestTheSimulatorNamesASleepOnce(t *testing.T) {
	for _, lines := range []string{"sleep 60s", "calm 60s", "repeat 3 sleep 60s", "loss 100% from node1\nsleep 60s"} {
		var said strings.Builder
		o := SeededOptions()
		o.Backend, o.Runs, o.Progress = sim.Backend{}, t.TempDir(), NewPrinter(&said)
		_, err := Run(t.Context(), o, "a.txt", []byte("cluster 4 brr\nawait joined\n"+lines+"\n"))
		if err != nil || strings.Count(said.String(), "waiting for 60.0 s to pass") != 1 {
			t.Errorf("%s: %v\n%s", lines, err, &said)
		}
	}
}
