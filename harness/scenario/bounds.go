package scenario

import (
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/monitor/testcase"
)

// bounds calculates how long the cluster may take to react to the actions in the timeline.
type bounds struct {
	setup    *setup
	timeline *timeline.Timeline
	// revived is the last return of nodes for which the script has awaited the result of test case 3.
	revived *timeline.Step
	// hold is the extra time until members that flap count as alive: see [bounds.ofReturns].
	hold time.Duration
}

// durations returns a parser for the script's durations, with the present value of "bound".
func (b *bounds) durations() syntax.DurationParser {
	return syntax.DurationParser{Speed: b.setup.options.Speed, Timing: b.setup.spec.Timing, Bound: b.current()}
}

// current returns the value of "bound" in a script.
func (b *bounds) current() time.Duration {
	if b.revived != nil && b.revived == b.timeline.LastOnNodes() {
		return b.revival()
	}
	return b.verdicts() + b.hold
}

// ofReturns returns the bounds for a line that waits until nodes count as alive. The library holds back a process that
// fails repeatedly. "Members that flap" in docs/LIBRARY.md has the factors. The usual bound covers the first hold.
func (b *bounds) ofReturns() *bounds {
	if catalog.StyleOf(b.setup.spec.Protocol) != catalog.Library {
		return b
	}
	longer, fail := *b, b.setup.spec.Timing.Fail
	for _, node := range b.timeline.Nodes(b.timeline.Up) {
		if failures, repaired := b.timeline.Flaps(node, 64*fail+b.detection(1)); failures > 1 {
			hold := 4 * fail
			if failures > 2 {
				hold = 16 * fail
			}
			longer.hold = max(longer.hold, hold-b.timeline.LastChange().At.Sub(repaired))
		}
	}
	return &longer
}

// verdicts returns the worst-case time for the verdicts after the last action on nodes. Before any such action, it
// returns the time for a single death.
func (b *bounds) verdicts() time.Duration {
	s, spec := b.timeline.LastOnNodes(), &b.setup.spec
	if s == nil {
		return b.detection(1)
	}
	bound := b.detection(max(s.Down, 1))
	if s.Undeclared <= b.timeline.Size()-s.Down || b.setup.judgesVote() {
		return bound + b.untilQuorum() + b.untilMajority()
	}
	// The monitor now hears fewer than half of the nodes. It first waits until all observers suspect the dead nodes,
	// then for the worst-case detection time, and gives its verdicts at the next heartbeat.
	suspected := spec.Timing.Fail
	if spec.Protocol.Hearsay(false) { // peers still relay the dead nodes' last heartbeats
		suspected = bound
	}
	return suspected + bound + spec.Timing.Heartbeat
}

// untilQuorum returns the extra time for a verdict if the monitor has just been reconnected. Its wait for the verdict
// begins only when the next heartbeats arrive, up to one interval after the repair. A second interval is a margin.
func (b *bounds) untilQuorum() time.Duration {
	repair, change := b.timeline.LastOnQuorum(), b.timeline.LastChange()
	if repair == nil || change.Undeclared == 0 {
		return 0
	}
	return max(0, 2*b.setup.spec.Timing.Heartbeat-change.CountsFrom.Sub(repair.CountsFrom))
}

// detection returns the time within which simultaneous deaths must be found.
func (b *bounds) detection(deaths int) time.Duration {
	bound := b.setup.spec.DetectionBound(b.timeline.Size(), deaths)
	if !b.setup.spec.Alone() {
		bound = b.setup.spec.MonitorBound(b.timeline.Size(), deaths)
	}
	if b.setup.pythonNodes > 0 { // the formula holds for Go nodes; docs/INTEROP.md has the differences
		return 2 * bound
	}
	if foreign, ok := b.setup.options.Backend.(harness.Foreign); ok {
		_, timeout := foreign.System()
		return max(bound, 2*timeout)
	}
	if b.setup.spec.Alone() && b.setup.spec.Agree() {
		return max(bound, b.setup.spec.AgreementBound(b.timeline.Size()))
	}
	return bound
}

// revival returns the time within which all nodes must have reported a return.
func (b *bounds) revival() time.Duration {
	size := b.timeline.Size()
	return max(b.verdicts(), b.setup.spec.ReturnBound(size, size-len(b.timeline.Nodes(b.timeline.Up))))
}

// ofCase returns the bounds at the time of the nth result. If that is the result of test case 3, "bound" means the
// limit of that case, until the next action on nodes.
func (b *bounds) ofCase(n int) *bounds {
	past := b.timeline.AtResult(n)
	action, start := past.LastOnNodes(), past.LastCase()
	if action != nil && action.Returns && start != nil && start.Case == int(testcase.Revival) {
		b.revived = action
		return &bounds{setup: b.setup, timeline: past, revived: action}
	}
	return &bounds{setup: b.setup, timeline: past}
}

// joining returns the default timeout for joining. It is generous, because scenarios do not test how fast a cluster
// joins. It also grows with the heartbeat interval, which is the length of a round in SWIM.
func (b *bounds) joining() time.Duration {
	return 10*max(b.setup.spec.Timing.Fail, 10*b.setup.spec.Timing.Heartbeat) + 60*time.Second
}

// settling returns the default timeout for settling. It is generous, because some pairs of nodes first call each other
// late if the rounds are not aligned, or if there are Python nodes.
func (b *bounds) settling() time.Duration {
	return 3*b.setup.spec.SettleTime(b.timeline.Size()) + b.restPeriod() + b.joining()
}

// restPeriod returns how long the cluster must stay settled before a test begins. After a change, members of the
// library keep gossiping for T_fail plus twice the time that the change needs to reach all. A late difference between
// two members restarts that period, so they get it twice.
func (b *bounds) restPeriod() time.Duration {
	if catalog.StyleOf(b.setup.spec.Protocol) == catalog.Library {
		return 2 * (b.setup.spec.Timing.Fail + 2*b.setup.spec.NewsSpread(b.timeline.Size()))
	}
	return b.setup.spec.RestPeriod(b.timeline.Size())
}
