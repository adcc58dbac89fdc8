package scenario

import (
	"context"
	"errors"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/sim"
)

// signalless is like the local backend on Windows. It notes whether a cluster was started.
type signalless struct {
	sim.Backend
	started bool
}

func (*signalless) Cannot() []string { return []string{"pause", "resume", "interrupt"} }

func (b *signalless) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	b.started = true
	return b.Backend.Start(ctx, s)
}

func TestSignalsAreRefusedBeforeTheStart(t *testing.T) {
	for line, refused := range map[string]bool{
		"pause node2": true, "interrupt $LAST": true, "repeat 2 sleep 1s ; pause node2": true,
		"kill node2": false, "[docker] pause node2": false, "[sim] stop\npause node2": false,
	} {
		b, o := &signalless{}, SeededOptions()
		o.Backend, o.Runs, o.Nodes = b, t.TempDir(), 3
		_, err := Run(t.Context(), o, "a.txt", []byte("cluster 3 rr\nawait joined\n"+line+"\n"))
		if errors.Is(err, harness.ErrUnsupported) != refused || b.started == refused {
			t.Errorf("%q: %v, started: %t, want refused: %t", line, err, b.started, refused)
		}
	}
}
