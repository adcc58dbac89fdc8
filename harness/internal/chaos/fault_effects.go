package chaos

import (
	"math"
	"slices"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/harness/sim"
)

// faultEffectLog records when each node was last troubled. It takes the faults that are in force from a
// [timeline.State].
type faultEffectLog struct {
	world      *sim.World
	parameters catalog.Parameters
	patience   Patience
	state      timeline.State
	nodes      []string // the same as state.Nodes

	splits []partitionState // the partitions that are over
	last   map[affectedNode]time.Duration
	// wasWhole is the result of whole at the last update.
	wasWhole bool

	declared map[string]time.Duration // when a node last declared another one failed: see pair
	// outOfReach holds the latest period in which a node could not call another one: see pair.
	outOfReach map[string]period

	acted time.Duration // time of the last act
	calm  bool          // the last acts were deaths in a cluster that had recovered from all faults
}

// partitionState is the state during a partition, and the time at which that partition ended.
type partitionState struct {
	timeline.State
	ended time.Duration
}

type period struct{ began, ended time.Duration }

// lasting is the end of a fault that is still in force.
const lasting time.Duration = math.MaxInt64

func newFaultEffectLog(w *sim.World, patience Patience) *faultEffectLog {
	l := &faultEffectLog{
		world: w, parameters: w.Config().Parameters, patience: patience, acted: lasting,
		last: map[affectedNode]time.Duration{}, declared: map[string]time.Duration{}, outOfReach: map[string]period{},
	}
	l.apply(timeline.Action{Verb: timeline.Start, Processes: append(w.Nodes(), harness.Monitor, harness.Provider)})
	return l
}

// acts notes that an action is about to change the cluster.
func (l *faultEffectLog) acts(verb timeline.Verb) {
	if l.steady() != 0 {
		l.calm = l.steady() >= l.patience.Verdicts && l.undisturbed() && l.whole()
	}
	l.calm = l.calm && (verb == timeline.Kill || verb == timeline.Unplug || verb == timeline.Interrupt)
	l.acted = l.world.Elapsed()
}

// steady returns the time since the last act. It is negative until the cluster has joined.
func (l *faultEffectLog) steady() time.Duration { return l.world.Elapsed() - l.acted }

// apply notes an action that has changed the cluster.
func (l *faultEffectLog) apply(a timeline.Action) {
	if a.Verb == timeline.Partition || a.Verb == timeline.Reunite || a.Verb == timeline.Heal {
		l.splits = append(l.splits, partitionState{l.state, l.world.Elapsed()})
	}
	l.state.Apply(a)
	l.nodes = l.state.Nodes
}

func (l *faultEffectLog) link(from, to string) timeline.LinkFault {
	return l.state.Links[harness.Link{From: from, To: to}]
}

// broken reports whether the calls of one node to another fail, or many of them. A loss also hits the answers.
func (l *faultEffectLog) broken(from, to string) bool {
	there := l.link(from, to)
	return there.Calls != "" || there.Loss > 0 || l.link(to, from).Loss > 0
}

// whole reports whether no link is cut or broken.
func (l *faultEffectLog) whole() bool { return len(l.state.Links) == 0 && l.state.Groups == nil }

// calls reports whether the calls of one node reach another, and their answers come back.
func (l *faultEffectLog) calls(from, to string) bool {
	return l.linked(from, to) && !l.broken(from, to)
}

// noteReach records which nodes can call each other now.
func (l *faultEffectLog) noteReach() {
	if !l.world.Config().NodesVote() {
		return
	}
	whole, judges := l.whole(), slices.DeleteFunc(slices.Clone(l.nodes), func(n string) bool { return !l.world.Running(n) })
	for _, to := range l.nodes {
		runs := l.runs(to)
		for _, from := range judges {
			key := pair(from, to)
			last := l.outOfReach[key]
			switch reaches := runs && (whole || l.calls(from, to)); {
			case !reaches && last.ended != lasting:
				l.outOfReach[key] = period{l.world.Elapsed(), lasting}
			case reaches && last.ended == lasting:
				l.outOfReach[key] = period{last.began, l.world.Elapsed()}
			}
		}
	}
}

// healthy returns running nodes that can all call each other. It leaves out the node with the most bad links, again
// and again.
func (l *faultEffectLog) healthy() []string {
	nodes := slices.DeleteFunc(slices.Clone(l.nodes), func(n string) bool { return !l.runs(n) })
	if l.whole() {
		return nodes
	}
	apart := make([][]int, len(nodes)) // for each node, the others with which it has a bad link
	for i, a := range nodes {
		for k, b := range nodes[:i] {
			if !l.calls(a, b) || !l.calls(b, a) {
				apart[i], apart[k] = append(apart[i], k), append(apart[k], i)
			}
		}
	}
	for len(nodes) > 0 {
		worst := 0
		for i := range apart {
			if len(apart[i]) > len(apart[worst]) {
				worst = i
			}
		}
		if len(apart[worst]) == 0 {
			break
		}
		for _, k := range apart[worst] {
			apart[k] = slices.DeleteFunc(apart[k], func(i int) bool { return i == worst })
		}
		nodes[worst], apart[worst] = "", nil
	}
	return slices.DeleteFunc(nodes, func(n string) bool { return n == "" })
}

// count returns the number of nodes for which chosen returns true.
func (l *faultEffectLog) count(chosen func(node string) bool) int {
	n := 0
	for _, name := range l.nodes {
		if chosen(name) {
			n++
		}
	}
	return n
}

// runs reports whether a process runs, and is neither paused nor leaving.
func (l *faultEffectLog) runs(name string) bool {
	node := l.world.Node(name)
	return l.world.Running(name) && !l.world.Paused(name) && (node == nil || !node.Leaving())
}

// open reports whether messages get from one process to another.
func (l *faultEffectLog) open(from, to string) bool {
	return l.state.Side(from) == l.state.Side(to) && !l.link(from, to).Cut
}

// linked reports whether two processes can call each other.
func (l *faultEffectLog) linked(a, b string) bool { return l.open(a, b) && l.open(b, a) }

// reports reports whether a node runs and can call the monitor.
func (l *faultEffectLog) reports(node string) bool {
	return l.runs(node) && l.linked(node, harness.Monitor)
}

// lossy reports whether a fault loses or delays more messages than the network does by itself.
func lossy(now, usual sim.Network) bool { return now.Loss > usual.Loss || now.Reorder > usual.Reorder }

func (l *faultEffectLog) peersLossy() bool { return lossy(l.world.Peers(), l.world.Config().Peers) }

func (l *faultEffectLog) serversLossy() bool {
	return lossy(l.world.Servers(), l.world.Config().Servers)
}

// undisturbed reports whether deaths, cuts and a partition are the only faults in force.
func (l *faultEffectLog) undisturbed() bool {
	for _, fault := range l.state.Links {
		if fault.Calls != "" || fault.Loss > 0 {
			return false
		}
	}
	disturbed := func(n string) bool { return l.world.Paused(n) || l.state.Work(n) > 0 || l.state.Skew(n) != 0 }
	return !l.peersLossy() && !l.serversLossy() && !slices.ContainsFunc(l.nodes, disturbed)
}

// gossipWorks reports whether some peer must hear each running node by now.
func (l *faultEffectLog) gossipWorks() bool {
	if l.calm { // the dead may have had the last news of a node
		return l.steady() >= l.parameters.Timing.Fail
	}
	return l.steady() >= l.patience.Gossip && l.undisturbed()
}
