package advise

import (
	"context"
	"math"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/swim"
)

// pauseLimit returns the timeout after which a paused node may be declared failed, with its name.
func (c Candidate) pauseLimit(nodes int) (name string, limit time.Duration) {
	_, stall := c.Timeouts()
	switch {
	case catalog.StyleOf(c.Protocol) == catalog.Library:
		return "the library's limit for pauses (Config.Stall)", stall
	case catalog.StyleOf(c.Protocol) == catalog.SWIM:
		return "SWIM's shortest suspicion", shortestSuspicion(nodes, c.Timing.Heartbeat)
	case c.Stall > 0:
		return "--stall", stall
	}
	return "T_fail", c.Timing.Fail
}

// shortestSuspicion returns the least time that a suspected SWIM member has to answer. See [swim.Config.Suspicion].
func shortestSuspicion(nodes int, heartbeat time.Duration) time.Duration {
	periods := swim.DefaultConfig("", nil).Suspicion * max(1, math.Log10(float64(nodes)))
	return time.Duration(periods * float64(heartbeat)).Truncate(time.Millisecond)
}

// leastLimit returns the shortest timeout that the user's pauses allow for nodes that do not vote. The silence around
// a pause is longer than the pause, because heartbeats are some time apart, and may get lost.
func (q requirements) leastLimit() time.Duration { return q.Pause * 3 / 2 }

// withStall gives voting nodes a Stall that outlasts the user's pauses by T_fail/2 or more. Outage keeps its default,
// so that a dead machine is detected no later. Stall is a multiple of T_fail, which a script can then vary.
func (q requirements) withStall(c Candidate) Candidate {
	c.Voting = catalog.Voting{}
	fail := c.Timing.Fail
	if outage, stall := c.Timeouts(); c.cluster().NodesVote() && stall < q.Pause+fail/2 {
		c.Outage, c.Stall = outage, (q.Pause + fail/2 + fail - 1).Truncate(fail)
	}
	return c
}

// hang simulates processes that pause for good.
func (c *contest) hang(ctx context.Context, candidate Candidate) (*prediction, error) {
	s := c.series(candidate, c.Loss, 4, 0)
	s.Deaths, s.Hang = 1, true
	return c.detail(ctx, "a process hangs", s)
}

// bearsPause reports whether the candidate's rules tolerate the user's pauses.
func (q requirements) bearsPause(c Candidate) bool {
	_, limit := c.pauseLimit(q.Nodes)
	return limit >= q.leastLimit() || c.cluster().NodesVote() && limit >= q.Pause+c.Timing.Fail/2
}
