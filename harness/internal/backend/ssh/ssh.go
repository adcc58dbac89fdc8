// Package ssh runs clusters on computers that the user can reach with the ssh command. They need Linux and bash.
//
// The harness holds one connection to each computer. It carries the program, the commands, the queries and the
// logs. When it ends, the shell at its other end kills the processes and removes their folder.
//
// The run ends if a connection is lost while the computer's nodes should be running. To test a real power cut, let the
// script sleep before its "kill machine" line, and pull the plug a moment before the sleep ends. Times then count from
// that line.
package ssh

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/cluster"
)

// Backend starts clusters over SSH. It is safe for concurrent use.
type Backend struct {
	// Hosts are destinations for ssh, such as lab1 or user@lab3. The first one also runs the monitor and the provider.
	Hosts []string
	// FirstPort is the port of the first process, and the others have the next ones. If it is 0, it is random.
	FirstPort int
	// Program is the program gossiprpc for this machine. For other kinds of computers it is built.
	Program string
	// Follow copies flight records while they grow, for a live page.
	Follow bool
}

// Name returns "ssh".
func (*Backend) Name() string { return "ssh" }

// Cannot implements [harness.Limited].
func (*Backend) Cannot() []string { return []string{"partition", "cut", "loss"} }

// Available returns an error if the ssh command is missing, or if the list of hosts cannot be right.
func (b *Backend) Available(context.Context) error {
	if len(b.Hosts) == 0 {
		return errors.New("no computers, want HOSTS=lab1,lab2,user@lab3")
	}
	for i, name := range b.Hosts {
		if strings.HasPrefix(name, "-") {
			return fmt.Errorf("HOSTS has %q, want names such as lab1 or user@lab3; options belong in ssh's config", name)
		}
		if slices.Contains(b.Hosts[:i], name) {
			return fmt.Errorf("HOSTS has %s twice, want each computer once", name)
		}
	}
	_, err := exec.LookPath("ssh")
	return err
}

// Start implements [harness.Backend].
func (b *Backend) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	if err := b.Available(ctx); err != nil {
		return nil, err
	}
	if s.Machines > len(b.Hosts) {
		return nil, fmt.Errorf("too few machines: the script wants %d, and HOSTS has %d", s.Machines, len(b.Hosts))
	}
	return cluster.Retry(func() (*cluster.Cluster, error) {
		// Ports for outgoing connections begin at 32768, and might be taken while a node is down.
		g := &ground{firstPort: cmp.Or(b.FirstPort, 12000+rand.IntN(10000))}
		for _, name := range b.Hosts[:cmp.Or(s.Machines, min(len(b.Hosts), s.Nodes))] {
			g.hosts = append(g.hosts, &host{name: name, run: s.Dir, program: b.Program})
		}
		return cluster.Start(ctx, s, cluster.Options{Backend: b, Ground: g, Follow: b.Follow})
	})
}

// ground deals the nodes out to the hosts, like cards.
type ground struct {
	hosts     []*host
	firstPort int
}

// Seat implements [cluster.Ground].
func (g *ground) Seat(ctx context.Context, roles ...cluster.Role) (seats []cluster.Seat, err error) {
	if g.hosts[0].Shell == nil {
		if err := g.open(ctx); err != nil {
			return nil, err
		}
	}
	for _, r := range roles {
		h, port := g.hosts[max(0, r.Node-1)%len(g.hosts)], g.firstPort+1+r.Node
		if r.Name == harness.Monitor {
			port = g.firstPort
		}
		if h.Lost() != nil {
			if err := h.open(ctx); err != nil {
				return nil, err
			}
		}
		seats = append(seats, h.seat(r, port))
	}
	return seats, nil
}

// open prepares all hosts, and checks that each one can be called from the next.
func (g *ground) open(ctx context.Context) error {
	if err := g.each(func(_ int, h *host) error { return h.open(ctx) }); err != nil {
		return err
	}
	if err := chooseAddresses(ctx, g.hosts); err != nil {
		return err
	}
	return g.each(func(i int, h *host) error { return h.probe(ctx, g.firstPort+i, g.hosts[(i+1)%len(g.hosts)]) })
}

// atOnce limits the connections that are opened at the same time. A jump host drops more than ten.
const atOnce = 8

// each calls do for all hosts, and returns the errors of all.
func (g *ground) each(do func(int, *host) error) error {
	failed := make([]error, len(g.hosts))
	var calls errgroup.Group
	calls.SetLimit(atOnce)
	for i, h := range g.hosts {
		calls.Go(func() error { failed[i] = do(i, h); return nil })
	}
	return errors.Join(calls.Wait(), errors.Join(failed...))
}

// Close implements [cluster.Ground].
func (g *ground) Close() error {
	return g.each(func(_ int, h *host) error {
		if h.Shell != nil {
			h.Close()
		}
		return nil
	})
}
