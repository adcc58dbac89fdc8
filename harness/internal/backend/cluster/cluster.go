// Package cluster runs a cluster of real processes for any backend. It builds their command lines, starts them in
// order, injects faults, and copies their logs and flight records to the run's folder.
//
// A backend implements [Ground] and calls [Start]. The ground gives each process an address and a place: the folder,
// container or remote shell in which it runs. A life of a process lasts from one start to its end.
package cluster

import (
	"context"
	"errors"
	"os"
	"strconv"
	"sync"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/contestant"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/harness/internal/backend/place"
	"gossiprpc/harness/internal/backend/usernode"
	"gossiprpc/harness/internal/support/pollhook"
	"gossiprpc/internal/xmlrpc"
)

// Options are what a backend adds to a cluster's specification.
type Options struct {
	Backend    harness.Backend
	Ground     Ground
	Own        *usernode.Nodes        // nodes that the user wrote; nil: none
	Contestant *contestant.Contestant // runs in place of all nodes; nil: none
	Instead    map[string]Program     // programs that run in place of ours, by the names of the processes
	Configs    map[string][]byte      // texts of config files, by their names in config_files
	// Follow copies flight records to the run's folder while they grow, for a live page. Otherwise they are
	// copied when the cluster is closed.
	Follow bool
}

// Program is a program that is not part of this project.
type Program struct {
	Kind    Kind // Alike or Original
	Command []string
	Typed   string // line to type once the program and its seed listen; "": none
}

// Cluster implements [harness.Cluster].
type Cluster struct {
	live.Servers
	options Options
	spec    harness.ClusterSpec

	all    []*process // in the order of their first starts
	nodes  []*process
	named  map[string]*process
	seats  sync.Map // Seat by HOST:PORT; the RPC client reads it concurrently
	faults Faults

	threadsChecked time.Time // when Wait last read the logs of the Python nodes

	client    *xmlrpc.Client
	keys      string               // content of the key file; "": the cluster has no key
	secrets   place.Here           // private temporary folder for keys and certificates, if the cluster has any
	installed map[place.Place]bool // places that have the files of memberlist or of the contestant
	followers sync.WaitGroup
	close     func() error
}

var _ interface {
	harness.Growing
	harness.Cutting
	harness.Deciding
	harness.Leaving
	harness.Locked
	harness.Metered
	harness.Placed
	harness.Recalling
	harness.Unplugging
	harness.Sensing
} = (*Cluster)(nil)

// Start starts a cluster as [harness.Backend] describes it. The cluster closes the ground, also after an error.
func Start(ctx context.Context, s harness.ClusterSpec, o Options) (*Cluster, error) {
	c := &Cluster{options: o, spec: s, named: map[string]*process{}, installed: map[place.Place]bool{}}
	c.Processes, c.close = c, sync.OnceValue(c.remove)
	if err := c.start(ctx); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

func (c *Cluster) start(ctx context.Context) error {
	if err := c.secure(); err != nil {
		return err
	}
	var roles []Role
	if !c.spec.Alone() {
		roles = append(roles, c.role(harness.Monitor, 0), c.role(harness.Provider, 0))
	}
	for i := range c.spec.Nodes {
		roles = append(roles, c.node(i+1))
	}
	if err := c.admit(ctx, roles...); err != nil {
		return err
	}
	return c.awaitContestants(ctx, max(joinLimit, c.spec.Joining))
}

// Add implements [harness.Growing].
func (c *Cluster) Add(ctx context.Context, drops map[harness.Link]float64) error {
	if len(drops) > 0 {
		if err := c.disturb(ctx, "add", c.faults.dropping(drops)); err != nil {
			return err
		}
	}
	return c.admit(ctx, c.node(len(c.nodes)+1))
}

func (c *Cluster) node(number int) Role { return c.role("node"+strconv.Itoa(number), number) }

func (c *Cluster) role(name string, node int) Role {
	switch {
	case c.options.Contestant != nil:
		return Role{name, node, Contestant}
	case c.spec.Member != "":
		return Role{name, node, Member}
	case node > 0 && c.options.Own.Has(node, c.spec.Nodes):
		return Role{name, node, Own}
	}
	return Role{name, node, c.options.Instead[name].Kind}
}

// admit starts new processes. Each node registers before the next one starts, so that the ring has the order
// of the names.
func (c *Cluster) admit(ctx context.Context, roles ...Role) error {
	seats, err := c.newSeats(ctx, roles...)
	if err != nil {
		return err
	}
	for i, r := range roles {
		p := &process{Role: r, down: true}
		if r.Node > c.spec.Nodes {
			p.seeds = only(c.nodes, running)
		}
		c.seat(p, seats[i])
		c.all, c.named[r.Name] = append(c.all, p), p
		if r.Node > 0 {
			c.nodes = append(c.nodes, p)
		}
	}
	c.Monitor.HostPort, c.Provider.HostPort = c.HostPort(harness.Monitor), c.HostPort(harness.Provider)
	added := c.all[len(c.all)-len(roles):]
	for _, p := range added {
		if err := c.launch(ctx, p); err != nil {
			return err
		}
		if err := pollhook.Do(ctx, func() error { return c.register(ctx, p) }); err != nil {
			return err
		}
		if err := c.typeLines(); err != nil {
			return err
		}
	}
	return c.tell(true, added)
}

// newSeats asks the ground for seats, which may take as long as creating containers.
func (c *Cluster) newSeats(ctx context.Context, roles ...Role) (seats []Seat, err error) {
	err = pollhook.Do(ctx, func() (err error) {
		seats, err = c.options.Ground.Seat(ctx, roles...)
		return err
	})
	return seats, err
}

func (c *Cluster) seat(p *process, s Seat) {
	p.Seat = s
	c.seats.Store(s.hostport(), s)
}

// register waits until the provider has registered a node, unless a fault keeps the node from it.
func (c *Cluster) register(ctx context.Context, p *process) error {
	switch {
	case p.Node == 0 || c.spec.Alone() || c.lossToProvider(p) >= harness.HeavyLoss:
		return nil
	case p.Kind != Own:
		err := c.AwaitAskedIn(ctx, p.Name, p.address())
		if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil && c.lossToProvider(p) > 0 {
			return nil // the script's loss explains it, and the node keeps trying
		}
		return err
	}
	err := c.AwaitOwn(ctx, c, p.Name)
	if errors.Is(err, harness.ErrEnded) {
		return err // Ended has added the output
	}
	return c.blame(ctx, p, err)
}

// saveLimit is the time limit for ending the processes and saving their files.
const saveLimit = 3 * time.Minute

// Close implements [harness.Cluster].
func (c *Cluster) Close() error { return c.close() }

// remove ends all processes, saves their files and closes the ground. It also works after a failed start, and after
// the run's context has ended.
func (c *Cluster) remove() error {
	ctx, cancel := context.WithTimeout(context.Background(), saveLimit)
	defer cancel()
	if c.client != nil {
		c.client.Close()
	}
	recorded := only(c.all, func(p *process) bool { return !p.down && c.record(p, p.lives) != "" })
	_ = c.end(ctx, place.Interrupt, recorded) // completes the records; incomplete ones are still readable
	err := errors.Join(c.end(ctx, place.Kill, c.all), c.save(ctx), c.options.Ground.Close())
	c.followers.Wait()
	return errors.Join(err, os.RemoveAll(c.secrets.Folder))
}
