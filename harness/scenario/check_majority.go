package scenario

import (
	"fmt"
	"slices"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/timeline"
)

// Voting nodes that have lost their majority wait for it, and then go on by themselves. Below their quorum they never
// do. This file has what follows from that for limits, false failures and waits.

// judgesVote reports whether the verdicts of the run come from nodes that vote.
func (p *setup) judgesVote() bool { return p.spec.Alone() && p.spec.NodesVote() && !p.foreign() }

// untilMajority returns how much later than usual the verdicts after the last action on nodes may come, because judges
// are waiting for a majority.
func (b *bounds) untilMajority() (extra time.Duration) {
	if !b.setup.judgesVote() {
		return 0
	}
	last, wait := b.timeline.LastOnNodes(), b.setup.spec.MajorityWait()+b.detection(1)
	for step := range b.timeline.Backward() {
		if last.CountsFrom.Sub(step.CountsFrom) >= wait {
			break
		}
		state := step.After()
		up := countNodes(state, state.Up)
		// A node that returns or starts may count those that the others have declared failed.
		misses := step.Returns && 2*up < countNodes(state, isMember(state))
		if len(step.Nodes) > 0 && (step.Undeclared > up || misses) {
			return wait - last.CountsFrom.Sub(step.CountsFrom)
		}
	}
	return 0
}

func countNodes(s *timeline.State, chosen func(string) bool) int {
	return len(s.Nodes) - len(without(s.Nodes, chosen))
}

func isMember(s *timeline.State) func(string) bool {
	return func(node string) bool { return s.Processes[node] != timeline.Left }
}

// waitedForMajority reports whether a judge has had no contact with a majority, nor with the accused, for the whole wait
// before a verdict. It allows 2*T_fail at each end for calls that were under way.
func (c *falseFailureChecker) waitedForMajority(judge, accused string, at time.Time) bool {
	if !c.setup.judgesVote() {
		return false
	}
	margin := 2 * c.setup.spec.Timing.Fail
	for step := range c.timeline.Backward() {
		if step.At.After(at.Add(-margin)) {
			continue
		}
		state := step.After()
		meets := func(node string) bool { return node == judge || inContact(state, judge, node) }
		if meets(accused) || 2*countNodes(state, meets) >= countNodes(state, isMember(state)) {
			return false
		}
		if at.Sub(step.At) >= c.setup.spec.MajorityWait()-margin {
			return true
		}
	}
	return false
}

// inContact reports whether a node can call a running peer, or be called by it. A link that loses most messages does
// not count.
func inContact(s *timeline.State, node, peer string) bool {
	links := []timeline.LinkFault{s.Links[harness.Link{From: node, To: peer}], s.Links[harness.Link{From: peer, To: node}]}
	broken := func(l timeline.LinkFault) bool { return l.Cut || max(l.Loss, s.Loss) > 0.5 }
	return s.Processes[peer] == timeline.Running && s.Side(node) == s.Side(peer) &&
		!slices.ContainsFunc(links, broken) && (links[0].Calls == "" || links[1].Calls == "")
}

// lacksQuorum says why no judge can declare a node failed, or returns "" if the judges are enough for their quorum.
func (c runContext) lacksQuorum() string {
	up := len(c.timeline.Nodes(c.timeline.Up))
	if quorum := c.setup.spec.Quorum; c.setup.judgesVote() && 0 < up && up < quorum {
		return fmt.Sprintf("quorum=%d forbids the verdict, because only %d can vote", quorum, up)
	}
	return ""
}
