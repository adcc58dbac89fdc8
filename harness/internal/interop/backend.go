package interop

import (
	"context"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/python"
)

// Backend starts mixed clusters of processes on loopback. It is safe for concurrent use.
type Backend struct{ Mix Mix }

// Name returns "local", so that scripts for local clusters also run on mixed ones.
func (b Backend) Name() string { return "local" }

// Cannot implements [harness.Limited].
func (b Backend) Cannot() []string { return []string{"partition", "cut", "loss"} }

// Start implements [harness.Backend]. It copies the Python programs into the run's folder.
func (b Backend) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	programs, err := NewPython(s.Dir)
	if err != nil {
		return nil, err
	}
	return python.Local{}.StartWith(ctx, s, programs.Instead(s.Nodes, b.Mix.Python))
}
