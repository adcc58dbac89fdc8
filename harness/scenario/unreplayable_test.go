package scenario

import (
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/sim"
)

type inContainers struct{ sim.Backend }

func (inContainers) Name() string { return "docker" }

// Records that do not replay may come from an older image. The simulator has no such excuse.
func TestASimulationMustReplay(t *testing.T) {
	brr, _ := protocol.ByName("brr")
	spec := harness.ClusterSpec{
		Parameters: protocol.DefaultParameters(brr), Nodes: 4, Dir: "../watch/replay/testdata/8d4defb/revive-brr-4",
	}
	for doubts, backend := range []harness.Backend{inContainers{}, sim.Backend{}} {
		f, err := newFolder(t.TempDir(), "run", time.Now())
		if err != nil {
			t.Fatal(err)
		}
		r := &run{options: Options{Backend: backend, Progress: Silent{}}, folder: f, spec: spec, expectsRules: true}
		if checks := r.checkRules(); len(r.doubts) != doubts || checks[0].Result != "skipped" {
			t.Errorf("%s: %v with the doubts %q, want skipped rules and %d doubts", backend.Name(), checks, r.doubts, doubts)
		}
		if err := f.close(); err != nil {
			t.Error(err)
		}
	}
}
