package scenario

import (
	"slices"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/inject"
	"gossiprpc/harness/internal/script/timeline"
)

func (c *actionRunner) kill(l line, a timeline.Action) error {
	if c.setup.options.Power {
		a.Verb = timeline.Unplug
		return c.signal(l, a, c.send)
	}
	lost, err := c.names.onMachines(l.args)
	if err != nil {
		return err
	}
	// The nodes of a machine lose power with it, if the backend can do that. Some of them may have ended before.
	_, canUnplug := c.cluster.(harness.Unplugging)
	needNoKill := without(lost, func(node string) bool { return !canUnplug && !c.timeline.HasEnded(node) })
	return c.signal(l, a, func(a timeline.Action) error {
		if canUnplug && len(lost) > 0 {
			if err := inject.Apply(c.ctx, c.cluster, timeline.Action{Verb: timeline.Unplug, Processes: lost}); err != nil {
				return err
			}
		}
		a.Processes = without(a.Processes, func(n string) bool { return slices.Contains(needNoKill, n) })
		if len(a.Processes) == 0 {
			return nil
		}
		return c.send(a)
	})
}

// send carries out an action on processes.
func (c *actionRunner) send(a timeline.Action) error {
	ctx := c.ctx
	switch a.Verb {
	case timeline.Pause, timeline.Resume: // a real backend can send no signal to a process that was killed
		a.Processes = without(a.Processes, func(n string) bool { return c.timeline.HasEnded(n) && !c.timeline.HasLeft(n) })
	case timeline.Leave: // it can take seconds, so the verdicts are watched meanwhile
		ctx = c.pollMeanwhile(a.Processes)
	case timeline.Unplug:
		if _, ok := c.cluster.(harness.Unplugging); !ok {
			a.Verb = timeline.Kill
		}
		if a.Verb == timeline.Kill || !c.setup.options.Holds("unplug") {
			c.findings.setCaveat("unplug: here the process ends, but its machine still answers; " +
				"sim, docker, and local on Linux are silent")
		}
	}
	return inject.Apply(ctx, c.cluster, a)
}

// signal records an action on processes, and calls send to carry it out.
func (c *actionRunner) signal(l line, a timeline.Action, send func(timeline.Action) error) error {
	c.log.say("%s %s", a.Verb, describe(l.args, a.Processes))
	return prefixed(line{string(a.Verb), a.Processes}.String(), c.act(a, func() error { return send(a) }))
}
