package python

import (
	"context"
	"fmt"
	"slices"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/cluster"
	"gossiprpc/internal/gossip"
)

// StartMixed starts a cluster on the backend local or docker, which runs Python programs as the named processes.
func StartMixed(ctx context.Context, on harness.Backend, s harness.ClusterSpec, processes []string,
) (harness.Cluster, error) {
	started, err := on.Start(ctx, s)
	if err != nil {
		return nil, err
	}
	return &mixedCluster{Cluster: started.(*cluster.Cluster), python: processes, spec: s}, nil
}

// mixedCluster replaces the queries that rely on the nodes' state maps. A Python node's map lacks some of its peers,
// and the node may stop sending it.
type mixedCluster struct {
	*cluster.Cluster
	python []string
	spec   harness.ClusterSpec
	// completeAt is when Joined first found that no node was missing. Each change that the nodes must learn of resets
	// it to zero.
	completeAt time.Time
}

func (c *mixedCluster) isPython(process string) bool { return slices.Contains(c.python, process) }

// PythonNodes returns the names of the Python nodes. Scenarios relax their limits if there are any.
func (c *mixedCluster) PythonNodes() []string {
	return slices.DeleteFunc(c.Nodes(), func(name string) bool { return !c.isPython(name) })
}

// Digests returns the digests of the Go nodes, and lists the Python nodes as running another program.
func (c *mixedCluster) Digests(ctx context.Context) (map[gossip.Address]gossip.Digest, []string, error) {
	digests, _, err := c.Cluster.Digests(ctx)
	for _, name := range c.PythonNodes() {
		delete(digests, c.Address(name))
	}
	return digests, c.PythonNodes(), err
}

// Joined checks whether all Go nodes have heard of each other. If the monitor is a Python process,
// Joined checks only whether the monitor knows all nodes. Python nodes cannot be asked, so the
// cluster counts as joined only one cycle of rounds later.
func (c *mixedCluster) Joined(ctx context.Context) (map[string][]string, error) {
	missing, err := c.lacking(ctx)
	if err != nil || len(missing) > 0 {
		return missing, err
	}
	if c.completeAt.IsZero() {
		c.completeAt = c.Now()
	}
	if wait := time.Duration(len(c.Nodes())+1) * c.spec.Timing.Gossip; c.Now().Sub(c.completeAt) < wait {
		// Scenarios print this as "... has not heard of ...".
		return map[string][]string{"one gossip cycle must pass, in case a Python node": {"all others"}}, nil
	}
	return nil, nil
}

// changed makes Joined wait for another cycle, and returns the error of the change.
func (c *mixedCluster) changed(err error) error {
	c.completeAt = time.Time{}
	return err
}

func (c *mixedCluster) Add(ctx context.Context, drops map[harness.Link]float64) error {
	return c.changed(c.Cluster.Add(ctx, drops))
}

func (c *mixedCluster) Heal(ctx context.Context) error { return c.changed(c.Cluster.Heal(ctx)) }

func (c *mixedCluster) Restart(ctx context.Context, names ...string) error {
	return c.changed(c.Cluster.Restart(ctx, names...))
}

func (c *mixedCluster) Resume(ctx context.Context, names ...string) error {
	return c.changed(c.Cluster.Resume(ctx, names...))
}

func (c *mixedCluster) Partition(ctx context.Context, groups ...[]string) error {
	return c.changed(c.Cluster.Partition(ctx, groups...))
}

func (c *mixedCluster) Drop(ctx context.Context, share float64, links ...harness.Link) error {
	return c.changed(c.Cluster.Drop(ctx, share, links...))
}

func (c *mixedCluster) Loss(ctx context.Context, share float64) error {
	return c.changed(c.Cluster.Loss(ctx, share))
}

// JoinChecked says what Joined has checked. Scenarios print it, and so do not claim that all nodes know each other.
func (c *mixedCluster) JoinChecked() string {
	const waited = ", and a gossip cycle has passed"
	running, goNodes := c.Running(), 0
	for _, n := range running {
		if !c.isPython(n.Name) {
			goNodes++
		}
	}
	if goNodes > 1 && !c.isPython(harness.Monitor) {
		return fmt.Sprintf("the %d Go nodes know each other%s", goNodes, waited)
	}
	return fmt.Sprintf("all %d nodes have registered%s", len(running), waited)
}

func (c *mixedCluster) lacking(ctx context.Context) (map[string][]string, error) {
	lacking := map[string][]string{}
	if c.isPython(harness.Monitor) {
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
			if !c.isPython(n) && !c.isPython(other) {
				lacking[n] = append(lacking[n], other)
			}
		}
	}
	return lacking, err
}
