package scenario

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/timeline"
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
		if spans[i], err = c.bounds.durations().parse(arg); err != nil {
			return err
		}
	}
	c.findings.countExpectation()
	from := originOf(c.timeline.LastChange())
	limit, hold, right := max(0, spans[0]-c.cluster.Now().Sub(from.at)), spans[1], c.cluster.Now()
	return from.explain(c.poller.until("all verdicts to be true", limit+hold, func() (bool, string, error) {
		text, err := untrue()
		if text != "" {
			right = c.cluster.Now()
		}
		return text == "" && c.cluster.Now().Sub(right) >= hold, text, err
	}))
}

// untrueVerdicts describes the monitor's wrong verdicts. A monitor that no node reaches need not find deaths.
func (c *verdictChecker) untrueVerdicts() (string, error) {
	t, lossy := c.timeline, lostMonitor(c.timeline)
	alive := t.Nodes(func(n string) bool { return t.Up(n) && !t.State().Apart(n) && !slices.Contains(lossy, n) })
	dead := t.Nodes(func(n string) bool { return t.HasEnded(n) && t.Verdicts().Known[n] })
	text, _ := c.differs(alive, true) // the text includes the error
	if text == "" && len(alive) > 0 {
		text, _ = c.differs(dead, false)
	}
	return text, c.ctx.Err()
}

// lostMonitor returns the processes whose link to or from the monitor was cut or lossy at some time since the last heal.
func lostMonitor(t *timeline.Timeline) (names []string) {
	for s := range t.Backward() {
		if s.Verb == timeline.Heal {
			break
		}
		if s.Share > 0 && slices.Contains(s.From, harness.Monitor) {
			names = append(names, s.To...)
		}
		if s.Share > 0 && slices.Contains(s.To, harness.Monitor) {
			names = append(names, s.From...)
		}
	}
	return names
}

// untrueViews describes the first wrong opinion of a running node.
func (c *verdictChecker) untrueViews() (string, error) {
	deciding, ok := c.cluster.(harness.Deciding)
	if !ok || !c.plan.spec.Agree && !c.plan.spec.Alone {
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
