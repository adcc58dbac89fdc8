package process_test

import (
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
)

// A node says that a verdict was wrong only if it knows that the same process is still running.
func TestOnlyAPausedNodeHadNotFailed(t *testing.T) {
	for _, name := range append(catalog.Choices(), "library") {
		if spec, _ := catalog.ByName(name); !spec.Decides() {
			continue
		}
		for _, restarts := range []bool{true, false} {
			var returned, wrong int
			back := false
			w := simulate(t, name, 1, func(e protocol.Effect) {
				if d, ok := e.(agreement.Event); ok && back && d.Kind == agreement.Returned && d.Node.Name() == "node2" {
					if returned++; d.False {
						wrong++
					}
				}
			})
			w.Run(time.Minute)
			end, begin := w.Pause, w.Resume
			if restarts {
				end, begin = w.Kill, w.Restart
			}
			end("node2")
			w.Run(time.Minute)
			begin("node2")
			back = true
			w.RunUntil(func() bool { return returned == 7 }, time.Minute)
			if returned != 7 || restarts != (wrong == 0) {
				t.Errorf("%s, with a restart: %v: %d of %d verdicts say that the node had not failed", name, restarts, wrong, returned)
			}
		}
	}
}
