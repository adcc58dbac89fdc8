package scenario

import (
	"context"
	"fmt"
	"slices"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/timeline"
)

func (c *actionRunner) kill(l line, a timeline.Action) error {
	if c.setup.options.Power {
		a.Verb = timeline.Unplug
		return c.unplug(l, a)
	}
	lost, err := c.names.onMachines(l.args)
	if err != nil {
		return err
	}
	// The nodes of a machine lose power with it, if the backend can do that. Some of them may have ended before.
	unplugging, canUnplug := c.cluster.(harness.Unplugging)
	needNoKill := without(lost, func(node string) bool { return !canUnplug && !c.timeline.HasEnded(node) })
	return c.signal(l, a, func(ctx context.Context, names ...string) error {
		if canUnplug && len(lost) > 0 {
			if err := unplugging.Unplug(ctx, lost...); err != nil {
				return err
			}
		}
		if names = without(names, func(n string) bool { return slices.Contains(needNoKill, n) }); len(names) == 0 {
			return nil
		}
		return c.cluster.Kill(ctx, names...)
	})
}

// unplug ends processes together with their machines.
func (c *actionRunner) unplug(l line, a timeline.Action) error {
	return c.signal(l, a, func(ctx context.Context, names ...string) error {
		cluster, ok := c.cluster.(harness.Unplugging)
		if !ok || !c.setup.options.Holds("unplug") {
			c.findings.setCaveat("unplug: here the process ends, but its machine still answers; " +
				"sim, docker, and local on Linux are silent")
		}
		if ok {
			return cluster.Unplug(ctx, names...)
		}
		return c.cluster.Kill(ctx, names...)
	})
}

// leave shuts nodes down gracefully. That can take seconds, so the verdicts are watched meanwhile.
func (c *actionRunner) leave(l line, a timeline.Action) error {
	cluster, ok := c.cluster.(harness.Leaving)
	if !ok {
		return fmt.Errorf("leave: %w: its nodes cannot shut down gracefully", harness.ErrUnsupported)
	}
	return c.signal(l, a, func(_ context.Context, nodes ...string) error {
		return cluster.Leave(c.pollMeanwhile(nodes), nodes...)
	})
}

// signalSender sends a signal to processes.
type signalSender func(ctx context.Context, names ...string) error

// unlessDead leaves out the processes that were killed, to which a real backend can send no signal.
func (c *actionRunner) unlessDead(send signalSender) signalSender {
	return func(ctx context.Context, names ...string) error {
		return send(ctx, without(names, func(n string) bool { return c.timeline.HasEnded(n) && !c.timeline.HasLeft(n) })...)
	}
}

// signal calls send with the processes of an action.
func (c *actionRunner) signal(l line, a timeline.Action, send signalSender) error {
	c.log.say("%s %s", a.Verb, describe(l.args, a.Processes))
	err := c.act(a, func() error { return send(c.ctx, a.Processes...) })
	return prefixed(line{string(a.Verb), a.Processes}.String(), err)
}
