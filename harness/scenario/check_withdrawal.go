package scenario

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/internal/gossip"
	"gossiprpc/monitor/testcase"
)

// The monitor needs the observers' state maps to recognise a dead node's last heartbeat. Python nodes and users' own
// nodes may send none, and the network may lose them. The monitor then withdraws a correct verdict and counts a false
// failure. Only the harness knows that the node was dead all along, so it subtracts such withdrawals from the count.

var (
	// withdrawalLine matches the line that the monitor prints when it counts a false failure.
	withdrawalLine = regexp.MustCompile(`(?m)^\d\d:\d\d:\d\d  (\S+): alive, .*: a false failure`)
	runTimeLine    = regexp.MustCompile(`Run time for detection: +(\S+)`)
	// statusAnswer matches the answer to "status" during a test case. It repeats recent lines.
	statusAnswer = regexp.MustCompile(`(?s)\d+ nodes: \d+ alive, .*?: running for `)
)

// withdrawnDuring returns the node of each false failure that the monitor has printed during a test case. Polls cannot
// count these, because a verdict may be withdrawn within milliseconds.
func withdrawnDuring(c CaseResult, menu string) (nodes []gossip.Address) {
	cases := strings.Split(menu, testcase.Case(c.Case).Title()+": running (")[1:]
	if len(cases) == 0 {
		return nil
	}
	during := cases[len(cases)-1] // in case the menu has not printed the result yet
	for _, text := range cases {
		if m := runTimeLine.FindStringSubmatch(text); m != nil {
			if printed, err := strconv.ParseFloat(m[1], 64); err == nil && printed == c.Printed {
				during, _, _ = strings.Cut(text, m[0])
			}
		}
	}
	for _, m := range withdrawalLine.FindAllStringSubmatch(statusAnswer.ReplaceAllString(during, ""), -1) {
		nodes = append(nodes, gossip.Address(m[1]))
	}
	return nodes
}

// findLateHeartbeats returns the node of each false failure of a new result that was about a node that was down. It
// returns nil if the monitor could have known that.
func (c *caseChecker) findLateHeartbeats(got CaseResult, start *timeline.Step) []string {
	if got.FalseFailures == 0 {
		return nil
	}
	menu, err := c.poller.pollMenu()
	if err != nil {
		c.findings.note("the monitor's false failures could not be examined: %v", err)
		return nil
	}
	nodes := without(c.names.named(withdrawnDuring(got, menu)), func(node string) bool {
		return !c.timeline.DownAllAlong(node, start, c.arrival.Seen)
	})
	if len(nodes) == 0 || !c.mayLackStateMaps() {
		return nil
	}
	c.findings.note("results.txt counts %s about %s, which the harness subtracts: the node was down, but the state "+
		"maps of this cluster did not let the monitor tell an old heartbeat from a new one",
		plural(len(nodes), "false failure"), strings.Join(few(slices.Compact(slices.Clone(nodes))), " "))
	return nodes
}

// hadNetworkFault reports whether the run has disturbed the network so far.
func (w waiter) hadNetworkFault() bool {
	for step := range w.timeline.Backward() {
		switch step.Verb {
		case timeline.Partition, timeline.Cut, timeline.Loss, timeline.Network, timeline.Unplug:
			return true
		}
	}
	return false
}

// mayLackStateMaps reports whether state maps may have been lost, or some nodes may run another program than ours.
// Only a running monitor can be asked about the latter.
func (w waiter) mayLackStateMaps() bool {
	source, ok := w.cluster.(heartbeatSource)
	if !ok || w.setup.pythonNodes > 0 || w.hadNetworkFault() || w.timeline.MonitorDown() {
		return true
	}
	_, own, err := source.Digests(w.ctx)
	if err != nil {
		w.findings.note("the nodes' state maps could not be examined: %v", err)
	}
	return len(own) > 0
}

// pythonReturns is the number of false failures that test case 3 may add in a cluster with Python nodes. A Python
// node restarts with its old generation, so the monitor may take its return for a withdrawal.
const pythonReturns = 2

// expectFalseFailures accepts the count in results.txt, and also that count without the late heartbeats.
func (c *caseChecker) expectFalseFailures(last *CaseResult, args []string) error {
	const what = "false failures"
	reduced, allowed := last.FalseFailures-len(c.lateHeartbeats), 0
	if c.setup.pythonNodes > 0 && last.Case == int(testcase.Revival) {
		allowed = pythonReturns
	}
	for n := reduced - allowed; n <= reduced; n++ {
		if expectCount(what, args, n) == nil {
			return nil
		}
	}
	return expectCount(what, args, last.FalseFailures)
}

// allWithdrawn reports whether each of the nodes is declared failed, or lacks that verdict only after a withdrawal.
func (c *verdictChecker) allWithdrawn(nodes []string) bool {
	lacking := without(nodes, func(n string) bool { return c.timeline.Verdicts().Dead[n] || c.timeline.Withdrawn(n) })
	return len(lacking) == 0 && c.poller.sourceErr == nil
}

// awaitFinal waits until the withdrawn verdicts about some nodes are given again. These verdicts must still come
// within the worst-case detection time.
func (c *verdictChecker) awaitFinal(nodes []string) error {
	cause := "a correct verdict had been withdrawn"
	if c.setup.spec.Alone() {
		cause = "a node lacked a verdict on which the cluster had agreed"
	}
	c.findings.note("expect dead %s had to wait, because %s", listed(nodes), cause)
	from, what := originOf(c.timeline.LastChange()), listed(nodes)+" to be declared failed again"
	return from.explain(c.poller.untilFrom(from.at, what, c.bounds.current(), func() (bool, string, error) {
		differs, _ := c.differs(nodes, false) // differs includes the text of the error
		return differs == "", differs, c.ctx.Err()
	}))
}
