package swarm

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/moby/moby/client"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/cluster"
	"gossiprpc/harness/internal/backend/dockerio"
	"gossiprpc/harness/internal/backend/place"
)

// ground gives each process a shell in its task of a stack.
type ground struct {
	backend *Backend
	engine  *client.Client
	spec    harness.ClusterSpec

	deployed bool
	shells   []*place.Shell
}

// Seat implements [cluster.Ground].
func (g *ground) Seat(ctx context.Context, roles ...cluster.Role) (seats []cluster.Seat, _ error) {
	if !g.deployed {
		g.deployed = true
		// The stack gets no key, because the cluster gives it to each process.
		if err := g.backend.deploy(ctx, g.spec, "", true); err != nil {
			return nil, err
		}
	}
	for _, r := range roles {
		shell, err := g.enter(ctx, r.Name)
		if err != nil {
			return nil, err
		}
		g.shells = append(g.shells, shell)
		seat := cluster.Seat{
			Place: shell, Host: r.Name, Port: r.UsualPort(), Near: "127.0.0.1", Command: []string{r.Program()},
		}
		if r.Node == 0 {
			seat.Host += serverSuffix
		} else if g.spec.Alone() { // the stack's variables name a monitor
			seat.Flags = []string{"--monitor="}
		}
		seats = append(seats, seat)
	}
	return seats, nil
}

// enter opens a shell in the task of a process.
func (g *ground) enter(ctx context.Context, name string) (*place.Shell, error) {
	container, err := g.backend.awaitTask(ctx, g.engine, name)
	if err != nil {
		return nil, err
	}
	_, conn, err := dockerio.Exec(ctx, g.engine, container, "", "bash")
	if err != nil {
		return nil, fmt.Errorf("exec in the task of %s: %w", name, err)
	}
	shell := &place.Shell{Name: "the task of " + name, Run: g.spec.Dir, Temp: "/tmp"}
	return shell, shell.Connect(ctx, dockerio.Link(conn))
}

// Close implements [cluster.Ground]. It removes the stack.
func (g *ground) Close() (err error) {
	var closing sync.WaitGroup
	for _, shell := range g.shells {
		closing.Go(shell.Close)
	}
	closing.Wait()
	if g.deployed {
		err = g.backend.down(context.Background(), g.engine) // also after the run's context has ended
	}
	return errors.Join(err, g.engine.Close())
}
