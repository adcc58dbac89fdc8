package scenario

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/door/textbook"
	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/script/timeline"
)

// Excuse is a reason for which a running node may be declared failed. Each use is counted.
type Excuse string

// The excuses. Faults of the monitor, the provider or other nodes are no excuse.
const (
	// WasDown applies for T_fail after the node's return.
	WasDown Excuse = "the node itself was down, paused or cut off just before"
	// WasLate keeps the run from passing, because the harness could not observe
	// the cluster properly.
	WasLate Excuse = "the machine stood still: the harness itself could not run"
	// WaitedForMajority applies to voting nodes, which go on by themselves after that wait.
	WaitedForMajority Excuse = "its judge had waited for a majority, and had no contact with one"
	// judgeWasCutOff applies without a monitor, for T_fail after a partition.
	judgeWasCutOff Excuse = "its judge was cut off just before"
)

// mostReported is the number of nodes whose first false failure gets a reason of its own.
const mostReported = 5

// falseFailureChecker fails the run if any judge declares a running node failed without an excuse. It reads the
// verdicts from the run's history, so it also finds those that are withdrawn between two polls.
type falseFailureChecker struct {
	runContext
	recorder *history.Recorder

	nodes map[string]*allowance
	// ofAdded is the allowance with which a node from "add" begins.
	ofAdded allowance
	// startUntil ends the time in which the cluster's start excuses a verdict.
	startUntil time.Time
	// judged is the number of the history's mistakes that the checker has judged.
	judged int
	// accused has the nodes with a false failure that nothing excuses, and unexcused counts those verdicts.
	accused   []string
	unexcused int
	// accusers has the judges that gave them.
	accusers []string
	// verdicts counts all failure verdicts, and excused the false ones that had an excuse.
	verdicts int
	excused  map[Excuse]int
}

// allowance says which wrong verdicts on a node, or by it, are allowed.
type allowance struct {
	// awaySince is zero while the node is up.
	awaySince time.Time
	// cutOff is true if a partition has cut the node off since awaySince.
	cutOff bool
	// onUntil and byUntil end the time after an absence in which verdicts on the node, and by it, are excused.
	onUntil, byUntil time.Time
	// dead, alive and faulty are set by "allow dead", "allow alive" and "faulty".
	dead, alive, faulty bool
	// said is the excuse that the log has for the node's latest absence.
	said Excuse
}

func newFalseFailureChecker(s runContext, r *history.Recorder) *falseFailureChecker {
	return &falseFailureChecker{runContext: s, recorder: r, nodes: map[string]*allowance{}, excused: map[Excuse]int{}}
}

func (c *falseFailureChecker) of(node string) *allowance {
	if c.nodes[node] == nil {
		c.nodes[node] = &allowance{}
	}
	return c.nodes[node]
}

// change changes the allowance of nodes. Earlier verdicts are judged by the old one.
func (c *falseFailureChecker) change(nodes []string, do func(*allowance)) {
	c.judgeNew()
	for _, node := range nodes {
		do(c.of(node))
	}
}

// foundAlive ends the allowance that an absence has given nodes. If a node is still away, its absence begins anew.
func (c *falseFailureChecker) foundAlive(nodes []string) {
	c.change(nodes, func(a *allowance) {
		if a.onUntil, a.byUntil = (time.Time{}), (time.Time{}); !a.awaySince.IsZero() {
			a.awaySince = c.cluster.Now()
		}
	})
}

func (c *falseFailureChecker) receive(now time.Time, e timeline.Event) {
	switch e := e.(type) {
	case timeline.ActionBegan:
		if e.Verb == timeline.Add {
			c.change(e.Nodes, func(a *allowance) { *a = c.ofAdded })
		}
		c.change(e.Nodes, func(a *allowance) { a.awaySince = cmp.Or(a.awaySince, now) })
	case timeline.ActionEnded:
		c.afterAction(now, e.Verb)
	case timeline.ActionFailed:
		c.afterAction(now, e.Undo.Verb)
	case timeline.VerdictChanged:
		if e.Change == timeline.DeclaredDead {
			c.verdicts += len(e.Nodes)
		}
		// The monitor knows of the return now. A Python node restarts with its old generation, so the monitor may
		// take its return for a late heartbeat, and declare it failed again.
		if e.Change == timeline.DeclaredAlive && !c.setup.spec.Alone() && c.setup.pythonNodes == 0 {
			c.change(e.Nodes, func(a *allowance) { a.onUntil = time.Time{} })
		}
	case timeline.Polled:
		c.judgeNew()
	}
}

// afterAction ends the absence of the nodes that are up again.
func (c *falseFailureChecker) afterAction(now time.Time, verb timeline.Verb) {
	c.judgeNew()
	timing := c.setup.spec.Timing
	for _, node := range c.timeline.State().Nodes {
		switch a := c.of(node); {
		case verb == timeline.Start && c.setup.spec.Alone(): // a peer's timeout may have begun before the node's start
			c.startUntil = now.Add(2 * timing.Heartbeat)
			a.onUntil = c.startUntil
		case !c.timeline.Up(node):
			a.cutOff = a.cutOff || c.timeline.State().Side(node) != 0
		case !a.awaySince.IsZero():
			if now.Sub(a.awaySince) >= timing.Fail/2 {
				if a.onUntil = now.Add(timing.Fail); a.cutOff {
					a.byUntil = a.onUntil
				}
			}
			a.awaySince, a.cutOff, a.said = time.Time{}, false, ""
		}
	}
}

// judgeNew judges the false verdicts that the history has recorded since the last call.
func (c *falseFailureChecker) judgeNew() {
	for _, m := range c.recorder.MistakesAfter(c.judged) {
		c.judged++
		c.judge(m)
	}
}

// conclude judges the last verdicts. The start excuses a verdict, but no run passes before that one is withdrawn.
func (c *falseFailureChecker) conclude() {
	c.judgeNew()
	for _, m := range c.recorder.MistakesAfter(0) {
		node, judge := c.names.nameOf(m.Node), c.names.nameOf(m.Judge)
		if m.Ended == history.None && c.log.began.Add(m.Began).Before(c.startUntil) && !c.allows(node, judge) {
			c.findings.doubt("%s is running, but %s declared it failed at the start, and has not withdrawn that", node, judge)
			return
		}
	}
}

// allows reports whether the script allows a false verdict of judge on node.
func (c *falseFailureChecker) allows(node, judge string) bool {
	return c.of(node).dead || c.of(node).faulty || c.of(judge).faulty
}

func (c *falseFailureChecker) judge(m history.Mistake) {
	node, judge, at := c.names.nameOf(m.Node), c.names.nameOf(m.Judge), c.log.began.Add(m.Began)
	on, by := c.of(node), c.of(judge)
	var why Excuse
	switch {
	case c.allows(node, judge):
		return
	case at.Before(on.onUntil), !on.awaySince.IsZero() && !at.Before(on.awaySince): // it is still starting
		why = WasDown
	case at.Before(by.byUntil):
		why = judgeWasCutOff
	case c.waitedForMajority(judge, node, at):
		why = WaitedForMajority
	case c.timeline.Stalled(at):
		why = WasLate
	default:
		c.accuse(node, judge, m.Began)
		return
	}
	c.excused[why]++
	if on.said == why {
		return
	}
	if on.said = why; why == WasLate {
		c.findings.doubt("%s is running and was declared failed just as the machine stood still", node)
	}
	c.log.say("%s is running and was declared failed. Excuse: %s", node, why)
}

// accuse fails the run for a false failure.
func (c *falseFailureChecker) accuse(node, judge string, at time.Duration) {
	if !slices.Contains(c.accusers, judge) {
		c.accusers = append(c.accusers, judge)
	}
	if c.unexcused++; slices.Contains(c.accused, node) {
		return
	}
	if judge == harness.Monitor {
		judge = "the monitor"
	}
	if c.accused = append(c.accused, node); len(c.accused) <= mostReported {
		c.findings.fail("%s is running, but %s declared it failed at %s", node, judge, seconds(at))
	}
}

// advice says how a script can allow the false failures of its run. It returns "" if there were none.
func (c *falseFailureChecker) advice() string {
	if c.unexcused == 0 {
		return ""
	}
	count := "the run had " + plural(c.unexcused, "false failure")
	if c.unexcused < c.judged {
		verb := map[bool]string{true: "was", false: "were"}[c.unexcused == 1]
		count = fmt.Sprintf("%d of %d false failures %s not allowed", c.unexcused, c.judged, verb)
	}
	return fmt.Sprintf(`%s; if you expect such verdicts, write %q after the cluster line%s`, count, c.remedy(),
		c.shortTimeout())
}

// remedy returns a line that allows the false failures with any seed. The seed decides whom they hit. It also decides
// who gives them, unless the script has impaired that node.
func (c *falseFailureChecker) remedy() string {
	if accuser := c.accusers[0]; len(c.accusers) == 1 && accuser != harness.Monitor {
		for step := range c.timeline.Backward() {
			if slices.Equal(step.Impaired(), c.accusers) {
				return "faulty " + accuser
			}
		}
	}
	return "allow dead others"
}

// shortTimeout says so if T_fail is too short for the detector classic, by the rule of thumb of [textbook.Classic].
func (c *falseFailureChecker) shortTimeout() string {
	spec, size := c.setup.spec, c.timeline.Size()
	need := time.Duration(3.5 * math.Log2(float64(size)) * float64(spec.Timing.Gossip))
	if catalog.Family(spec.Protocol) != textbook.Classic.Name || need <= spec.Timing.Fail {
		return ""
	}
	return fmt.Sprintf("; classic needs a T_fail of about %s at %d nodes, and has %s",
		seconds(need), size, seconds(spec.Timing.Fail))
}
