package chaos

import (
	"slices"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
)

// staysDead is the name of the invariant that this file checks.
const staysDead = "a node that has been down since before its verdict is not declared alive"

// The conditions under which the monitor cannot know that a sign of life is old.
const (
	callArrivedLate  scenario.Excuse = "a call of the dead node itself reached the monitor after the verdict"
	heartbeatUnknown scenario.Excuse = "the dead node's last heartbeat had reached the monitor neither directly nor " +
		"in a state map"
	reportsLasted scenario.Excuse = "observers reported the dead node as alive for a whole detection bound"
)

// standingVerdict has a node's newest heartbeat in the monitor's state maps at its verdict.
type standingVerdict struct {
	gossip.DigestEntry
	unanimousAt time.Duration // when all observers last suspected the node
}

// noteLife tracks which nodes have been down since their verdicts, and how much the monitor has heard of them.
func (t *groundTruth) noteLife(name string, c sim.Change) {
	switch {
	case name == harness.Monitor && c == sim.Started:
		clear(t.standing)
		clear(t.heardToTheEnd)
	case c == sim.Started || c == sim.Resumed:
		delete(t.standing, name)
	default:
		t.heardToTheEnd[name] = !t.lately(unheard, name) && !t.lately(missed, name) && t.runs(harness.Monitor)
	}
}

// checkStaysDead checks the verdicts that the monitor has withdrawn after an input from sender.
func (t *groundTruth) checkStaysDead(sender string, events []consensus.Event) {
	for _, e := range events {
		switch node := e.Node.Name(); {
		case e.Kind == consensus.Forgotten:
			delete(t.standing, node)
			delete(t.heardToTheEnd, node)
		case e.Kind == consensus.Failed && slices.Contains(t.nodes, node):
			if !t.world.Running(node) || t.world.Paused(node) {
				t.standing[node] = standingVerdict{t.newestStated(e.Node), t.world.Elapsed()}
			}
		case e.Kind == consensus.Alive:
			t.checkWithdrawal(sender, e)
		}
	}
	if len(t.standing) == 0 {
		return
	}
	for _, n := range t.world.Monitor().Nodes() {
		if v, stands := t.standing[n.Address.Name()]; stands && n.Suspecting == n.Opinions {
			v.unanimousAt = t.world.Elapsed()
			t.standing[n.Address.Name()] = v
		}
	}
}

func (t *groundTruth) checkWithdrawal(sender string, e consensus.Event) {
	node := e.Node.Name()
	then, isDown := t.standing[node]
	delete(t.standing, node)
	switch now := t.newestStated(e.Node); {
	case !isDown:
	case sender == node:
		t.excused[callArrivedLate]++
	case !t.heardToTheEnd[node] && (then.Address == "" || now.NewerThan(then.Generation, then.Heartbeat)):
		t.excused[heartbeatUnknown]++
	case t.world.Elapsed()-then.unanimousAt >= t.parameters.DetectionBound(t.world.Monitor().Len(), 1):
		t.excused[reportsLasted]++
	default:
		t.fail(staysDead, "%s is down: %v", node, e)
	}
}

// newestStated returns the newest heartbeat of a node in the monitor's state maps, or zero if none lists the node.
func (t *groundTruth) newestStated(a gossip.Address) (newest gossip.DigestEntry) {
	monitor := t.world.Monitor()
	for _, n := range monitor.Nodes() {
		if e, ok := monitor.States(n.Address).Digest().Get(a); ok && e.NewerThan(newest.Generation, newest.Heartbeat) {
			newest = e
		}
	}
	return newest
}
