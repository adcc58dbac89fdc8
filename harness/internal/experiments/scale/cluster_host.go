package scale

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"

	"golang.org/x/sync/errgroup"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/child"
	"gossiprpc/harness/internal/backend/kubernetes"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/support/procusage"
)

// clusterHost is the place where a cluster runs. It has the monitor and the provider.
type clusterHost interface {
	harness.Cluster
	// HostPort returns the address at which nodes reach the monitor or the provider.
	HostPort(name string) string
	// ports returns the IP address of the i-th crowd, and free ports there.
	ports(ctx context.Context, i, number int) (host string, ports []int, err error)
	// startCrowd starts the i-th crowd.
	startCrowd(ctx context.Context, i int, log *os.File, flags ...string) (*child.Process, error)
	// used returns what the monitor or the provider uses, and usedBy does so for the i-th crowd.
	used(ctx context.Context, name string) (harness.Usage, error)
	usedBy(ctx context.Context, i int) (harness.Usage, error)
}

// localHost is a site on this machine.
type localHost struct {
	monitorAndProvider
	crowd string // path of the program
	pids  map[int]int
}

type monitorAndProvider interface {
	harness.Cluster
	local.Processes
}

func (c *crowdCluster) here(ctx context.Context, s harness.ClusterSpec) (clusterHost, error) {
	backend := &local.Backend{
		Programs: c.Programs, Flags: []string{"--connections", strconv.Itoa(connections(c.Options.Nodes))},
		Environment: []string{gcPercent},
	}
	started, err := backend.Start(ctx, s)
	if err != nil {
		return nil, err
	}
	return localHost{started.(monitorAndProvider), c.Crowd, map[int]int{}}, nil
}

func (localHost) ports(ctx context.Context, _, number int) (host string, ports []int, err error) {
	ports, err = local.FreePorts(ctx, number)
	return "127.0.0.1", ports, err
}

func (h localHost) startCrowd(ctx context.Context, i int, log *os.File, flags ...string) (*child.Process, error) {
	// A monitor usually has its own machine. Here it has a higher priority than the nodes.
	cmd := exec.CommandContext(ctx, "nice", append([]string{"-n", "10", h.crowd}, flags...)...)
	cmd.Stderr, cmd.Env = log, append([]string{gcPercent}, os.Environ()...) // the environment's GOGC wins
	p, err := child.Start(cmd)
	if err == nil {
		h.pids[i] = p.Process.Pid
	}
	return p, err
}

func (h localHost) used(_ context.Context, name string) (harness.Usage, error) {
	return procusage.Of(h.PID(name))
}

func (h localHost) usedBy(_ context.Context, i int) (harness.Usage, error) {
	return procusage.Of(h.pids[i])
}

// kubernetesHost is a site on Kubernetes. Each crowd has its own pod.
type kubernetesHost struct{ kubernetes.Pods }

func (c *crowdCluster) onKubernetes(ctx context.Context, s harness.ClusterSpec) (clusterHost, error) {
	b := *c.Kubernetes
	b.Flags = []string{"--connections", strconv.Itoa(connections(c.Options.Nodes))}
	b.Environment = []string{gcPercent}
	b.PerPod = (c.Options.Nodes + c.Crowds - 1) / c.Crowds
	started, err := b.StartPods(ctx, s, c.Crowds)
	if err != nil {
		return nil, err
	}
	architecture, err := started.Architecture(ctx)
	if err == nil {
		err = buildCrowd(ctx, c.Crowd, "GOOS=linux", "GOARCH="+architecture, "CGO_ENABLED=0")
	}
	installing, ctx := errgroup.WithContext(ctx)
	installing.SetLimit(4)
	for i := range c.Crowds {
		if err == nil {
			installing.Go(func() error { return started.Install(ctx, i, c.Crowd) })
		}
	}
	if err = errors.Join(err, installing.Wait()); err != nil {
		return nil, errors.Join(err, started.Close())
	}
	return kubernetesHost{started}, nil
}

// buildCrowd builds the program gossip-crowd. The environment's own variables give way to the given ones.
func buildCrowd(ctx context.Context, path string, environment ...string) error {
	build := exec.CommandContext(ctx, "go", "build", "-trimpath", "-ldflags", "-s -w", "-o", path,
		"gossiprpc/harness/internal/experiments/scale/crowd/gossip-crowd")
	build.Env = append(os.Environ(), environment...)
	if text, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("build gossip-crowd: %w\n%s", err, text)
	}
	return nil
}

func (p kubernetesHost) ports(_ context.Context, i, number int) (host string, ports []int, err error) {
	for port := range number {
		ports = append(ports, kubernetes.FirstPort+port)
	}
	return p.IP(i), ports, nil
}

func (p kubernetesHost) startCrowd(ctx context.Context, i int, log *os.File, flags ...string) (*child.Process, error) {
	return p.Run(ctx, i, log, append([]string{"env", gcPercent, "./gossip-crowd"}, flags...)...)
}

func (p kubernetesHost) used(ctx context.Context, name string) (u harness.Usage, err error) {
	u.CPU, u.Memory, err = p.Usage(ctx, name)
	return u, err
}

func (p kubernetesHost) usedBy(ctx context.Context, i int) (u harness.Usage, err error) {
	u.CPU, u.Memory, err = p.UsageOf(ctx, i)
	return u, err
}
