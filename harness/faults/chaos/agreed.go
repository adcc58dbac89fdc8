package chaos

import (
	"fmt"
	"math"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/sim"
)

// With Plan.Agree the nodes decide by themselves, too. Their verdicts have their own excuses: they do
// not depend on the monitor, but on what the nodes hear of each other.

// excusesAmongNodes returns the excuses that a fault gives for the verdicts of other nodes.
func (y *player) excusesAmongNodes(f Fault) []excused {
	var who []string
	why := WasCutOff
	switch f.Kind {
	case Crash, Unplug, Pause:
		who, why = f.Who, WasDown
	case Slow:
		who, why = f.Who, WasSlow
	case Cut, Apart:
		who = onlyNodes(f.Who)
	case Lose, Reorder:
		if f.links() == Peers {
			return []excused{{PeersLossy, ""}}
		}
	}
	var out []excused
	for _, name := range who {
		out = append(out, excused{why, name})
	}
	return out
}

// split is a partition of the nodes. A node may declare those on the other side failed, if its own side
// has at least half of the members.
type split struct {
	group []string
	until time.Duration
}

// split records a partition, which replaces the last one.
func (y *player) split(group []string) *split {
	if n := len(y.splits); n > 0 {
		last := y.splits[n-1]
		last.until = min(last.until, y.world.Elapsed()+y.plan.settleLimit())
	}
	s := &split{group, math.MaxInt64}
	y.splits = append(y.splits, s)
	return s
}

// parted reports whether a partition excuses the verdict of a node about another one. The members are
// those that the node knew and had not declared failed: it cannot count others.
func (y *player) parted(s sim.Step, about string) bool {
	verdicts, _ := s.Node.Verdicts()
	return slices.ContainsFunc(y.splits, func(p *split) bool {
		here := func(name string) bool { return slices.Contains(p.group, name) == slices.Contains(p.group, s.Name) }
		if here(about) || y.world.Elapsed() >= p.until {
			return false
		}
		near, members := 0, 0
		for _, m := range verdicts.Members {
			if m.Status == agreement.Unknown || m.Status == agreement.Gone || m.Status == agreement.Dead && m.Since.Before(s.Now) {
				continue
			}
			members++
			if here(m.Node.Name()) {
				near++
			}
		}
		return 2*near >= members
	})
}

// decided checks the verdicts in a step of a node.
func (y *player) decided(s sim.Step) {
	for _, effect := range s.Effects {
		d, ok := effect.(protocol.Decided)
		y.opinions = y.opinions || ok
		if !ok || d.Kind != agreement.Failed {
			continue
		}
		name := d.Node.Name()
		if !y.world.Running(name) || y.world.Paused(name) {
			continue
		}
		why := y.among.find(name, y.world.Elapsed())
		if why == "" && y.parted(s, name) {
			why = WasCutOff
		}
		if why == "" || y.calm {
			y.fail(Sound, "%s is running, but %s says: %v", name, s.Name, d.Event)
			return
		}
		y.tally.Excused[why]++
	}
}

// awaitAgreement lets time pass until all nodes agree on the truth, but at most d. It reports whether
// they do.
func (y *player) awaitAgreement(d time.Duration) bool {
	agree := y.disagreements() == ""
	return agree || y.pass(d, func() bool {
		if y.opinions { // nothing else can change the result
			agree, y.opinions = y.disagreements() == "", false
		}
		return agree
	})
}

// disagreements tells what running nodes get wrong about others. A node must know all running nodes
// and declare none of them failed. Under random gossip it may suspect one for a moment. It must
// declare the dead nodes failed that it knows, unless more than half of all nodes are dead: then it
// must say that it is cut off, because it cannot tell the two apart.
func (y *player) disagreements() string {
	text, running := "", 0
	for _, name := range y.world.Nodes() {
		if y.world.Running(name) {
			running++
		}
	}
	for _, observer := range y.world.Nodes() {
		node := y.world.Node(observer)
		if node == nil || !y.world.Running(observer) {
			continue
		}
		verdicts, _ := node.Verdicts()
		if verdicts.CutOff && 2*running >= len(y.world.Nodes()) {
			text += fmt.Sprintf("%s is cut off and hears %d of %d; ", observer, verdicts.Hears, verdicts.Of)
		}
		seen := map[string]agreement.Status{}
		for _, m := range verdicts.Members {
			seen[m.Node.Name()] = m.Status
		}
		for _, name := range y.world.Nodes() {
			status, known := seen[name]
			wrong := known && status != agreement.Dead && status != agreement.Unknown && !verdicts.CutOff
			if y.world.Running(name) {
				wrong = status != agreement.Running && status != agreement.Suspicion
			}
			if wrong {
				text += fmt.Sprintf("%s considers %s %s, running: %v; ", observer, name, status, y.world.Running(name))
			}
		}
	}
	return text
}
