package scenario

import (
	"errors"
	"fmt"
	"time"

	"gossiprpc/harness"
)

// converge waits until all verdicts are true and have stayed so for the time to hold.
func (c *verdictChecker) converge(args []string) error {
	untrue := map[string]func() (string, error){harness.Monitor: c.untrueVerdicts, "nodes": c.untrueViews}[args[0]]
	if untrue == nil {
		return fmt.Errorf("unknown word %q after converge, want monitor or nodes", args[0])
	}
	var spans [2]time.Duration
	for i, arg := range args[1:] {
		var err error
		if spans[i], err = c.bounds.ofReturns().durations().Parse(arg); err != nil {
			return err
		}
	}
	c.findings.countExpectation()
	from := originOf(c.timeline.LastChange())
	hold, right := spans[1], c.cluster.Now()
	limit, want := max(spans[0], right.Sub(from.at)), "within "+seconds(spans[0])
	if hold > 0 {
		want += ", and then for " + seconds(hold)
	}
	return from.explain(c.poller.untilFrom(from.at, "all verdicts to be true", limit+hold, func() (bool, string, error) {
		text, err := untrue()
		if text != "" {
			right = c.cluster.Now()
		}
		if after := right.Sub(from.at); text != "" && err == nil && after >= limit {
			err = unmetf("%s after %s, expected true verdicts %s", text, seconds(after), want)
		}
		return text == "" && c.cluster.Now().Sub(right) >= hold, text, err
	}))
}

// untrueVerdicts describes the monitor's wrong verdicts. A monitor that no node reaches need not find deaths.
func (c *verdictChecker) untrueVerdicts() (string, error) {
	t := c.timeline
	alive := t.Nodes(func(n string) bool { return t.Up(n) && !t.State().LosesMonitor(n) })
	dead := t.Nodes(func(n string) bool { return t.HasEnded(n) && t.Verdicts().Known[n] })
	text, _ := c.differs(alive, true) // the text includes the error
	if text == "" && len(alive) > 0 {
		text, _ = c.differs(dead, false)
	}
	return text, c.ctx.Err()
}

// untrueViews describes the first wrong opinion of a running node.
func (c *verdictChecker) untrueViews() (string, error) {
	deciding, ok := c.cluster.(harness.Deciding)
	if !ok || !c.setup.spec.Agree && !c.setup.spec.Alone {
		return "", errors.New("converge nodes: the nodes give no verdicts, want AGREE=on")
	}
	running := c.timeline.Nodes(c.timeline.Up)
	views, err := deciding.Views(c.ctx, running...)
	if err != nil {
		return fmt.Sprintf("the nodes cannot be asked: %v", err), c.ctx.Err()
	}
	for i, view := range views {
		for _, name := range c.cluster.Nodes() {
			up, lives := c.timeline.Up(name), view[c.cluster.Address(name)].Lives()
			if name != running[i] && (up && !lives || c.timeline.HasEnded(name) && lives) {
				return fmt.Sprintf("%s does not consider %s %s", running[i], name, state(up)), nil
			}
		}
	}
	return "", nil
}
