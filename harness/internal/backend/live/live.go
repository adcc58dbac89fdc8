// Package live has the code that the backends with real processes share. It waits in real time,
// queries the monitor and the provider by XML-RPC, and finds out from the monitor's states.json
// which nodes have heard of each other.
package live

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"gossiprpc/harness"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
)

// Patience is the time limit for steps that do not depend on the cluster's intervals, such as a
// process starting to listen or a node registering with the provider.
const Patience = 60 * time.Second

// pollEvery is the default polling interval.
const pollEvery = 20 * time.Millisecond

// Servers has the monitor and the provider of a running cluster. Clusters embed it, because it
// implements a part of harness.Cluster.
type Servers struct {
	Monitor   wire.Monitor
	Provider  wire.Provider
	Processes Processes

	renewal *contactsSinceCut // nil until the first link is cut
	unrest  *harness.Unrest   // the last result of Unsettled
}

// Processes are the queries and actions that depend on the kind of cluster.
type Processes interface {
	// Ended returns an error if a process has ended by itself.
	Ended() error
	// Running lists the nodes that the harness has not ended.
	Running() []Node
	// Menu enters a line at the monitor's menu.
	Menu(ctx context.Context, line string) error
	// RemoveStates removes or empties the monitor's states.json. ReadStates returns its content,
	// or nothing if it does not exist.
	RemoveStates(ctx context.Context) error
	ReadStates(ctx context.Context) ([]byte, error)
	// Awaits returns the reason why a running node is not settled, or "" if it is: see [Awaits].
	Awaits(ctx context.Context, name string) (string, error)
	// View returns what a running node thinks of the others, if the nodes decide by themselves.
	View(ctx context.Context, name string) (harness.View, error)
}

// Now returns the wall clock's time.
func (s *Servers) Now() time.Time { return time.Now() }

// Wait waits for the duration d. It returns an error if a process has ended by itself in the
// meantime.
func (s *Servers) Wait(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
	case <-ctx.Done():
		return ctx.Err()
	}
	return s.Processes.Ended()
}

// Signs implements [harness.Sensing]. An original monitor reports only which nodes it considers
// alive.
func (s *Servers) Signs(ctx context.Context) ([]gossip.Address, error) {
	status, err := s.Monitor.Status(ctx)
	if fault := (*xmlrpc.Fault)(nil); errors.As(err, &fault) {
		live, _, err := s.AliveDead(ctx)
		return live, err
	}
	var living []gossip.Address
	for _, n := range status.Nodes {
		if !n.Failed && !n.Missing {
			living = append(living, n.Address)
		}
	}
	return living, err
}

// SuspectMatrix returns a row for each observer, in join order.
func (s *Servers) SuspectMatrix(ctx context.Context) ([][]int, error) {
	return s.Monitor.SuspectMatrix(ctx)
}

// MonitorHostPort returns the monitor's address, for callers that query it directly.
func (s *Servers) MonitorHostPort() string { return s.Monitor.HostPort }

// AwaitAskedIn waits until the provider has registered the node.
func (s *Servers) AwaitAskedIn(ctx context.Context, name string, a gossip.Address) error {
	return Poll(ctx, name+" to register with the provider", func() (bool, error) {
		if err := s.Processes.Ended(); err != nil {
			return false, err
		}
		members, err := s.members(ctx)
		return err == nil && slices.Contains(members, a), nil
	})
}

// ownPatience is how long a node that the user wrote may take from listening to registering.
const ownPatience = 30 * time.Second

// AwaitOwn is like AwaitAskedIn, for a node that the user wrote. Its errors say what the user may have
// got wrong.
func (s *Servers) AwaitOwn(ctx context.Context, c harness.Cluster, node string) error {
	want := c.Address(node)
	err := PollFor(ctx, node+" to register with the provider", ownPatience, pollEvery, func() (bool, error) {
		if err := s.Processes.Ended(); err != nil {
			return false, err
		}
		members, err := s.members(ctx)
		if err == nil && slices.Contains(members, want) {
			return true, nil
		}
		for _, a := range members { // none if the provider has not answered
			if !slices.ContainsFunc(c.Nodes(), func(n string) bool { return c.Address(n) == a }) {
				return false, fmt.Errorf("%s has registered with the provider as %s, want %s, which is {name} in the command",
					node, a, want)
			}
		}
		return false, nil
	})
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("%s has not registered with the provider within %v", node, ownPatience)
	}
	return err
}

// Poll calls done until it returns true or an error, for at most [Patience].
func Poll(ctx context.Context, what string, done func() (bool, error)) error {
	return PollFor(ctx, what, Patience, pollEvery, done)
}

// PollFor calls done at the given interval until it returns true or an error, for at most limit.
func PollFor(ctx context.Context, what string, limit, every time.Duration, done func() (bool, error)) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for tick := time.Tick(every); ; {
		if ok, err := done(); ok || err != nil {
			return err
		}
		select {
		case <-tick:
		case <-ctx.Done():
			return fmt.Errorf("waiting for %s: %w", what, ctx.Err())
		}
	}
}
