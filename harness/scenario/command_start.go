package scenario

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/harness/internal/support/pollhook"
)

// recordStart adds the cluster's start to the timeline. Then it applies the run's message loss, and assigns the nodes
// to machines.
func (c *actionRunner) recordStart(l line) error {
	a := timeline.Action{Verb: timeline.Start, Command: l.String(), Processes: c.setup.spec.WithServers(c.cluster.Nodes())}
	c.timeline.Begin(c.log.began, a)
	err := c.poller.reachMonitor()
	c.timeline.End(c.cluster.Now(), c.cluster.Now())
	if loss := c.setup.options.Loss; err == nil && loss > 0 {
		err = c.run(line{"loss", []string{strconv.FormatFloat(loss, 'g', -1, 64)}})
	}
	if err != nil {
		return err
	}
	return c.place(c.setup.spec.Machines)
}

func (c *actionRunner) restart(l line, a timeline.Action) error {
	names, began := a.Processes, c.cluster.Now()
	if slices.Contains(names, harness.Monitor) {
		if err := c.poller.beginMenu(""); err != nil {
			return err
		}
	}
	c.log.say("restart %s", describe(l.args, names))
	step := c.timeline.Begin(c.cluster.Now(), a)
	if err := c.cluster.Restart(c.pollMeanwhile(names), names...); err != nil {
		c.timeline.Undo(c.cluster.Now(), step.Nodes...)
		return fmt.Errorf("restart %s: %w", strings.Join(names, " "), err)
	}
	c.endStart(step, began)
	return nil
}

// add starts one more node.
func (c *actionRunner) add(a timeline.Action) error {
	growing, ok := c.cluster.(harness.Growing)
	if !ok {
		return fmt.Errorf("add: %w: its clusters cannot grow", harness.ErrUnsupported)
	}
	name := a.Processes[0]
	c.log.say("add %s", name)
	a.Inherited, a.Groups = c.timeline.State().Inherited(name), c.timeline.State().GroupsWith(name)
	step := c.timeline.Begin(c.cluster.Now(), a)
	err := growing.Add(c.pollMeanwhile(step.Nodes), c.timeline.State().Drops(name))
	if err == nil && a.Groups != nil {
		err = c.cluster.Partition(c.ctx, a.Groups...)
	}
	for _, inherited := range a.Inherited {
		if err == nil && syntax.Lookup(string(inherited.Verb)).Has(syntax.SimOnly) {
			err = c.cluster.(simulatedCluster).World().Apply(inherited)
		}
	}
	var created []string
	if slices.Contains(c.cluster.Nodes(), name) { // also after an error, so that the node can be restarted
		created = a.Processes
		c.names.add(name, c.cluster.Address(name))
		err = errors.Join(err, c.place(c.names.wanted))
	}
	if err != nil {
		c.timeline.Undo(c.cluster.Now(), created...)
		return fmt.Errorf("add %s: %w", name, err)
	}
	c.endStart(step, step.At)
	return nil
}

// pollMeanwhile returns the context for starting or ending processes. It makes the backend poll the verdicts during
// that action, which can take longer than T_fail on a busy machine.
func (c *actionRunner) pollMeanwhile(names []string) context.Context {
	if slices.Contains(names, harness.Monitor) && !isVirtual(c.cluster) { // a real one cannot be asked while it starts
		return c.ctx
	}
	return pollhook.Every(c.ctx, c.setup.pollInterval(), func() {
		_ = c.poller.poll() // it fails only if the run's context has ended, which the backend reports too
	})
}

// endStart records that processes have started. For nodes, limits usually count from the beginning of the start. A
// slow start is the machine's fault, so they count from its end instead. The simulator has no slow machine.
func (c *actionRunner) endStart(step *timeline.Step, began time.Time) {
	now := c.cluster.Now()
	slow := !isVirtual(c.cluster) && now.Sub(began) > c.setup.spec.Timing.Fail/2
	if slow {
		c.log.say("%s needed %s to start, which does not count as detection time", listed(step.Processes),
			seconds(now.Sub(began)))
	}
	if slow || len(step.Nodes) == 0 {
		began = now
	}
	c.timeline.End(now, began)
}
