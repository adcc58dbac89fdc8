package interop

import (
	"context"
	"fmt"
	"sync"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/backend/local"
	"gossiprpc/internal/gossip"
)

// Backend starts mixed clusters of processes on loopback. It is safe for concurrent use.
type Backend struct{ Mix Mix }

// Name returns "local", so that scripts for local clusters also run on mixed ones.
func (b Backend) Name() string { return "local" }

// Cannot implements [harness.Limited].
func (b Backend) Cannot() []string { return []string{"partition", "cut", "loss"} }

// Start implements [harness.Backend]. It copies the Python programs into the run's folder.
func (b Backend) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	python, err := NewPython(s.Dir)
	if err != nil {
		return nil, err
	}
	return b.start(ctx, s, python.Instead(s.Nodes, b.Mix.Python))
}

// start starts a cluster with these commands for its Python processes.
func (b Backend) start(ctx context.Context, s harness.ClusterSpec, python map[string][]string,
) (harness.Cluster, error) {
	folder, err := goPrograms(ctx)
	if err != nil {
		return nil, err
	}
	inner, err := (&local.Backend{Programs: folder, Instead: python}).Start(ctx, s)
	if err != nil {
		return nil, err
	}
	return &mixedCluster{Cluster: inner, mix: b.Mix, spec: s}, nil
}

var built struct {
	sync.Mutex
	folder string
}

// goPrograms returns the value for [local.Backend.Programs]. It builds the programs only once, because a build would
// take the processor from the clusters that already run.
func goPrograms(ctx context.Context) (folder string, err error) {
	built.Lock()
	defer built.Unlock()
	if built.folder == "" && local.Self == "" {
		built.folder, err = local.Build(ctx)
	}
	return built.folder, err
}

// mixedCluster is a mixed cluster. It differs from other clusters only in Joined.
type mixedCluster struct {
	harness.Cluster
	mix  Mix
	spec harness.ClusterSpec
	told time.Time // when Joined first found that no node was missing
}

// Signs implements [harness.Sensing].
func (c *mixedCluster) Signs(ctx context.Context) ([]gossip.Address, error) {
	return c.Cluster.(harness.Sensing).Signs(ctx)
}

// Unplug implements [harness.Unplugging].
func (c *mixedCluster) Unplug(ctx context.Context, names ...string) error {
	return c.Cluster.(harness.Unplugging).Unplug(ctx, names...)
}

// Add implements [harness.Growing].
func (c *mixedCluster) Add(ctx context.Context) error { return c.Cluster.(harness.Growing).Add(ctx) }

// Drop implements [harness.Cutting].
func (c *mixedCluster) Drop(ctx context.Context, share float64, links ...harness.Link) error {
	return c.Cluster.(harness.Cutting).Drop(ctx, share, links...)
}

// Joined checks whether all Go nodes have heard of each other. If the monitor is a Python process,
// Joined checks only whether the monitor knows all nodes. Python nodes cannot be asked, so the
// cluster counts as joined only one cycle of rounds later.
func (c *mixedCluster) Joined(ctx context.Context) (map[string][]string, error) {
	missing, err := c.lacking(ctx)
	if err != nil || len(missing) > 0 {
		return missing, err
	}
	if c.told.IsZero() {
		c.told = c.Now()
	}
	if wait := time.Duration(c.spec.Nodes+1) * c.spec.Timing.Gossip; c.Now().Sub(c.told) < wait {
		return map[string][]string{"perhaps a Python node": {"all others yet"}}, nil
	}
	return nil, nil
}

// JoinChecked says what Joined has checked. Scenarios print it, and so do not claim that all nodes know each other.
func (c *mixedCluster) JoinChecked() string {
	const waited = ", and a gossip cycle has passed"
	if goNodes := c.mix.golang(len(c.Nodes())); goNodes > 1 && !c.mix.Python(harness.Monitor) {
		return fmt.Sprintf("the %d Go nodes know each other%s", goNodes, waited)
	}
	return fmt.Sprintf("all %d nodes have registered%s", len(c.Nodes()), waited)
}

func (c *mixedCluster) lacking(ctx context.Context) (map[string][]string, error) {
	lacking := map[string][]string{}
	if c.mix.Python(harness.Monitor) {
		mapping, err := c.Mapping(ctx)
		for _, n := range c.Nodes() {
			if _, known := mapping[c.Address(n)]; !known {
				lacking[harness.Monitor] = append(lacking[harness.Monitor], n)
			}
		}
		return lacking, err
	}
	missing, err := c.Cluster.Joined(ctx)
	for n, others := range missing {
		for _, other := range others {
			if !c.mix.Python(n) && !c.mix.Python(other) {
				lacking[n] = append(lacking[n], other)
			}
		}
	}
	return lacking, err
}
