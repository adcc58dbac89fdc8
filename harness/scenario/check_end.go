package scenario

import (
	"maps"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/timeline"
)

// endBounds is how many times the worst-case detection time a run waits for the verdicts on its killed nodes.
const endBounds = 4

// finish lets the run go on after its last line: until T_fail after the last repair, and until no judge considers a
// killed node alive. The measurement window for rates ends first.
func (c *checkDispatcher) finish() error {
	c.metrics.endRates()
	if err := c.poller.awaitMenuAnswer(); err != nil {
		return err
	}
	var watched time.Time
	if repair := c.timeline.LastRepair(); repair != nil {
		watched = repair.CountsFrom.Add(c.setup.spec.Timing.Fail)
	}
	if left := watched.Sub(c.cluster.Now()); left > 0 {
		if err := c.poller.until("late false failures after the last repair", left, c.poller.after(left, "")); err != nil {
			return err
		}
	}
	from, limit := originOf(c.timeline.LastChange()), endBounds*c.bounds.current()
	if nodes := c.undeclared(); len(nodes) > 0 && c.lacksQuorum() != "" {
		return c.missed(nodes, from)
	}
	err := c.poller.untilFrom(from.at, "the killed nodes to be declared failed", limit, func() (bool, string, error) {
		nodes := c.undeclared()
		return len(nodes) == 0, listed(nodes), nil
	})
	if isUnmet(err) {
		return c.findings.excuseByStall(c.missed(c.undeclared(), from))
	}
	if err != nil {
		return err
	}
	c.metrics.detected(c.timeline.Nodes(func(n string) bool { return c.timeline.Killed(n) && c.isDeclared(n) }))
	return c.failOverdue(c.timeline.State().Nodes) // their judges may have gone since
}

// beforeAction notes the killed nodes that have had no verdict for as long as the end of a run would wait. It fails if
// the line restarts such a node, which would hide that.
func (c *checkDispatcher) beforeAction(l line, verb timeline.Verb) error {
	if from := originOf(c.timeline.LastChange()); c.cluster.Now().Sub(from.at) >= endBounds*c.bounds.current() {
		for _, n := range c.undeclared() {
			c.overdue[n] = from
		}
	}
	var restarted []string
	if verb == timeline.Restart {
		restarted, _ = c.names.Processes(l.args) // the action itself reports wrong names
	}
	return c.failOverdue(restarted)
}

// failOverdue forgets the overdue verdicts that have come since or are allowed now. It returns an error if one on any
// of the nodes is left.
func (c *checkDispatcher) failOverdue(nodes []string) error {
	maps.DeleteFunc(c.overdue, func(n string, _ limitStart) bool { return !c.needsVerdict(n) || c.isDeclared(n) })
	if nodes = without(nodes, func(n string) bool { return c.overdue[n].at.IsZero() }); len(nodes) > 0 {
		return c.missed(nodes, c.overdue[nodes[0]])
	}
	return nil
}

// undeclared returns the killed nodes that a judge still considers alive, unless the script allows that.
func (c *checkDispatcher) undeclared() []string {
	t := c.timeline
	if c.setup.spec.Alone() && len(t.Nodes(t.Up)) == 0 || !c.setup.spec.Alone() && !t.Up(harness.Monitor) {
		return nil
	}
	return t.Nodes(func(n string) bool { return c.needsVerdict(n) && t.Verdicts().Known[n] && !c.isDeclared(n) })
}

// needsVerdict reports whether a node was killed, and the script does not excuse a missing verdict on it.
func (c *checkDispatcher) needsVerdict(node string) bool {
	a := c.falseFailures.of(node)
	return c.timeline.Killed(node) && !a.alive && !a.faulty
}

// isDeclared reports whether the last poll has found that all judges consider a node failed.
func (c *checkDispatcher) isDeclared(node string) bool {
	return c.timeline.Verdicts().Dead[node] && c.poller.views.lateJudge(node) == ""
}

// missed returns the error for killed nodes that have got no verdict.
func (c *checkDispatcher) missed(nodes []string, from limitStart) error {
	names, why := asRanges(nodes), ""
	running := len(c.timeline.Nodes(c.timeline.Up))
	switch {
	case c.lacksQuorum() != "":
		why = ": " + c.lacksQuorum()
	case running == 0:
		why = ": no node is left to report to it"
	case c.poller.views.listsAsLeft(nodes...) != "":
		why = ": " + c.poller.views.listsAsLeft(nodes...)
	}
	return unmetf(`%s has not declared %s failed, %s after %s%s; if you expect that, write "allow alive %s"`,
		c.setup.judge(), names, seconds(c.cluster.Now().Sub(from.at)), from.name, why, names)
}
