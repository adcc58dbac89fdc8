package scenario

import (
	"context"
	"slices"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/timeline"
)

func (c *commands) kill(l line) error {
	if c.plan.options.Power {
		return c.unplug(l)
	}
	lost, err := c.names.onMachines(l.args)
	if err != nil {
		return err
	}
	// The nodes of a machine lose power with it, if the backend can do that. Some of them may have ended before.
	unplugging, canUnplug := c.cluster.(harness.Unplugging)
	needNoKill := without(lost, func(node string) bool { return !canUnplug && !c.timeline.HasEnded(node) })
	return c.signal(l, timeline.Kill, func(ctx context.Context, names ...string) error {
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
func (c *commands) unplug(l line) error {
	return c.signal(l, timeline.Unplug, func(ctx context.Context, names ...string) error {
		cluster, ok := c.cluster.(harness.Unplugging)
		if !ok || !c.plan.options.Holds("unplug") {
			c.findings.setCaveat("unplug: here the process ends, but its machine still answers; " +
				"sim, docker, and local as root on Linux are silent")
		}
		if ok {
			return cluster.Unplug(ctx, names...)
		}
		return c.cluster.Kill(ctx, names...)
	})
}

func (c *commands) interrupt(l line) error {
	return c.signal(l, timeline.Interrupt, c.cluster.Interrupt)
}

func (c *commands) pause(l line) error {
	return c.signal(l, timeline.Pause, c.ifRunning(c.cluster.Pause))
}

func (c *commands) resume(l line) error {
	return c.signal(l, timeline.Resume, c.ifRunning(c.cluster.Resume))
}

func (c *commands) ifRunning(send func(context.Context, ...string) error) func(context.Context, ...string) error {
	return func(ctx context.Context, names ...string) error {
		return send(ctx, without(names, func(n string) bool { return c.timeline.HasEnded(n) && !c.timeline.HasLeft(n) })...)
	}
}

// signal calls send with the processes that a line names.
func (c *commands) signal(l line, verb timeline.Verb, send func(context.Context, ...string) error) error {
	names, err := c.targets(l.args)
	if err != nil {
		return err
	}
	c.log.say("%s %s", verb, describe(l.args, names))
	err = c.act(l, timeline.Action{Verb: verb, Processes: names}, func() error { return send(c.ctx, names...) })
	return prefixed(line{string(verb), names}.String(), err)
}

// targets returns the processes that an action names. It also polls once more, so that earlier verdicts are judged by
// the state before the action.
func (c *commands) targets(args []string) ([]string, error) {
	names, err := c.names.processes(args)
	if err != nil {
		return nil, err
	}
	return names, c.poller.poll()
}
