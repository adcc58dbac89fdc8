package scenario

import (
	"slices"

	"gossiprpc/harness/internal/script/syntax"
)

// checkDispatcher passes the lines that await or expect something to the checker for their subject.
type checkDispatcher struct {
	waiter
	metrics *metrics
	// overdue has the killed nodes whose verdict is overdue, with the change from which the limit has counted.
	overdue map[string]limitStart

	joining       *joinChecker
	verdicts      *verdictChecker
	cases         *caseChecker
	traffic       *trafficChecker
	falseFailures *falseFailureChecker
	rules         *ruleChecker
}

func newCheckDispatcher(s runContext, p *poller, m *metrics) *checkDispatcher {
	w := waiter{s, p}
	return &checkDispatcher{
		waiter: w, metrics: m, overdue: map[string]limitStart{},
		joining: &joinChecker{w}, verdicts: &verdictChecker{w}, cases: &caseChecker{waiter: w},
		traffic: &trafficChecker{waiter: w}, rules: &ruleChecker{runContext: s},
		falseFailures: newFalseFailureChecker(s, m.watcher.Recorder),
	}
}

// allow runs the commands "allow dead" and "allow alive".
func (c *checkDispatcher) allow(l line) error {
	nodes, err := c.names.Nodes(l.args[1:])
	if err == nil {
		dead := l.args[0] == "dead"
		allow := func(a *allowance) { a.dead, a.alive = a.dead || dead, a.alive || !dead }
		if c.falseFailures.change(nodes, allow); slices.Contains(syntax.SplitNames(l.args[1:]), "others") {
			allow(&c.falseFailures.ofAdded)
		}
	}
	return err
}

// faulty allows any verdict on some nodes or by them, and has the metrics count the former separately.
func (c *checkDispatcher) faulty(l line) error {
	nodes, err := c.names.Nodes(l.args)
	if err == nil {
		c.falseFailures.change(nodes, func(a *allowance) { a.faulty = true })
		c.metrics.markFaulty(nodes)
	}
	return err
}
