package chaos

import (
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/gossip"
)

// The names of the invariants that this file checks. They apply to clusters without a monitor.
const (
	departs    = "a node that has left a healthy cluster is never declared failed"
	levelsDown = "traffic and state return to their level after nodes have gone"
)

// levelsAfter is how long nodes may still spend traffic on a member that has gone, as a multiple of T_fail.
const levelsAfter = 30

// membershipLog records what an operator has done since the nodes last agreed on the truth. No fault can explain a
// wrong verdict then, so the usual excuses do not apply.
type membershipLog struct {
	// orderly is set if nodes have only been added, started and told to leave since that agreement.
	orderly bool
	// left holds the nodes that have left while orderly was set, and have not started again.
	left map[string]bool
	// everLeft holds all nodes that were ever told to leave. unheard is true if the last farewell may have been lost.
	everLeft, unheard map[string]bool
	// connectedAt is when a node last ceased to be cut off, or 0.
	connectedAt time.Duration
	// minority holds the nodes on the small sides of a partition that began at such an agreement. The value is false
	// once the node has restarted.
	minority map[string]bool
	// partedAt is when that partition began.
	partedAt time.Duration
}

// noteOperation updates the log for an action that is about to change the cluster.
func (t *groundTruth) noteOperation(a timeline.Action) {
	l := &t.membership
	if !t.world.Config().Alone() {
		return
	}
	switch a.Verb {
	case timeline.Leave:
		l.orderly = l.orderly || t.settled()
		// A SWIM node tells only a few peers, and cannot know whether these leave too.
		heard := l.orderly && (t.agrees() || len(a.Processes) == 1)
		for _, name := range a.Processes {
			l.everLeft[name], l.left[name] = true, l.left[name] || heard && t.runs(name)
			l.unheard[name] = !l.left[name]
		}
	case timeline.Add:
		l.orderly, l.minority = l.orderly || t.settled(), nil
	case timeline.Clock:
	case timeline.Restart:
		l.orderly = (l.orderly || t.settled()) && !slices.ContainsFunc(a.Processes, t.world.Running)
		if slices.ContainsFunc(a.Processes, func(n string) bool { return !t.world.Running(n) }) {
			l.minority = nil // like a new node, it may give its side half of the votes
		}
		for _, name := range a.Processes {
			delete(l.left, name)
			if _, small := l.minority[name]; small {
				l.minority[name] = false
			}
		}
	case timeline.Partition:
		l.orderly, l.minority, l.partedAt = false, t.minorityOf(a), t.world.Elapsed()
	default:
		l.orderly, l.minority = false, nil
	}
	if !l.orderly {
		clear(l.left)
	}
}

// settled reports whether the network is healthy, and each running node considers exactly the running nodes alive.
func (t *groundTruth) settled() bool {
	if !t.whole() || t.peersLossy() || t.lately(peersLossy, "") {
		return false
	}
	running := t.count(t.world.Running)
	return !slices.ContainsFunc(t.nodes, func(name string) bool {
		return t.world.Running(name) && (!t.runs(name) || t.lately(slowed, name) || !t.seesExactly(name, running))
	})
}

// seesExactly reports whether a node considers all running nodes alive, and no other one alive or suspected.
func (t *groundTruth) seesExactly(observer string, running int) bool {
	verdicts, _ := t.world.Node(observer).Verdicts()
	for _, m := range verdicts.Members {
		if m.Status == agreement.Suspicion || m.Status == agreement.Running && !t.world.Running(m.Node.Name()) {
			return false
		}
		if m.Status == agreement.Running {
			running--
		}
	}
	return running == 0
}

// minorityOf returns the running nodes that a partition leaves with fewer than half of all running nodes, or fewer
// than the quorum. It returns nil unless the nodes vote, and have agreed on the truth for as long as a fault can
// explain a verdict.
func (t *groundTruth) minorityOf(partition timeline.Action) map[string]bool {
	if !t.agrees() || t.steady() < t.excusing() || !t.settled() {
		return nil
	}
	side := func(name string) int {
		return slices.IndexFunc(partition.Written(), func(group []string) bool { return slices.Contains(group, name) })
	}
	minority := map[string]bool{}
	for _, name := range t.nodes {
		beside := t.count(func(n string) bool { return t.runs(n) && side(n) == side(name) })
		if t.runs(name) && (2*beside < t.count(t.runs) || beside < t.parameters.Quorum) {
			minority[name] = true
		}
	}
	return minority
}

// checkDeparture checks that a verdict is not about a node that has left.
func (t *groundTruth) checkDeparture(s sim.Step, d agreement.Event) {
	if about := d.Node.Name(); t.membership.left[about] {
		t.fail(departs, "%s has left, but %s says: %v", about, s.Name, d)
	}
}

// checkLevel checks a message that a voting node sends long after the last act. The node must neither know nor mention
// a member that has gone, and must not call one that has left, unless that is a seed. A node that is alone or cut off
// may keep its members.
func (t *groundTruth) checkLevel(s sim.Step, send protocol.Send) {
	if !t.world.Config().Alone() || !t.agrees() || t.steady() < levelsAfter*t.parameters.Timing.Fail || !t.whole() ||
		!t.undisturbed() && !t.membership.orderly {
		return
	}
	if t.mayLackMajority() && t.steady() < t.majorityWait()+levelsAfter*t.parameters.Timing.Fail {
		return
	}
	// A group that has waited for a majority gives its verdicts only then. It can lack one although half of the nodes run,
	// because a restarted node whose seeds are dead does not find it.
	if at := t.membership.connectedAt; at > 0 && t.world.Elapsed()-at < levelsAfter*t.parameters.Timing.Fail {
		return
	}
	verdicts, _ := s.Node.Verdicts()
	if verdicts.CutOff || verdicts.Of < 2 {
		return
	}
	gone := func(e gossip.DigestEntry) bool { return !t.world.Running(e.Address.Name()) }
	digest, to := gossip.DigestIn(send.Message), send.To.Name()
	switch i := slices.IndexFunc(digest, gone); {
	case i >= 0:
		t.fail(levelsDown, "%v after the last act, %s still gossips about %s", t.steady(), s.Name, digest[i].Address)
	case s.Node.Known() >= t.count(t.world.Running):
		t.fail(levelsDown, "%v after the last act, %s still knows %d others", t.steady(), s.Name, s.Node.Known())
	case t.membership.left[to] && !slices.Contains(t.seeds(), to) && !listsAsFailed(verdicts, send.To):
		t.fail(levelsDown, "%v after the last act, %s still calls %s", t.steady(), s.Name, to)
	}
}

func listsAsFailed(v agreement.Verdicts, a gossip.Address) bool {
	return slices.ContainsFunc(v.Members, func(m agreement.Member) bool {
		return m.Node == a && m.Status == agreement.Dead
	})
}

// seeds returns the nodes through which the others join if there is no provider.
func (t *groundTruth) seeds() []string { return t.nodes[:min(4, t.world.Config().Nodes)] }

// returnedUnseen reports whether a running node has left earlier, and its new process does not know the observer. Like
// any new node, it then needs a seed.
func (t *groundTruth) returnedUnseen(name, observer string) bool {
	node := t.world.Node(name)
	return t.membership.everLeft[name] && (node == nil || !node.Knows(t.world.Address(observer)))
}
