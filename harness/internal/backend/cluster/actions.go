package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/harness/internal/backend/place"
	"gossiprpc/harness/internal/support/pollhook"
)

// interruptLimit is how long a process may take to end after a Ctrl-C.
const interruptLimit = 5 * time.Second

// leaveLimit is how long a node may take to end after SIGTERM. Docker allows the same time.
const leaveLimit = 10 * time.Second

// Kill implements [harness.Cluster].
func (c *Cluster) Kill(ctx context.Context, names ...string) error {
	return c.with(names, func(ps []*process) error { return c.end(ctx, place.Kill, ps) })
}

// Interrupt implements [harness.Cluster].
func (c *Cluster) Interrupt(ctx context.Context, names ...string) error {
	return c.with(names, func(ps []*process) error { return c.end(ctx, place.Interrupt, only(ps, running)) })
}

// Leave implements [harness.Leaving]. It returns when the nodes that are not paused have ended.
func (c *Cluster) Leave(ctx context.Context, nodes ...string) error {
	return c.with(nodes, func(ps []*process) error {
		if i := slices.IndexFunc(ps, func(p *process) bool { return p.Kind != Ours }); i >= 0 {
			return fmt.Errorf("%w: %s runs another program, which announces no departure; write kill instead",
				harness.ErrUnsupported, ps[i].Name)
		}
		ps = only(ps, running)
		if err := takeDown(place.Terminate, ps); err != nil {
			return err
		}
		for _, p := range ps {
			p.left = true
		}
		ending := only(ps, func(p *process) bool { return !p.paused })
		return pollhook.Do(ctx, func() error { return c.awaitEnd(ctx, ending, leaveLimit, "SIGTERM") })
	})
}

// Unplug implements [harness.Unplugging]. If the ground cannot drop packets, Unplug stops the processes for ever.
// Their machines then accept connections, but no call gets an answer. Windows cannot do that, and kills them.
func (c *Cluster) Unplug(ctx context.Context, names ...string) error {
	return c.with(names, func(ps []*process) error {
		if c.dropsPackets() {
			if err := c.plug(ctx, false, ps); err != nil {
				return err
			}
			return c.end(ctx, place.Kill, ps)
		}
		err := signal(place.Stop, ps)
		if errors.Is(err, harness.ErrUnsupported) {
			return c.end(ctx, place.Kill, ps)
		}
		for _, p := range ps {
			p.down = true
		}
		return err
	})
}

// Restart implements [harness.Cluster].
func (c *Cluster) Restart(ctx context.Context, names ...string) error {
	return c.with(names, func(ps []*process) error {
		if err := c.end(ctx, place.Kill, ps); err != nil {
			return err
		}
		if err := c.plug(ctx, true, ps); err != nil {
			return err
		}
		for _, nodes := range []bool{false, true} { // servers first: a Python node exits without a monitor
			if err := c.launch(ctx, only(ps, func(p *process) bool { return (p.Node > 0) == nodes })...); err != nil {
				return err
			}
		}
		return errors.Join(c.typeLines(), c.tell(true, ps))
	})
}

// Pause implements [harness.Cluster].
func (c *Cluster) Pause(_ context.Context, names ...string) error { return c.hold(place.Stop, names) }

// Resume implements [harness.Cluster].
func (c *Cluster) Resume(_ context.Context, names ...string) error {
	return c.hold(place.Continue, names)
}

func (c *Cluster) hold(s place.Signal, names []string) error {
	return c.with(names, func(ps []*process) error {
		if i := slices.IndexFunc(ps, func(p *process) bool { return p.down && !p.left }); i >= 0 {
			return fmt.Errorf("%s is not running", ps[i].Name)
		}
		if err := signal(s, ps); err != nil {
			return err
		}
		for _, p := range ps {
			p.paused = s == place.Stop
		}
		return nil
	})
}

// Menu implements [harness.Cluster].
func (c *Cluster) Menu(_ context.Context, line string) error {
	p := c.named[harness.Monitor]
	if p == nil || p.down {
		return errors.New("the monitor is not running")
	}
	if _, err := fmt.Fprintln(p.last.In, line); err != nil {
		return fmt.Errorf("type at the monitor's menu: %w", err)
	}
	return nil
}

// with calls do with the named processes. It returns an error if a name is unknown.
func (c *Cluster) with(names []string, do func([]*process) error) error {
	ps := make([]*process, len(names))
	for i, name := range names {
		if ps[i] = c.named[name]; ps[i] == nil {
			return fmt.Errorf("there is no %s in this cluster", name)
		}
	}
	return do(ps)
}

// end sends a signal to all processes first, and only then waits until they have ended.
func (c *Cluster) end(ctx context.Context, s place.Signal, ps []*process) error {
	ps = only(ps, func(p *process) bool { return p.last != nil })
	if err := takeDown(s, ps); err != nil {
		return err
	}
	if s != place.Interrupt {
		return c.awaitEnd(ctx, ps, live.Patience, "SIGKILL")
	}
	if err := signal(place.Continue, only(ps, func(p *process) bool { return p.paused })); err != nil {
		return err
	}
	return c.awaitEnd(ctx, ps, interruptLimit, "a Ctrl-C")
}

// takeDown sends a signal that ends processes, and marks them as down.
func takeDown(s place.Signal, ps []*process) error {
	for _, p := range ps {
		if u, err := p.usage(); err == nil { // an error means that the process has just exited
			p.spent = u.CPU
		}
	}
	if err := signal(s, ps); err != nil {
		return err
	}
	for _, p := range ps {
		p.down = true
	}
	return nil
}

// awaitEnd waits until processes have ended. cause names their signal in the error.
func (c *Cluster) awaitEnd(ctx context.Context, ps []*process, limit time.Duration, cause string) error {
	late := time.After(limit)
	for _, p := range ps {
		select {
		case <-p.last.Ended:
			if err := c.setEnded(p, true); err != nil {
				return err
			}
		case <-ctx.Done():
			return ctx.Err()
		case <-late:
			return harness.Unmet(fmt.Errorf("%s is still running %s after %s", p.Name, limit, cause))
		}
	}
	return nil
}

func (c *Cluster) setEnded(p *process, ended bool) error {
	if g, ok := c.options.Ground.(Relayed); ok {
		return g.SetEnded(p.Name, ended)
	}
	return nil
}

// signal sends a signal to processes. Those in one place get it at the same instant.
func signal(s place.Signal, ps []*process) (failed error) {
	byPlace := map[place.Place][]*place.Process{}
	for _, p := range ps {
		if p.last != nil {
			byPlace[p.Place] = append(byPlace[p.Place], p.last)
		}
	}
	for at, to := range byPlace {
		if err := at.Signal(s, to...); at.Lost() == nil { // the processes of a lost place have ended
			failed = errors.Join(failed, err)
		}
	}
	return failed
}
