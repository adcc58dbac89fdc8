package scenario

import (
	"fmt"
	"math/rand/v2"
	"time"

	"gossiprpc/harness/internal/script/timeline"
)

// joinChecker runs "await joined" and "await settled".
type joinChecker struct{ waiter }

func (c *joinChecker) awaitJoined(l limit) error {
	joined := c.sinceChange("all nodes to have heard of each other", c.poller.pollJoined, timeline.Joined)
	if err := c.awaitOptional(l, c.bounds.joining(), joined); err != nil {
		return err
	}
	checked := fmt.Sprintf("all %d nodes have heard of each other", len(c.timeline.Nodes(c.timeline.Up)))
	if partial, ok := c.cluster.(interface{ JoinChecked() string }); ok { // Python nodes cannot be asked
		checked = partial.JoinChecked()
	}
	c.log.say("%s", checked)
	c.timeline.Reach(c.cluster.Now(), timeline.HasJoined, nil)
	return nil
}

const settleWait = "the cluster to settle"

// awaitSettled waits until no running node has a handshake under way or due, and then for a rest
// period. Nodes that cannot tell are given the time that a cluster usually takes to settle.
func (c *joinChecker) awaitSettled(l limit) error {
	deadline := c.cluster.Now().Add(c.bounds.settling())
	if !l.given {
		c.poller.restartSettling()
	}
	if err := c.awaitJoined(l); err != nil {
		return err
	}
	settled := c.sinceChange(settleWait, c.poller.pollSettled, timeline.Settled)
	if err := c.awaitOptional(l, deadline.Sub(c.cluster.Now()), settled); err != nil {
		return err
	}
	if err := c.awaitEstimates(); err != nil {
		return err
	}
	phase := randomPhase(c.setup.spec.Seed, c.setup.spec.Cycle(c.timeline.Size()))
	if err := c.restFor(phase, "a random wait, so that runs begin in different rounds"); err != nil {
		return err
	}
	s := c.poller.settling
	c.log.remark("no extra messages of joining for %s", seconds(s.rest))
	c.log.say("the cluster has settled: the extra messages of joining have ended")
	c.timeline.Reach(c.cluster.Now(), timeline.HasSettled,
		map[string]any{"rest_s": s.rest.Seconds(), "cannot_tell": s.cannotTell})
	return nil
}

// randomPhase returns a wait of up to one cycle of the protocol, drawn from the seed. Without it, the next action
// would come at about the same point of the cycle in all runs.
func randomPhase(seed uint64, cycle time.Duration) time.Duration {
	return rand.New(rand.NewPCG(seed, 0)).N(cycle)
}

// awaitEstimates waits until the traffic of joining no longer affects the timeouts that +phi and +emission learn. That
// takes minutes, so a real cluster gets a caveat instead.
func (c *joinChecker) awaitEstimates() error {
	d := c.setup.spec.Memory(c.timeline.Size())
	if isVirtual(c.cluster) || d == 0 {
		return c.restFor(d, "the nodes learn the usual gaps between heartbeats")
	}
	c.findings.setCaveat("await settled: the nodes' estimates need another " + seconds(d) +
		" to settle; only sim waits for that")
	return nil
}

// restFor lets time pass that does not count towards the line's limit.
func (c *joinChecker) restFor(d time.Duration, why string) error {
	return c.poller.until(settleWait, d, c.poller.after(d, why+", for "+seconds(d)))
}
