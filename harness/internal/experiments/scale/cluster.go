package scale

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/child"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/harness/internal/experiments/scale/crowd"
	"gossiprpc/internal/gossip"
)

// gcPercent trades memory for time: a process takes twice the memory, and its garbage collector, which
// scans the stacks of all connections, runs a third as often.
const gcPercent = "GOGC=300"

// crowdCluster is a cluster whose nodes are in crowds. It is also the backend that starts this cluster.
type crowdCluster struct {
	Options
	clusterHost
	crowds []*child.Process
	names  []string // node1 to nodeN
	places map[string]nodeLocation

	report Report
	began  time.Time // start of the last step
	err    error     // errors from making the report

	busyBefore time.Duration // see [crowdCluster.busy], at the start of the last step
}

// nodeLocation is the crowd and the address of a node.
type nodeLocation struct {
	crowd   *child.Process
	port    int
	address gossip.Address
}

// Name implements harness.Backend.
func (c *crowdCluster) Name() string {
	if c.Kubernetes != nil {
		return c.Kubernetes.Name()
	}
	return "local"
}

// Start implements harness.Backend. It returns when all nodes know each other: until then the
// machine may be too busy for the right verdicts.
func (c *crowdCluster) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	of := s
	of.Nodes, of.Speed, of.Unrecorded = 0, 0, true // the intervals are the script's own
	open := c.here
	if c.Kubernetes != nil {
		open = c.onKubernetes
	}
	var err error
	if c.clusterHost, err = open(ctx, of); err != nil {
		return nil, err
	}
	for _, do := range []func(context.Context, harness.ClusterSpec) error{c.startCrowds, c.startNodes, c.join, c.settle} {
		if err := do(ctx, s); err != nil {
			return nil, errors.Join(err, c.Close())
		}
	}
	return c, nil
}

func (c *crowdCluster) startCrowds(ctx context.Context, s harness.ClusterSpec) error {
	c.places = map[string]nodeLocation{}
	for i := range c.Crowds {
		first, next := i*s.Nodes/c.Crowds, (i+1)*s.Nodes/c.Crowds
		log, err := os.Create(filepath.Join(s.Dir, fmt.Sprintf("crowd%d.log", i+1)))
		if err != nil {
			return err
		}
		host, ports, err := c.ports(ctx, i, next-first)
		if err != nil {
			return errors.Join(err, log.Close())
		}
		p, err := c.startCrowd(ctx, i, log, "--host", host,
			"--monitor", c.HostPort(harness.Monitor), "--provider", c.HostPort(harness.Provider),
			"--heartbeat", s.Timing.Heartbeat.String(), "--gossip", s.Timing.Gossip.String(),
			"--fail", s.Timing.Fail.String(), "--freshness", s.Freshness.String(),
			"--seed", strconv.FormatUint(s.Seed+uint64(first), 10))
		if err = errors.Join(err, log.Close()); err != nil {
			return err
		}
		c.crowds = append(c.crowds, p)
		for n, port := range ports {
			name := "node" + strconv.Itoa(first+n+1)
			c.names, c.places[name] = append(c.names, name), nodeLocation{p, port, crowd.Address(host, port)}
		}
	}
	return nil
}

// startsPerSecond limits how fast nodes are started. Two nodes exchange digests when they first meet, and
// nodes that join at once have nothing but first meetings: three times the messages of a cluster at rest.
const startsPerSecond = 10

func (c *crowdCluster) startNodes(ctx context.Context, _ harness.ClusterSpec) error {
	next := time.NewTicker(time.Second / startsPerSecond)
	defer next.Stop()
	for i, name := range c.names {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-next.C:
		}
		if err := c.Restart(ctx, name); err != nil {
			return err
		}
		c.Tell(fmt.Sprintf("%d of %d nodes are started", i+1, len(c.names)))
	}
	return nil
}

// poll is the polling interval while the nodes join and come to rest.
const poll = 500 * time.Millisecond

// limit returns the timeout for joining, and for coming to rest. It depends on the machine, not on the
// protocol.
func (c *crowdCluster) limit() time.Duration {
	return time.Minute + time.Duration(len(c.names))*500*time.Millisecond
}

// join waits until every node knows every other one, and the monitor knows them all.
func (c *crowdCluster) join(ctx context.Context, _ harness.ClusterSpec) error {
	c.begin()
	missing := ""
	err := live.PollFor(ctx, "all to know each other", c.limit(), poll, func() (done bool, err error) {
		if missing, err = c.missing(ctx); missing != "" {
			c.Tell(missing)
		}
		return missing == "", err
	})
	c.step().Took = time.Since(c.began)
	if errors.Is(err, context.DeadlineExceeded) {
		return harness.Unmet(fmt.Errorf("%w: %s", err, missing))
	}
	return err
}

// missing returns what is missing until all nodes know each other, or "" if they do.
func (c *crowdCluster) missing(ctx context.Context) (string, error) {
	all, err := c.look()
	if err != nil {
		return "", err
	}
	alive, dead, err := c.AliveDead(ctx)
	if err != nil {
		return err.Error(), ctx.Err() // the monitor may be busy
	}
	if all.Known >= all.Running-1 && len(alive) >= all.Running {
		return "", nil
	}
	return fmt.Sprintf("of %d nodes, the one that knows the fewest knows %d others; the monitor has %d alive, %d failed",
		all.Running, all.Known, len(alive), len(dead)), nil
}

// settle waits until the nodes are at rest. A timeout is no error: in a large ring it can take an hour.
func (c *crowdCluster) settle(ctx context.Context, _ harness.ClusterSpec) error {
	err := live.PollFor(ctx, "all to be at rest", c.limit(), poll, func() (bool, error) {
		all, err := c.look()
		c.Tell(fmt.Sprintf("%d nodes are not at rest yet", all.Awaits))
		return all.Awaits == 0, err
	})
	c.report.Settled = err == nil
	if errors.Is(err, context.DeadlineExceeded) {
		return ctx.Err()
	}
	return err
}

// look returns the summary of all nodes.
func (c *crowdCluster) look() (all crowd.Summary, err error) {
	for _, p := range c.crowds {
		s, err := c.ask(p, "look")
		if err != nil {
			return all, err
		}
		all = all.Plus(s)
	}
	return all, nil
}

// ask gives a crowd an order and returns its answer.
func (c *crowdCluster) ask(p *child.Process, order string) (s crowd.Summary, err error) {
	answer, err := p.Ask(order)
	if err != nil {
		return s, fmt.Errorf("crowd%d, see its log: %w", slices.Index(c.crowds, p)+1, err)
	}
	return s, json.Unmarshal(answer, &s)
}

// Nodes implements harness.Cluster, as the methods below do.
func (c *crowdCluster) Nodes() []string { return slices.Clone(c.names) }

func (c *crowdCluster) Address(name string) gossip.Address {
	return c.places[name].address
}

func (c *crowdCluster) Wait(ctx context.Context, d time.Duration) error {
	for i, p := range c.crowds {
		select {
		case <-p.Ended:
			return fmt.Errorf("crowd%d %w (%v), see its log", i+1, harness.ErrEnded, p.ProcessState)
		default:
		}
	}
	return c.clusterHost.Wait(ctx, d)
}

// Kill ends nodes, those of one crowd at the same instant.
func (c *crowdCluster) Kill(_ context.Context, names ...string) error {
	ports := map[*child.Process]string{}
	for _, name := range names {
		p, ok := c.places[name]
		if !ok {
			return fmt.Errorf("%s is in no crowd: %w", name, harness.ErrUnsupported)
		}
		ports[p.crowd] += " " + strconv.Itoa(p.port)
	}
	for p, ports := range ports {
		if _, err := c.ask(p, "kill"+ports); err != nil {
			return err
		}
	}
	return nil
}

// Restart starts nodes that do not run.
func (c *crowdCluster) Restart(_ context.Context, names ...string) error {
	for _, name := range names {
		p, ok := c.places[name]
		if !ok {
			return fmt.Errorf("%s is in no crowd: %w", name, harness.ErrUnsupported)
		}
		seed := "node1"
		if name == seed {
			seed = "node2"
		}
		if _, err := c.ask(p.crowd, fmt.Sprintf("start %d %s", p.port, c.Address(seed))); err != nil {
			return err
		}
	}
	return nil
}

// Joined returns an error until all nodes know each other. Crowds do not tell which node misses which.
func (c *crowdCluster) Joined(ctx context.Context) (map[string][]string, error) {
	missing, err := c.missing(ctx)
	if missing != "" {
		err = errors.New(missing)
	}
	return nil, err
}

func (c *crowdCluster) Unsettled(context.Context) (harness.Unrest, error) {
	return harness.Unrest{}, harness.ErrUnsupported
}

// SuspectMatrix is not supported: scenarios read the matrix once a second, and it has a cell for each pair
// of nodes.
func (c *crowdCluster) SuspectMatrix(context.Context) ([][]int, error) {
	return nil, harness.ErrUnsupported
}

func (c *crowdCluster) Close() error {
	c.noteStarving()
	for _, p := range c.crowds {
		_ = p.Process.Kill() // it may have ended
		_ = p.End()          // the error says that it was killed
	}
	return c.clusterHost.Close()
}

// Cost implements [harness.Metered].
func (c *crowdCluster) Cost(ctx context.Context) (cost harness.Cost, err error) {
	if cost.Provider, err = c.used(ctx, harness.Provider); err != nil {
		return cost, err
	}
	if cost.Monitor, err = c.used(ctx, harness.Monitor); err != nil {
		return cost, err
	}
	for i := range c.crowds {
		u, err := c.usedBy(ctx, i)
		if err != nil {
			return cost, err
		}
		cost.Nodes.CPU += u.CPU
		cost.Nodes.Memory += u.Memory
	}
	all, err := c.look()
	cost.Bytes = all.Sent
	return cost, err
}
