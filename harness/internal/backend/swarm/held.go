package swarm

import (
	"context"
	_ "embed" // for held.yml
	"fmt"
	"io"
	"net"
	"slices"

	"golang.org/x/sync/errgroup"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/docker"
	"gossiprpc/harness/internal/backend/live"
)

//go:embed held.yml
var heldFile []byte

// goAhead ends the wait of a task from held.yml. Whichever side comes first makes the pipe.
const goAhead = "mkfifo /dev/shm/start 2>/dev/null; : >/dev/shm/start"

// release lets tasks run their commands, and waits until these listen. The provider goes first, so that the nodes
// find it.
func (c *stackCluster) release(ctx context.Context, tasks map[string]task) error {
	for _, nodes := range []bool{false, true} {
		g, ctx := errgroup.WithContext(ctx)
		for name, t := range tasks {
			if slices.Contains(c.names, name) == nodes {
				g.Go(func() error { return c.releaseTask(ctx, name, t) })
			}
		}
		if err := g.Wait(); err != nil {
			return err
		}
	}
	return nil
}

func (c *stackCluster) releaseTask(ctx context.Context, name string, t task) error {
	if name != harness.Monitor { // a script never ends it, so it is not held
		if err := c.exec(ctx, t, "sh", "-c", goAhead); err != nil {
			return fmt.Errorf("start %s: %w", name, err)
		}
	}
	return live.Poll(ctx, name+" to listen", func() (bool, error) {
		if conn, err := new(net.Dialer).DialContext(ctx, "tcp", t.hostPort(name)); err == nil {
			return true, conn.Close()
		}
		over, err := c.over(ctx, t)
		if over {
			err = fmt.Errorf("%s did not start: see %s.log", name, name)
		}
		return false, err
	})
}

// exec runs a command in a task's container, and waits for its end.
func (c *stackCluster) exec(ctx context.Context, t task, command ...string) error {
	_, conn, err := docker.Exec(ctx, c.engine, t.container, command...)
	if err != nil {
		return fmt.Errorf("run %v in container %.12s: %w", command, t.container, err)
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, conn.Close)()
	_, err = io.Copy(io.Discard, conn.Reader)
	return err
}
