// Package swarm runs clusters as deploy/swarm describes them: as one stack on a Docker Swarm, in
// which the nodes are the tasks of one service.
//
// [Backend.Up] deploys the stack as a user does. Under [Backend.Start] the tasks only wait: see held.yml. The harness
// opens a shell in each, in which it starts and kills the processes. So a killed node stays dead until a script
// restarts it. The harness reaches only containers on its own machine, so the swarm must consist of this machine alone.
package swarm

import (
	"cmp"
	"context"
	_ "embed" // for held.yml
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/moby/moby/api/types/swarm"
	"github.com/moby/moby/client"

	stackfiles "gossiprpc/deploy/swarm"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/cluster"
	"gossiprpc/harness/internal/backend/docker"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/harness/internal/support/tools"
)

//go:embed held.yml
var heldFile []byte

// Reasons why a stack cannot be deployed, in addition to those in harness/internal/backend/docker.
var (
	ErrNoSwarm = errors.New("the engine is not a swarm manager")
	ErrTaken   = errors.New("stack name taken")
)

// Backend deploys stacks. The zero value is ready to use, and the comments on the fields name the
// defaults. Backend is safe for concurrent use, but stacks that run at the same time need different
// names.
type Backend struct {
	Image string // image with the three commands; default: "gossip"
	Stack string // name of the stack; default: "gossip-run"
	Web   int    // port at which Up publishes the web UI on all addresses of this machine; 0: none
}

// Name returns "swarm".
func (b *Backend) Name() string { return "swarm" }

// Cannot implements [harness.Limited].
func (b *Backend) Cannot() []string {
	return []string{"partition", "cut", "loss", "add", "rekey", harness.EndOfMonitor}
}

func (b *Backend) stack() string { return cmp.Or(b.Stack, "gossip-run") }

// Available returns nil if stacks can be deployed. Otherwise the error wraps [ErrNoSwarm],
// [ErrTaken] or an error of harness/internal/backend/docker.
func (b *Backend) Available(ctx context.Context) error {
	engine, err := b.connect(ctx)
	if err != nil {
		return err
	}
	return engine.Close()
}

// Start implements [harness.Backend].
func (b *Backend) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	if s.TLS {
		return nil, fmt.Errorf("tls=on: %w: the stack has no certificates", harness.ErrUnsupported)
	}
	if s.Member != "" {
		return nil, fmt.Errorf("memberlist: %w: the stack runs only this project's programs", harness.ErrUnsupported)
	}
	engine, err := b.connect(ctx)
	if err != nil {
		return nil, err
	}
	c, err := cluster.Start(ctx, s, cluster.Options{Backend: b, Ground: &ground{backend: b, engine: engine, spec: s}})
	if err != nil {
		return nil, err
	}
	return c, nil
}

// Up deploys a stack, and leaves it running once all nodes have heard of each other.
func (b *Backend) Up(ctx context.Context, s harness.ClusterSpec) (err error) {
	key, err := live.ReadKey(s.Key)
	if err != nil {
		return err
	}
	engine, err := b.connect(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, engine.Close()) }()
	if err = b.deploy(ctx, s, key, false); err == nil {
		err = b.awaitJoined(ctx, engine, s.Nodes)
	}
	if err == nil && !s.Alone() {
		_, err = b.awaitTask(ctx, engine, harness.Monitor)
	}
	if err != nil {
		return errors.Join(err, b.down(context.WithoutCancel(ctx), engine))
	}
	return nil
}

func (b *Backend) connect(ctx context.Context) (*client.Client, error) {
	engine, err := (&docker.Backend{Image: b.Image}).Connect(ctx)
	if err != nil {
		return nil, err
	}
	if err := b.free(ctx, engine); err != nil {
		return nil, errors.Join(err, engine.Close())
	}
	return engine, nil
}

// free returns an error unless the engine manages a swarm that has no stack with this name.
func (b *Backend) free(ctx context.Context, engine *client.Client) error {
	about, err := engine.Info(ctx, client.InfoOptions{})
	if err != nil {
		return fmt.Errorf("ask the engine about its swarm: %w", err)
	}
	if s := about.Info.Swarm; s.LocalNodeState != swarm.LocalNodeStateActive || !s.ControlAvailable {
		return fmt.Errorf("%w (swarm state: %s); `docker swarm init` makes it one", ErrNoSwarm, s.LocalNodeState)
	}
	services, err := engine.ServiceList(ctx, client.ServiceListOptions{Filters: ofStack(b.stack())})
	if err != nil {
		return fmt.Errorf("list services: %w", err)
	}
	if len(services.Items) > 0 {
		return fmt.Errorf("%w: the stack %s exists already; `go tool mage swarm:down` removes it", ErrTaken, b.stack())
	}
	return nil
}

// ofStack returns a filter for everything that belongs to a stack.
func ofStack(name string) client.Filters {
	return client.Filters{}.Add("label", "com.docker.stack.namespace="+name)
}

// restartDelay returns the time between the end of a task and its restart, in a stack that runs without a script.
// It is longer than the detection bound, so that users can see the cluster detect the death.
func restartDelay(s harness.ClusterSpec) time.Duration {
	return (2 * s.DetectionBound(s.Nodes, 1)).Round(time.Second) + time.Second
}

// environment returns the variables that the stack's file uses.
func (b *Backend) environment(s harness.ClusterSpec) []string {
	var labels []string
	for name, value := range s.Labels(b) {
		labels = append(labels, name+"="+value)
	}
	slices.Sort(labels)
	environ := []string{
		"IMAGE=" + cmp.Or(b.Image, "gossip"), "PROTOCOL=" + s.Protocol.Name, "NODES=" + strconv.Itoa(s.Nodes),
		"HEARTBEAT=" + s.Timing.Heartbeat.String(), "GOSSIP=" + s.Timing.Gossip.String(),
		"FAIL=" + s.Timing.Fail.String(), "ALIGN=" + strconv.FormatBool(s.Aligned),
		"FRESHNESS=" + s.Freshness.String(), "AGREE=" + strconv.FormatBool(s.Agree()),
		"STALL=" + s.Stall.String(), "OUTAGE=" + s.Outage.String(), "QUORUM=" + strconv.Itoa(s.Quorum),
		"LABEL=" + strings.Join(labels, ";"), "RESTART_DELAY=" + restartDelay(s).String(),
	}
	if s.Detector.Rule != "" {
		environ = append(environ, "DETECTOR="+s.Detector.Rule, fmt.Sprintf("PHI_THRESHOLD=%g", s.Detector.Threshold))
	}
	if b.Web != 0 {
		environ = append(environ, "WEB_PORT="+strconv.Itoa(b.Web))
	}
	return environ
}

// deploy deploys the stack with the docker command, because that can read the stack's file.
// Further files add the key or the web page, take the monitor and the provider away, or hold the tasks.
func (b *Backend) deploy(ctx context.Context, s harness.ClusterSpec, key string, held bool) (err error) {
	private, err := os.MkdirTemp("", "gossiprpc-stack-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(private)) }()
	secret := filepath.Join(private, "key")
	if err := errors.Join(os.CopyFS(private, stackfiles.Files), os.WriteFile(secret, []byte(key), 0o600),
		os.WriteFile(filepath.Join(private, "held.yml"), heldFile, 0o600)); err != nil {
		return err
	}
	args := []string{"stack", "deploy"}
	for _, file := range []struct {
		name   string
		wanted bool
	}{{"stack.yml", true}, {"alone.yml", s.Alone()}, {"web.yml", b.Web != 0}, {"key.yml", key != ""}, {"held.yml", held}} {
		if file.wanted {
			args = append(args, "--compose-file", filepath.Join(private, file.name))
		}
	}
	checks := "CMD"
	if held { // a health check would end a task that waits. held.yml cannot replace it, because Docker joins lists
		checks = "NONE"
	}
	environ := append(b.environment(s), "KEY="+secret, "HEALTH_CHECK_KIND="+checks)
	_, err = tools.OutputIn(ctx, ".", environ, "docker", append(args, b.stack())...)
	return err
}

// Down removes the stack with its results, and waits until it is gone.
func (b *Backend) Down(ctx context.Context) (err error) {
	engine, err := docker.Dial(ctx, "")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, engine.Close()) }()
	return b.down(ctx, engine)
}

func (b *Backend) down(ctx context.Context, engine *client.Client) error {
	ctx, cancel := context.WithTimeout(ctx, removeLimit)
	defer cancel()
	if _, err := tools.Output(ctx, "docker", "stack", "rm", b.stack()); err != nil {
		return err
	}
	// Docker removes the parts of a stack one after the other: services, tasks, the network.
	all := client.ContainerListOptions{All: true, Filters: ofStack(b.stack())}
	return poll(ctx, "stack "+b.stack()+" to be gone", removeLimit, func() (bool, error) {
		containers, err := engine.ContainerList(ctx, all)
		if err != nil {
			return false, fmt.Errorf("list containers: %w", err)
		}
		networks, err := engine.NetworkList(ctx, client.NetworkListOptions{Filters: ofStack(b.stack())})
		if err != nil {
			return false, fmt.Errorf("list networks: %w", err)
		}
		if len(containers.Items)+len(networks.Items) > 0 {
			return false, nil
		}
		volume := b.stack() + "_results"
		_, err = engine.VolumeRemove(ctx, volume, client.VolumeRemoveOptions{Force: true})
		return err == nil, nil // the volume stays in use for a moment
	})
}
