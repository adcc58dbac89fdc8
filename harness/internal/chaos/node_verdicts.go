package chaos

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/gossip"
)

// MayErr excuses the false verdicts of detectors without agreement that have no other excuse.
const MayErr scenario.Excuse = "no other excuse applies, but this detector may err if it takes the verdict back"

// nodeVerdict checks a verdict of a node that decides by itself.
func (t *groundTruth) nodeVerdict(s sim.Step, d agreement.Event) {
	t.decided = true
	t.checkCutOff(s, d)
	about := d.Node.Name()
	if d.Kind != agreement.Failed || t.world.Address(about) == "" {
		return
	}
	t.declared[pair(s.Name, about)] = t.world.Elapsed()
	t.checkDeparture(s, d)
	t.checkSmallSide(s, d)
	why := cmp.Or(t.excuseAmongNodes(s, about, counted(s, nil)), t.excuseAmongNodes(s, about, counted(s, d.Others)))
	if why == "" && t.excuseAmongNodes(s, about, t.stillCounted(s.Name, about, counted(s, nil))) != "" {
		why = scenario.WaitedForMajority
	}
	if why == "" && t.hidesRestart(s.Name, d) {
		why = scenario.WasDown
	}
	if why == "" && t.missedRecovery(s.Name, about, counted(s, nil)) {
		why = WasCutOff
	}
	if why == "" && !t.agrees() {
		why = MayErr
	}
	t.accuse(Sound, about, why, fmt.Sprintf("%s says: %v", s.Name, d))
}

// hidesRestart reports whether a verdict is about an earlier process of a node, whose new process does not know the
// judge, or could not call it of late.
func (t *groundTruth) hidesRestart(judge string, d agreement.Event) bool {
	about := d.Node.Name()
	node := t.world.Node(about)
	if node == nil {
		return false
	}
	generation, _ := node.Version()
	link, within := pair(about, judge), t.parameters.AgreementBound(len(t.nodes))
	return d.Generation < generation &&
		(!node.Knows(t.world.Address(judge)) || t.had(unreached, link, within) || t.had(parted, link, within))
}

// missedRecovery reports whether half of the members could not call a node of late, and the judge has not reached it
// since. The judge may then give its verdict on votes that were true, because it cannot learn of the repair.
func (t *groundTruth) missedRecovery(judge, about string, members []string) bool {
	period := t.outOfReach[pair(judge, about)]
	within := min(t.world.Elapsed()-period.began, t.parameters.AgreementBound(len(t.nodes)))
	voted := func(n string) bool { return slices.Contains(members, n) && t.had(unreached, pair(n, about), within) }
	return period.ended == lasting && 2*t.count(voted) >= len(members)
}

// agrees reports whether the nodes' verdicts rest on agreement. Other detectors may give false verdicts.
func (t *groundTruth) agrees() bool { return t.world.Config().NodesVote() }

// counted returns the members of which a verdict needs half. A node cannot count members that it does not know. It
// counts those that it has declared failed before only if one of them is among the voters, and then all of them.
func counted(s sim.Step, voters []gossip.Address) (members []string) {
	verdicts, _ := s.Node.Verdicts()
	failed := func(m agreement.Member) bool { return m.Status == agreement.Dead && m.Since.Before(s.Now) }
	all := slices.ContainsFunc(verdicts.Members, func(m agreement.Member) bool {
		return failed(m) && slices.Contains(voters, m.Node)
	})
	for _, m := range verdicts.Members {
		if m.Status != agreement.Unknown && m.Status != agreement.Gone && (all || !failed(m)) {
			members = append(members, m.Node.Name())
		}
	}
	return members
}

// excuseAmongNodes returns the reason for which a node may declare a running one failed, or "" if there is none.
// It does not depend on the monitor, but on what the nodes hear of each other.
func (t *groundTruth) excuseAmongNodes(s sim.Step, about string, members []string) scenario.Excuse {
	share := func(chosen func(string) bool) int {
		return t.count(func(n string) bool { return slices.Contains(members, n) && chosen(n) })
	}
	// The side of a partition that has at least half of the members may declare the others failed.
	majority := func(p partitionState) bool {
		here := func(name string) bool { return p.Side(name) == p.Side(s.Name) }
		return !here(about) && t.world.Elapsed()-p.ended < t.excusing() && 2*share(here) >= len(members)
	}
	// A node may accuse the other one if it could not call it, or if it has no time to hear answers.
	accuses := func(n string) bool {
		return t.lately(unreached, pair(n, about)) || t.lately(parted, pair(n, about)) || t.lately(slowed, n)
	}
	reached := func(n string) bool { return t.runs(n) && (t.open(s.Name, n) || t.open(n, s.Name)) }
	switch {
	case t.steady() > t.patience.Verdicts && 2*share(reached) < share(t.runs):
		return "" // the node must have noticed that it is in a minority
	case t.lately(down, about) || t.lately(joining, about):
		return scenario.WasDown
	case t.lately(slowed, about) || t.lately(slowed, s.Name) && 2*share(accuses) >= len(members):
		return WasSlow
	case t.lately(peersLossy, ""):
		return PeersLossy
	case majority(partitionState{t.state, lasting}), slices.ContainsFunc(t.splits, majority),
		t.lately(unreached, pair(s.Name, about)) && 2*share(accuses) >= len(members):
		return WasCutOff
	}
	return ""
}

// nodeErrors describes what the first healthy node gets wrong about others. A node must know all healthy nodes and
// declare none of them failed. Under random gossip it may suspect one for a moment. It must declare the dead nodes
// failed that it knows, unless it has no quorum. While links are bad, nothing is promised unless more than half of the
// nodes are healthy.
// A detector that may err must take back each false verdict from before the last act, once all links work.
// A node that has left a healthy cluster must count as gone, however many have left with it.
func (t *groundTruth) nodeErrors() string {
	healthy, spec := t.healthy(), t.parameters.Protocol
	if !t.whole() && 2*len(healthy) <= len(t.nodes) {
		return ""
	}
	// Without a provider, nodes meet only through their seeds. SWIM tells of a newcomer only a few times.
	meet := !t.world.Config().Alone() || t.agrees() &&
		slices.ContainsFunc(t.seeds(), func(seed string) bool { return slices.Contains(healthy, seed) })
	accurate := t.agrees() || catalog.StyleOf(spec) == catalog.SWIM && t.whole()
	var all []string
	for _, observer := range healthy {
		node := t.world.Node(observer)
		if node == nil {
			continue
		}
		verdicts, _ := node.Verdicts()
		if wrong := t.standingError(observer, len(healthy), meet); wrong != "" {
			all = append(all, wrong)
		}
		seen := map[string]agreement.Status{}
		for _, m := range verdicts.Members {
			seen[m.Node.Name()] = m.Status
		}
		for _, name := range t.nodes {
			status, running := seen[name], t.world.Running(name)
			ended := status == agreement.Dead || status == agreement.Gone && t.membership.everLeft[name]
			wrong := !ended && status != agreement.Unknown && (!verdicts.CutOff && len(healthy) >= t.parameters.Quorum || t.membership.left[name])
			if running {
				overdue := status == agreement.Dead && t.whole() && t.declared[pair(observer, name)] <= t.acted
				unmet := status == agreement.Unknown || status == agreement.Gone && t.returnedUnseen(name, observer)
				wrong = (accurate || overdue) && name != observer && slices.Contains(healthy, name) &&
					(meet || !unmet) && status != agreement.Running && status != agreement.Suspicion
			}
			if wrong {
				all = append(all, fmt.Sprintf("%s considers %s %s, running: %v", observer, name, status, running))
			}
		}
		if len(all) > 0 {
			break
		}
	}
	return strings.Join(all, "; ")
}
