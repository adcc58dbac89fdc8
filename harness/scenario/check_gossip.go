package scenario

import (
	"context"
	"fmt"
	"slices"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/internal/gossip"
	"gossiprpc/monitor/testcase"
)

// heartbeatSource is a cluster that tells which heartbeats its nodes have.
type heartbeatSource interface {
	// Digests returns the digest of each node, and lists the nodes that run the user's own program.
	Digests(ctx context.Context) (_ digests, own []string, _ error)
}

type digests = map[gossip.Address]gossip.Digest

// trafficChecker runs "expect gossip" and "expect figures". Both compare a test case with what the nodes did during it.
type trafficChecker struct {
	waiter
	// before has the nodes' digests at the start of the last test case. It is nil if the script does not need them.
	before digests
	// own lists the nodes that do not run this project's program.
	own []string
	// past is the timeline as it was when the test case that is being checked ended.
	past *timeline.Timeline
}

// typed must be called after each line at the menu. It saves the digests if the line has started a test case.
func (t *trafficChecker) typed() (err error) {
	if t.timeline.Last().Case == 0 {
		return nil
	}
	t.before, t.own = nil, nil
	if !t.timeline.MonitorDown() && t.setup.mayExpect("gossip", "figures") { // real clusters ask the monitor for them
		t.before, t.own, err = t.digests()
	}
	return err
}

// expect checks the gossip or the figures of the last of the cases. past is the timeline at the end of that case.
func (t *trafficChecker) expect(what string, cases []CaseResult, past *timeline.Timeline) error {
	t.past = past
	switch last := cases[len(cases)-1]; {
	case t.before == nil:
		return fmt.Errorf(`expect %s: no test case has been started, want a line such as "menu 1" first`, what)
	case what == "gossip":
		return t.expectGossip(last)
	default:
		return t.expectFigures(last, len(cases))
	}
}

func (t *trafficChecker) digests() (digests, []string, error) {
	c, ok := t.cluster.(heartbeatSource)
	if !ok {
		return nil, nil, fmt.Errorf("the nodes' heartbeats: %w", harness.ErrUnsupported)
	}
	return c.Digests(t.ctx)
}

// checkedNodes returns the nodes that were up when the test case ended. It leaves out the user's own nodes whose state
// maps have no heartbeat of a peer.
func (t *trafficChecker) checkedNodes() []string {
	return without(t.past.State().Nodes, func(name string) bool {
		a := t.cluster.Address(name)
		ofPeer := func(e gossip.DigestEntry) bool { return e.Address != a && e.Heartbeat > 0 }
		return !t.past.Up(name) || slices.Contains(t.own, name) && !slices.ContainsFunc(t.before[a], ofPeer)
	})
}

// expectGossip checks that new heartbeats have spread since the last test case began. A short case can end before they
// reach all nodes, so it waits for them up to the time limit of test case 3.
func (t *trafficChecker) expectGossip(c CaseResult) error {
	nodes := without(t.checkedNodes(), func(name string) bool { return t.timeline.LastOn(name) != t.past.LastOn(name) })
	if len(nodes) < 2 {
		t.log.say("gossip is not checked: fewer than two running nodes report the heartbeats of their peers")
		return nil
	}
	for first := true; ; first = false {
		now, _, err := t.digests()
		if err != nil {
			return err
		}
		lack, none := t.lackOfGossip(nodes, now)
		took := t.cluster.Now().Sub(t.timeline.LastCase().CountsFrom)
		late := took >= t.bounds.revival()
		roundReported := !t.setup.spec.Protocol.Decides() && took > t.setup.spec.Timing.Gossip+t.reportInterval()
		switch unaware := t.unaware(c, nodes, now); {
		case none && (late || first && roundReported):
			return unmetf("gossip has not run: no node has received a new heartbeat of a peer in %s", seconds(took))
		case late && lack != "":
			return unmetf("gossip does not spread: %s in %s", lack, seconds(took))
		case first && unaware != "":
			return unmetf("gossip does not spread: the case has ended, but %s", unaware)
		case lack == "":
			return nil
		}
		pause := t.poller.after(t.setup.spec.Timing.Gossip/3, lack)
		if err := t.poller.until("new heartbeats to spread", t.setup.spec.Timing.Gossip, pause); err != nil {
			return err
		}
	}
}

// lackOfGossip describes a node that has received too few new heartbeats since the test case began, or whose own
// heartbeats have reached no peer. A gossip protocol must deliver the heartbeats of half of the peers. Other detectors
// do not relay heartbeats, so one peer is enough. none is true if no heartbeat has arrived anywhere.
func (t *trafficChecker) lackOfGossip(nodes []string, now digests) (lack string, none bool) {
	has, spread := map[string]int{}, map[string]bool{}
	for _, peer := range nodes {
		a := t.cluster.Address(peer)
		old, _ := t.before[a].Get(a)
		for _, name := range nodes {
			had, _ := t.before[t.cluster.Address(name)].Get(a)
			e, _ := now[t.cluster.Address(name)].Get(a)
			if name != peer && e != had && e.NewerThan(old.Generation, old.Heartbeat) {
				has[name]++
				spread[peer] = true
			}
		}
	}
	for _, name := range nodes {
		switch {
		case has[name] == 0 || has[name] < len(nodes)/2 && !t.setup.spec.Protocol.Decides():
			const text = "%s has received new heartbeats of only %d of its %d running peers"
			return fmt.Sprintf(text, name, has[name], len(nodes)-1), len(has) == 0
		case !spread[name] && !slices.Contains(t.own, name): // a user's node may restart with its old generation
			lack = "no node has received a new heartbeat of " + name
		}
	}
	return lack, false
}

// unaware checks the end of test case 3. It names the Go nodes that do not have the restarted node's new generation
// yet, or returns "".
func (t *trafficChecker) unaware(c CaseResult, nodes []string, now digests) string {
	if c.Case != int(testcase.Revival) || t.setup.spec.Protocol.Decides() {
		return ""
	}
	for _, back := range c.Victims {
		a := t.cluster.Address(back)
		its, _ := now[a].Get(a)
		lacking := without(nodes, func(name string) bool {
			e, _ := now[t.cluster.Address(name)].Get(a)
			return e.Generation >= its.Generation || slices.Contains(t.own, name)
		})
		if len(lacking) > 0 {
			return fmt.Sprintf("%s's new generation has not reached %s", back, listed(lacking))
		}
	}
	return ""
}

func (t *trafficChecker) reportInterval() time.Duration {
	return t.setup.spec.Timing.StateInterval(t.past.Size())
}
