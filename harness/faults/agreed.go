package faults

import (
	"fmt"
	"slices"
	"strings"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
)

// nodeVerdict checks a verdict of a node that decides by itself.
func (t *truth) nodeVerdict(s sim.Step, d protocol.Decided) {
	t.decided = true
	if about := d.Node.Name(); d.Kind == agreement.Failed && t.world.Address(about) != "" {
		t.accuse(Sound, about, t.excuseAmongNodes(s, about), fmt.Sprintf("%s says: %v", s.Name, d.Event))
	}
}

// excuseAmongNodes returns the reason for which a node may declare a running one failed, or "" if there is none.
// It does not depend on the monitor, but on what the nodes hear of each other.
func (t *truth) excuseAmongNodes(s sim.Step, about string) scenario.Excuse {
	// A node cannot count members that it does not know or has declared failed before.
	var members []string
	verdicts, _ := s.Node.Verdicts()
	for _, m := range verdicts.Members {
		if m.Status != agreement.Unknown && m.Status != agreement.Gone &&
			(m.Status != agreement.Dead || !m.Since.Before(s.Now)) {
			members = append(members, m.Node.Name())
		}
	}
	share := func(chosen func(string) bool) int {
		return t.count(func(n string) bool { return slices.Contains(members, n) && chosen(n) })
	}
	// The side of a partition that has at least half of the members may declare the others failed. With three or
	// more sides any node may: after healing, the first sides to meet again can form such a half.
	thirdSide := t.count(func(n string) bool { return t.lately(isolated, n) }) > 0
	parted := func(p split) bool {
		here := func(name string) bool { return p.side(name) == p.side(s.Name) }
		return !here(about) && t.world.Elapsed()-p.ended < t.patience.Verdicts &&
			(2*share(here) >= len(members) || len(p.groups) > 1 || thirdSide)
	}
	reached := func(n string) bool { return t.runs(n) && (t.open(s.Name, n) || t.open(n, s.Name)) }
	switch {
	case t.steady() > t.patience.Verdicts && 2*share(reached) < share(t.runs):
		return "" // the node must have noticed that it is in a minority
	case t.lately(down, about):
		return scenario.WasDown
	case t.lately(slowed, about):
		return WasSlow
	case t.lately(peersLossy, ""):
		return PeersLossy
	case t.lately(cutFromMember, about) || t.lately(isolated, s.Name) || slices.ContainsFunc(t.splits, parted):
		return WasCutOff
	}
	return ""
}

// nodeErrors describes what running nodes get wrong about others on a sound network. A node must know all running
// nodes and declare none of them failed. Under random gossip it may suspect one for a moment. It must declare the
// dead nodes failed that it knows, unless more than half of all nodes are dead. Then it must say that it is cut off,
// because it cannot tell the two apart.
func (t *truth) nodeErrors() string {
	var all []string
	for _, observer := range t.nodes {
		node := t.world.Node(observer)
		if node == nil || !t.world.Running(observer) {
			continue
		}
		verdicts, _ := node.Verdicts()
		if verdicts.CutOff && 2*t.count(t.world.Running) >= len(t.nodes) {
			all = append(all, fmt.Sprintf("%s is cut off and hears %d of %d", observer, verdicts.Hears, verdicts.Of))
		}
		seen := map[string]agreement.Status{}
		for _, m := range verdicts.Members {
			seen[m.Node.Name()] = m.Status
		}
		for _, name := range t.nodes {
			status, known := seen[name]
			running := t.world.Running(name)
			wrong := known && status != agreement.Dead && status != agreement.Unknown && !verdicts.CutOff
			if running {
				wrong = status != agreement.Running && status != agreement.Suspicion
			}
			if wrong {
				all = append(all, fmt.Sprintf("%s considers %s %s, running: %v", observer, name, status, running))
			}
		}
	}
	return strings.Join(all, "; ")
}
