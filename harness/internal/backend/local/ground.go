package local

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/cluster"
	"gossiprpc/harness/internal/backend/local/relay"
	"gossiprpc/harness/internal/backend/place"
)

// ground seats all processes on this machine, each with a port of its own.
type ground struct {
	backend  *Backend
	programs programs
	here     *place.Here
	locked   bool           // the processes use TLS
	relays   *relay.Network // nil: no relays
}

// Seat implements [cluster.Ground].
func (g *ground) Seat(ctx context.Context, roles ...cluster.Role) ([]cluster.Seat, error) {
	ports, err := FreePorts(ctx, 2*len(roles)) // the second half is for metrics
	if err != nil {
		return nil, err
	}
	seats := make([]cluster.Seat, len(roles))
	for i, r := range roles {
		flags, err := g.connect(r, ports[i])
		if err != nil {
			return nil, err
		}
		seats[i] = cluster.Seat{
			Place: g.here, Host: host, Near: host, Port: ports[i], Flags: append(flags, g.backend.Flags...),
		}
		if r.Kind == cluster.Ours {
			seats[i].Command = g.programs[r.Program()]
		}
		if g.backend.Metrics {
			seats[i].Metrics = hostport(ports[len(roles)+i])
		}
	}
	return seats, nil
}

// connect starts a process's relay if the cluster has relays, and returns the flags for the process's addresses.
// Behind a relay, a process listens on a loopback address of its own, and calls from it.
func (g *ground) connect(r cluster.Role, port int) (flags []string, err error) {
	if g.relays == nil {
		return []string{"--bind", host, "--advertise", host}, nil
	}
	ip := cmp.Or(map[string]string{harness.Monitor: "127.1.0.1", harness.Provider: "127.1.0.2"}[r.Name],
		fmt.Sprintf("127.2.%d.%d", r.Node>>8, r.Node&0xff))
	err = g.relays.Relay(relay.Process{
		Name: r.Name, Public: hostport(port), Own: net.JoinHostPort(ip, strconv.Itoa(port)), Node: r.Node > 0,
	})
	if err != nil {
		return nil, err
	}
	return []string{"--bind", ip, "--advertise", host, "--call-from", ip}, nil
}

// Disturb implements [cluster.Network].
func (g *ground) Disturb(_ context.Context, f cluster.Faults) error {
	if g.relays == nil {
		return nil // there is nothing to heal
	}
	lossy := func(share float64) bool { return 0 < share && share < 1 }
	if g.locked && (f.Loss > 0 || slices.ContainsFunc(slices.Collect(maps.Values(f.Drops)), lossy)) {
		return fmt.Errorf("loss: %w: with TLS, messages cannot be told apart from other calls; BACKEND=docker loses packets",
			harness.ErrUnsupported)
	}
	g.relays.Partition(f.Sides)
	g.relays.Lose(f.Loss)
	g.relays.Drop(f.Drops)
	return g.relays.Unplug(f.Unplugged)
}

// SetEnded implements [cluster.Relayed].
func (g *ground) SetEnded(name string, ended bool) error {
	if g.relays == nil {
		return nil
	}
	return g.relays.SetEnded(name, ended)
}

// Close implements [cluster.Ground].
func (g *ground) Close() error {
	if g.relays != nil {
		g.relays.Close()
	}
	return nil
}
