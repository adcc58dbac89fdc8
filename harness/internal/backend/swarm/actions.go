package swarm

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/moby/moby/client"
	"golang.org/x/sync/errgroup"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/harness/internal/support/pollhook"
)

// Kill implements [harness.Cluster].
func (c *stackCluster) Kill(ctx context.Context, names ...string) error {
	return c.end(ctx, "SIGKILL", names)
}

// Interrupt implements [harness.Cluster].
func (c *stackCluster) Interrupt(ctx context.Context, names ...string) error {
	return c.end(ctx, "SIGINT", names)
}

// Leave implements [harness.Leaving]. A paused node gets the signal when it is resumed, because Docker would wake it.
func (c *stackCluster) Leave(ctx context.Context, nodes ...string) error {
	var awake []string
	for _, name := range nodes {
		t, running := c.running[name]
		if c.paused[name] {
			c.leaving[name] = t
			delete(c.running, name)
			delete(c.paused, name)
		} else if running {
			awake = append(awake, name)
		}
	}
	return c.end(ctx, "SIGTERM", awake)
}

// end ends processes by a signal, and saves their output, because Swarm keeps only the last few tasks.
func (c *stackCluster) end(ctx context.Context, signal string, names []string) error {
	if slices.Contains(names, harness.Monitor) {
		return fmt.Errorf("end %s: %w: its menu would be lost", harness.Monitor, harness.ErrUnsupported)
	}
	for _, name := range names {
		if t, ok := c.leaving[name]; ok {
			c.running[name] = t
			delete(c.leaving, name)
		}
	}
	return c.each(ctx, names, func(ctx context.Context, name string, t task) error {
		if _, err := c.engine.ContainerKill(ctx, t.container, client.ContainerKillOptions{Signal: signal}); err != nil {
			return err
		}
		if err := live.Poll(ctx, name+" to end at "+signal, func() (bool, error) { return c.over(ctx, t) }); err != nil {
			return err
		}
		return c.saveLog(ctx, t.container, name)
	}, func(name string) {
		c.ended[c.running[name].container] = true
		delete(c.running, name)
		delete(c.paused, name)
	})
}

// over reports whether a task has ended.
func (c *stackCluster) over(ctx context.Context, t task) (bool, error) {
	found, err := c.engine.ContainerInspect(ctx, t.container, client.ContainerInspectOptions{})
	if cerrdefs.IsNotFound(err) {
		return true, nil
	}
	if err != nil {
		return false, fmt.Errorf("inspect container %s: %w", t.container, err)
	}
	return !found.Container.State.Running, nil
}

// each calls do for several tasks at the same time. When all calls have succeeded, it calls then
// for each task. It skips tasks that have ended.
func (c *stackCluster) each(ctx context.Context, names []string, do func(context.Context, string, task) error,
	then func(name string),
) error {
	g, ctx := errgroup.WithContext(ctx)
	for _, name := range names {
		t, ok := c.running[name]
		if !ok {
			continue
		}
		g.Go(func() error {
			if err := do(ctx, name, t); err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
			return nil
		})
	}
	if err := g.Wait(); err != nil {
		return err
	}
	for _, name := range names {
		if _, ok := c.running[name]; ok {
			then(name)
		}
	}
	return nil
}

// Restart kills the processes that are still running, and starts them in their next tasks.
func (c *stackCluster) Restart(ctx context.Context, names ...string) error {
	if err := c.Kill(ctx, names...); err != nil {
		return err
	}
	var tasks map[string]task
	err := pollhook.Do(ctx, func() (err error) {
		if tasks, err = c.awaitTasks(ctx, names); err != nil {
			return err
		}
		return c.release(ctx, tasks)
	})
	if err == nil {
		c.note(tasks)
	}
	return err
}

// Pause implements [harness.Cluster].
func (c *stackCluster) Pause(ctx context.Context, names ...string) error {
	names = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return c.paused[name] })
	return c.each(ctx, names, func(ctx context.Context, _ string, t task) error {
		_, err := c.engine.ContainerPause(ctx, t.container, client.ContainerPauseOptions{})
		return err
	}, func(name string) { c.paused[name] = true })
}

// Resume implements [harness.Cluster].
func (c *stackCluster) Resume(ctx context.Context, names ...string) error {
	paused := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !c.paused[name] })
	if err := c.each(ctx, paused, func(ctx context.Context, _ string, t task) error {
		_, err := c.engine.ContainerUnpause(ctx, t.container, client.ContainerUnpauseOptions{})
		return err
	}, func(name string) { delete(c.paused, name) }); err != nil {
		return err
	}
	leaving := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return c.leaving[name].container == "" })
	return c.end(ctx, "SIGTERM", leaving) // last, because it waits until they have ended
}

// Partition implements [harness.Cluster].
func (c *stackCluster) Partition(context.Context, ...[]string) error {
	return fmt.Errorf("partition: %w: a task cannot leave its service's network", harness.ErrUnsupported)
}

// Loss implements [harness.Cluster].
func (c *stackCluster) Loss(context.Context, float64) error {
	return fmt.Errorf("loss: %w: the stack's network cannot drop messages", harness.ErrUnsupported)
}

// Heal implements [harness.Cluster]. There is nothing to heal.
func (c *stackCluster) Heal(context.Context) error { return nil }

// Ended implements [live.Processes].
func (c *stackCluster) Ended() error {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	tasks, err := c.tasks(ctx)
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(c.running)) {
		if t := c.running[name]; tasks[name].container != t.container {
			return fmt.Errorf("%s %w: its container %.12s no longer runs", name, harness.ErrEnded, t.container)
		}
	}
	return nil
}

// poll is like [live.PollFor], with a longer polling interval for the slow steps of an
// orchestrator.
func poll(ctx context.Context, what string, limit time.Duration, done func() (bool, error)) error {
	return live.PollFor(ctx, what, limit, 200*time.Millisecond, done)
}
