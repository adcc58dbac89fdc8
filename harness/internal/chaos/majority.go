package chaos

import (
	"fmt"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/gossip"
)

// The names of the invariants that this file checks. They apply to voting nodes without a monitor.
const (
	smallSide      = "the small side of a partition declares nobody failed"
	smallSideWaits = "the small side of a partition is not ready until it has waited for a majority"
	joinsConnected = "nobody is cut off while nodes only join and leave a healthy cluster"
)

// majorityWait returns how long an absent member counts. The checker states that time by itself, so that it notices a
// change of the rule. Plans do not set a Stall that would lengthen it.
func (t *groundTruth) majorityWait() time.Duration { return 30 * t.parameters.Timing.Fail }

// waited reports whether a node may have given up on a member that has been absent for this long. The node's first
// unanswered call may have begun before the fault.
func (t *groundTruth) waited(absent time.Duration) bool {
	return absent >= t.majorityWait()-t.parameters.Timing.Fail
}

// mayLackMajority reports whether so many nodes are down that the others may have to wait before their verdicts.
func (t *groundTruth) mayLackMajority() bool {
	members := t.count(func(n string) bool { return t.state.Processes[n] != timeline.Left || t.membership.unheard[n] })
	return t.agrees() && 2*t.count(t.runs) < members
}

// stillCounted returns the members that a judge may not have given up on yet. If it may have given up on the node about,
// it need not wait either for members out of its reach that have started meanwhile.
func (t *groundTruth) stillCounted(judge, about string, members []string) []string {
	now := t.world.Elapsed()
	absent := func(name string) (began time.Duration, lately, waited bool) {
		period, ok := t.outOfReach[pair(judge, name)]
		lately = ok && now-period.ended < t.excusing()
		return period.began, lately, lately && t.waited(min(now, period.ended)-period.began)
	}
	since, _, overdue := absent(about)
	return slices.DeleteFunc(members, func(name string) bool {
		_, lately, waited := absent(name)
		return waited || overdue && lately && t.loop.started[name] > since
	})
}

// mustWait reports whether a node is on the small side of a partition, and must still wait for the others.
func (t *groundTruth) mustWait(name string) bool {
	l := &t.membership
	_, small := l.minority[name]
	return small && (!t.waited(t.world.Elapsed()-l.partedAt) || t.lacksQuorum(name))
}

// lacksQuorum reports whether fewer nodes than the quorum run on a node's side of the partition, if there is one.
func (t *groundTruth) lacksQuorum(name string) bool {
	return t.count(func(n string) bool { return t.runs(n) && t.state.Side(n) == t.state.Side(name) }) < t.parameters.Quorum
}

// checkSmallSide checks that a node may declare another one failed. Without a quorum, a small side whose processes have
// all restarted cannot know the size of the cluster.
func (t *groundTruth) checkSmallSide(s sim.Step, d agreement.Event) {
	remembers := func(name string) bool { return t.membership.minority[name] && t.open(name, s.Name) }
	if t.mustWait(s.Name) && !t.open(s.Name, d.Node.Name()) &&
		(t.lacksQuorum(s.Name) || slices.ContainsFunc(t.nodes, remembers)) {
		t.fail(smallSide, "%s says: %v", s.Name, d)
	}
}

// checkCutOff checks that a node has a reason to become cut off, or to stop being so.
func (t *groundTruth) checkCutOff(s sim.Step, d agreement.Event) {
	switch {
	// A new process may reach a low quorum before it learns that its side is the smaller one.
	case d.Kind == agreement.Connected && t.mustWait(s.Name) && (t.parameters.Quorum == 0 || t.lacksQuorum(s.Name)):
		t.fail(smallSideWaits, "%s says: %v", s.Name, d)
	case d.Kind == agreement.Connected:
		t.membership.connectedAt = t.world.Elapsed()
	case d.Kind == agreement.CutOff && t.membership.orderly && t.parameters.Quorum == 0 && !t.otherWasCutOff(s.Name) &&
		!t.awaitsTheDead(d):
		t.fail(joinsConnected, "%s says: %v", s.Name, d)
	}
}

// awaitsTheDead reports whether a node that has become cut off may still count a crashed one, as rule 2 says. That is so
// if nobody has declared it failed, or if the cluster has lacked a majority since the crash. A process that starts
// meanwhile is told to wait for it, and may miss the later verdicts. News of a restart has T_fail to reach the node.
func (t *groundTruth) awaitsTheDead(d agreement.Event) bool {
	return slices.ContainsFunc(d.Others, func(a gossip.Address) bool {
		name, regained := a.Name(), t.membership.connectedAt
		judged := slices.ContainsFunc(t.nodes, func(judge string) bool { return t.declared[pair(judge, name)] > t.died[name] })
		justRestarted := t.died[name] > 0 && t.world.Elapsed()-t.loop.started[name] < t.parameters.Timing.Fail
		return (!t.world.Running(name) || justRestarted) && !t.membership.everLeft[name] &&
			(!judged || regained > t.died[name] && t.world.Elapsed()-regained < t.majorityWait())
	})
}

// otherWasCutOff reports whether another node is cut off, or has just been. A new node then waits with it.
func (t *groundTruth) otherWasCutOff(name string) bool {
	at := t.membership.connectedAt
	return at > 0 && t.world.Elapsed()-at < t.excusing() || slices.ContainsFunc(t.nodes, func(other string) bool {
		node := t.world.Node(other)
		if node == nil || other == name {
			return false
		}
		v, _ := node.Verdicts()
		return v.CutOff
	})
}

// checkReady checks the readiness of a member of the library after a step.
func (t *groundTruth) checkReady(s sim.Step) {
	ready, l := s.Node.Library.Ready(), &t.membership
	if ready != t.ready[s.Name] {
		t.ready[s.Name], t.decided = ready, true
	}
	if ready && l.minority[s.Name] && t.mustWait(s.Name) &&
		t.world.Elapsed()-l.partedAt > t.parameters.AgreementBound(len(t.nodes)) {
		t.fail(smallSideWaits, "%s is ready", s.Name)
	}
}

// standingError describes what is wrong with a healthy node's own state once the cluster has settled, or returns "".
// Nobody stays cut off on a whole network, unless fewer members than the quorum run. meet says whether the healthy
// nodes can all find each other.
func (t *groundTruth) standingError(name string, healthy int, meet bool) string {
	node := t.world.Node(name)
	v, _ := node.Verdicts()
	quorum, library := t.parameters.Quorum, catalog.StyleOf(t.parameters.Protocol) == catalog.Library
	switch {
	case t.lacksQuorum(name) && (!v.CutOff || node.Library.Ready()):
		return name + " has no quorum, but is ready or not cut off"
	case healthy < quorum, !meet && (quorum > 0 || !t.whole()):
	case v.CutOff:
		return fmt.Sprintf("%s is cut off and hears %d of %d", name, v.Hears, v.Of)
	case library && t.whole() && !node.Library.Ready():
		return name + " is not ready"
	}
	return ""
}
