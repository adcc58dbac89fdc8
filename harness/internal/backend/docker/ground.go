package docker

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"time"

	"github.com/moby/moby/client"
	"golang.org/x/sync/errgroup"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/cluster"
	"gossiprpc/harness/internal/backend/contestant"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/harness/internal/backend/place"
)

// patience is the time limit for one request to the engine.
const patience = live.Patience

// atOnce limits the concurrent requests to create or remove containers. The engine does not handle
// more of them any faster.
const atOnce = 4

// ground gives each process a container of its own, in one network.
type ground struct {
	backend *Backend
	engine  *client.Client
	prefix  string
	free    func() // releases the prefix for other clusters
	run     string // the run's folder

	contestant *contestant.Contestant // runs in place of all nodes; nil: none

	// filtered is true if packet filters inject the network faults. Otherwise a partition uses separate networks.
	filtered bool
	// lazy delays the start of the filters until the first fault.
	lazy bool
	// faults are the network faults that the filters currently apply.
	faults cluster.Faults

	boxes []*processContainer
	home  string   // network of all processes; "" until it is created
	parts []string // networks of the current partition, if there are no filters
}

// processContainer is the container of one process. It implements [place.Place] by the shell in that container.
type processContainer struct {
	*place.Shell // nil until the container runs
	role         cluster.Role
	filter       packetFilter

	host      string // name of the container, and host name in the network
	container string // ID; "" until it is created
	network   string // ID of the current network; "" while the process is cut off from all others
	ip        string
	published string // address of the process's port on the engine's machine; "": none, or the engine is remote
	route     atomic.Int32
}

// The routes by which the harness reaches a process with a published port.
const (
	undecided = iota
	byPort
	byShell
)

// Dial uses the published port if there is one. The monitor is asked up to 50 times a second, and each call
// through the shell starts three programs.
//
// The port is on the loopback address of the engine's machine. A harness in a container cannot reach it, and uses the
// shell. The first connection that succeeds decides the route for the whole run.
func (b *processContainer) Dial(ctx context.Context, hostport string) (net.Conn, error) {
	route := b.route.Load()
	if b.published == "" || route == byShell {
		return b.DialDirectly(ctx, hostport)
	}
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", b.published)
	if err == nil || route == byPort {
		b.route.Store(byPort)
		return conn, err
	}
	if conn, err = b.DialDirectly(ctx, hostport); err == nil {
		b.route.Store(byShell)
	}
	return conn, err
}

// DialDirectly connects from inside the container. Docker accepts connections to a published port even if the process
// does not listen.
func (b *processContainer) DialDirectly(ctx context.Context, hostport string) (net.Conn, error) {
	return b.Shell.Dial(ctx, hostport)
}

// Container returns the container's name.
func (b *processContainer) Container() string { return b.host }

// Start implements [harness.Backend].
func (b *Backend) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	if err := b.Own.Check(s.Parameters, true); err != nil {
		return nil, err
	}
	return b.start(ctx, s, nil)
}

// start starts a cluster. If a contestant is given, its members run in place of our nodes.
func (b *Backend) start(ctx context.Context, s harness.ClusterSpec, of *contestant.Contestant) (harness.Cluster, error) {
	engine, err := b.Connect(ctx)
	if err != nil {
		return nil, err
	}
	instead := map[string]cluster.Program{}
	for name, p := range b.Instead {
		instead[name] = cluster.Program{Kind: cluster.Original, Command: p.Command, Typed: p.Typed}
	}
	g := &ground{backend: b, engine: engine, run: s.Dir, contestant: of, filtered: b.Missing() == nil}
	g.lazy = s.NoNetworkFaults
	g.prefix, g.free = b.reserve()
	c, err := cluster.Start(ctx, s, cluster.Options{
		Backend: b, Ground: g, Own: b.Own, Contestant: of, Instead: instead, Follow: b.Follow, Configs: b.Configs,
	})
	if err != nil {
		return nil, err
	}
	return c, nil
}

// Seat implements [cluster.Ground].
func (g *ground) Seat(ctx context.Context, roles ...cluster.Role) (seats []cluster.Seat, err error) {
	if len(g.parts) > 0 {
		return nil, errors.New("a partition is in force, heal it first")
	}
	if g.home == "" {
		if g.home, err = g.makeNetwork(ctx, "network"); err != nil {
			return nil, err
		}
	}
	var boxes []*processContainer
	for _, r := range roles {
		b := &processContainer{role: r, host: g.prefix + r.Name}
		if r.Node == 0 {
			b.host += "-node" // as in the original's README
		}
		boxes = append(boxes, b)
	}
	g.boxes = append(g.boxes, boxes...)
	if err := each(boxes, func(b *processContainer) error { return g.makeContainer(ctx, b) }); err != nil {
		return nil, err
	}
	for _, b := range boxes {
		seats = append(seats, g.seat(b))
	}
	if g.lazy {
		return seats, nil
	}
	return seats, g.Disturb(ctx, g.faults) // the present faults apply to the new containers too
}

func (g *ground) seat(b *processContainer) cluster.Seat {
	s := cluster.Seat{Place: b, Host: b.host, Near: b.host, Port: b.role.UsualPort(), Flags: g.backend.Flags}
	switch b.role.Kind {
	case cluster.Ours: // other programs may listen only on the container's address
		s.Command, s.Near = []string{b.role.Program()}, loopback.String()
	case cluster.Own:
		s.Command = []string{"bash"}
	case cluster.Member, cluster.Contestant:
		s.Host = b.ip
	}
	return s
}

// each calls do for all containers, at most atOnce at a time, and returns the first error.
func each(boxes []*processContainer, do func(*processContainer) error) error {
	var g errgroup.Group
	g.SetLimit(atOnce)
	for _, b := range boxes {
		g.Go(func() error { return do(b) })
	}
	return g.Wait()
}

// removeLimit is the time limit for removing a whole cluster.
const removeLimit = 2 * time.Minute

// Close implements [cluster.Ground].
func (g *ground) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), removeLimit)
	defer cancel()
	defer g.free()
	err := each(g.boxes, func(b *processContainer) error {
		if b.Shell != nil {
			defer b.Close()
		}
		if b.container == "" {
			return nil
		}
		return errors.Join(b.filter.remove(ctx, g.engine), removeContainer(ctx, g.engine, b.container))
	})
	for _, id := range append(g.parts, g.home) {
		if id != "" {
			_, errRemove := removeNetwork(ctx, g.engine, id) // if the engine keeps it, the next run uses it
			err = errors.Join(err, errRemove)
		}
	}
	return errors.Join(err, g.engine.Close())
}
