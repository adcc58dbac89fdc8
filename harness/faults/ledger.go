package faults

import (
	"math"
	"slices"
	"strings"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/sim"
)

// ledger records the faults that are in force, and when each node was last troubled.
type ledger struct {
	world      *sim.World
	parameters protocol.Parameters
	patience   Patience
	nodes      []string

	cuts   map[[2]string]bool
	broken map[[2]string]bool       // the calls of one node to another fail, or many of them
	splits []split                  // all partitions so far; the last one is in force
	slow   map[string]time.Duration // a node's time for each event
	skew   map[string]time.Duration // how far a node's clock was moved
	last   map[troubled]time.Duration

	declared map[string]time.Duration // when a node last declared another one failed: see pair

	acted time.Duration // time of the last act
	calm  bool          // the last acts were deaths in a cluster that had recovered from all faults
}

// split is a partition. Without groups, all processes are on one side.
type split struct {
	groups [][]string
	ended  time.Duration
}

// lasting is the end of a fault that is still in force.
const lasting time.Duration = math.MaxInt64

func (s split) side(name string) int {
	return slices.IndexFunc(s.groups, func(g []string) bool { return slices.Contains(g, name) })
}

func newLedger(w *sim.World, patience Patience) *ledger {
	return &ledger{
		world: w, parameters: w.Config().Parameters, patience: patience, nodes: w.Nodes(), acted: lasting,
		cuts: map[[2]string]bool{}, broken: map[[2]string]bool{}, splits: []split{{ended: lasting}},
		slow: map[string]time.Duration{}, skew: map[string]time.Duration{}, last: map[troubled]time.Duration{},
		declared: map[string]time.Duration{},
	}
}

// acts notes that a word is about to change the cluster.
func (l *ledger) acts(word string) {
	if l.steady() != 0 {
		l.calm = l.steady() >= l.patience.Verdicts && l.undisturbed() && l.whole()
	}
	l.calm = l.calm && (word == "kill" || word == "unplug")
	l.acted = l.world.Elapsed()
}

// steady returns the time since the last act. It is negative until the cluster has joined.
func (l *ledger) steady() time.Duration { return l.world.Elapsed() - l.acted }

// part notes a partition, which replaces the last one.
func (l *ledger) part(groups [][]string) {
	l.splits[len(l.splits)-1].ended = l.world.Elapsed()
	l.splits = append(l.splits, split{groups, lasting})
}

func (l *ledger) split() split { return l.splits[len(l.splits)-1] }

// simulated notes a word that only virtual time has.
func (l *ledger) simulated(word string, args []string) (err error) {
	var d time.Duration
	switch {
	case word == "mend" && len(args) == 0:
		l.part(nil)
	case word == "mend":
		delete(l.cuts, [2]string(args))
	case word == "calls":
		for from := range strings.SplitSeq(args[0], ",") {
			for to := range strings.SplitSeq(args[1], ",") {
				l.breaks(from, to, args[2] != "pass")
			}
		}
	case word == "ghosts":
		l.note(flooded, "", true)
	case word == "slow":
		l.slow[args[0]], err = time.ParseDuration(args[1])
	case word == "clock":
		d, err = time.ParseDuration(args[1])
		l.skew[args[0]] += d
	}
	return err
}

// breaks notes whether the calls of one node to another fail.
func (l *ledger) breaks(from, to string, broken bool) {
	if link := [2]string{from, to}; broken && from != to {
		l.broken[link] = true
	} else {
		delete(l.broken, link)
	}
}

// whole reports whether no link is cut or broken.
func (l *ledger) whole() bool {
	return len(l.cuts) == 0 && len(l.broken) == 0 && l.split().groups == nil
}

// calls reports whether the calls of one node reach another, and their answers come back.
func (l *ledger) calls(from, to string) bool {
	return l.linked(from, to) && !l.broken[[2]string{from, to}]
}

// healthy returns running nodes that can all call each other. It leaves out the node with the most bad links, again
// and again.
func (l *ledger) healthy() []string {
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
func (l *ledger) count(chosen func(node string) bool) int {
	n := 0
	for _, name := range l.nodes {
		if chosen(name) {
			n++
		}
	}
	return n
}

// runs reports whether a process runs, and is neither paused nor leaving.
func (l *ledger) runs(name string) bool {
	node := l.world.Node(name)
	return l.world.Running(name) && !l.world.Paused(name) && (node == nil || !node.Leaving())
}

// open reports whether messages get from one process to another.
func (l *ledger) open(from, to string) bool {
	return l.split().side(from) == l.split().side(to) && !l.cuts[[2]string{from, to}]
}

// linked reports whether two processes can call each other.
func (l *ledger) linked(a, b string) bool { return l.open(a, b) && l.open(b, a) }

// reports reports whether a node runs and can call the monitor.
func (l *ledger) reports(node string) bool { return l.runs(node) && l.linked(node, harness.Monitor) }

// lossy reports whether a fault loses or delays more messages than the network does by itself.
func lossy(now, usual sim.Network) bool { return now.Loss > usual.Loss || now.Reorder > usual.Reorder }

func (l *ledger) peersLossy() bool { return lossy(l.world.Peers(), l.world.Config().Peers) }

func (l *ledger) serversLossy() bool { return lossy(l.world.Servers(), l.world.Config().Servers) }

// undisturbed reports whether deaths, cuts and a partition are the only faults in force.
func (l *ledger) undisturbed() bool {
	disturbed := func(n string) bool { return l.world.Paused(n) || l.slow[n] > 0 || l.skew[n] != 0 }
	return !l.peersLossy() && !l.serversLossy() && len(l.broken) == 0 && !slices.ContainsFunc(l.nodes, disturbed)
}

// gossipWorks reports whether some peer must hear each running node by now.
func (l *ledger) gossipWorks() bool {
	if l.calm { // the dead may have had the last news of a node
		return l.steady() >= l.parameters.Timing.Fail
	}
	return l.steady() >= l.patience.Gossip && l.undisturbed()
}
