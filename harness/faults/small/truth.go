package small

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness/faults"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
	"gossiprpc/monitor/testcase"
)

// truth knows which nodes run and which processes they reach. It compares the
// monitor's verdicts with that.
type truth struct {
	world  *sim.World
	fail   time.Duration // T_fail
	direct bool          // nodes hear of a peer only by its own messages

	notices time.Duration // how long nodes may need to notice a change
	nodes   []*node       // A, B and so on
	links   links

	last    time.Duration // when the last step came
	waits   bool          // a test case must end
	ended   bool          // the test case has ended
	mistake string        // a verdict or a result that nothing excuses
}

// node is the true state of a node.
type node struct {
	state
	name  string
	since time.Duration // when it, its links or the monitor last changed
	heard bool          // the monitor has heard it since the monitor started
}

// reaches reports whether the node runs and its messages reach the monitor.
func (n *node) reaches() bool { return !n.down && (n.cut == "" || n.cut == CutFromPeers) }

func newTruth(w *sim.World, names []string) *truth {
	p := w.Config().Parameters
	t := &truth{world: w, fail: p.Timing.Fail, direct: !p.Protocol.Hearsay(false)}
	for _, name := range names {
		_, known := w.Monitor().Node(w.Address(name))
		t.nodes = append(t.nodes, &node{name: name, heard: known})
	}
	t.notices = noticing(p, 2*len(names))
	w.Observe(sim.Hooks{Input: t.input, Result: t.result, Step: t.decided})
	w.Observe(sim.Hooks{Step: t.heard})
	return t
}

// find returns the node with the given address, or nil.
func (t *truth) find(a gossip.Address) *node {
	i := slices.IndexFunc(t.nodes, func(n *node) bool { return n.name == a.Name() })
	if i < 0 {
		return nil
	}
	return t.nodes[i]
}

// input records which nodes the monitor hears from. It also looks for inexcusable failure
// verdicts: about a node whose messages have reached the monitor for T_fail, or from a
// monitor that hears from no node.
func (t *truth) input(_ time.Time, in consensus.Input, events []consensus.Event) {
	if n := t.find(in.Sender()); n != nil {
		n.heard = true
	}
	for _, e := range events {
		n := t.find(e.Node)
		if e.Kind != consensus.Failed || n == nil {
			continue
		}
		if now := t.world.Elapsed(); n.reaches() && now-n.since > t.fail {
			t.blame("%s is declared dead, but the monitor gets its messages", n.name)
		} else if !t.hears() && now-t.last > t.fail {
			t.blame("%s is declared dead, but the monitor hears nobody", n.name)
		}
	}
}

// heard checks that gossip works between the nodes that reach each other, from 2 T_fail after the last step.
func (t *truth) heard(s sim.Step) {
	if s.At-t.last < 2*t.fail {
		return
	}
	reaches := func(peer string) bool { return t.find(s.Node.Self()).meets(t.find(t.world.Address(peer))) }
	if faults.Unheard(t.world, s, reaches) {
		t.blame("%s runs, but all nodes that it reaches suspect it", s.Name)
	}
}

// result looks for wrong victims in the result of a test case.
func (t *truth) result(r testcase.Result) {
	t.ended = true
	for _, a := range r.Victims {
		n := t.find(a)
		switch {
		case n == nil:
		case r.Case == testcase.Revival && n.down:
			t.blame("the test case ends with %s as revived, but it is dead", n.name)
		case r.Case != testcase.Revival && t.alive(n) && t.world.Elapsed()-t.last > t.fail:
			t.blame("the test case ends with %s as a victim, but it runs", n.name)
		}
	}
}

func (t *truth) blame(format string, args ...any) {
	if t.mistake == "" {
		t.mistake = fmt.Sprintf(format, args...)
	}
}

// alive reports whether the monitor must consider the node alive. The node must run, and its
// messages must reach the monitor or an observer that reports to the monitor. Under random, the
// node sends its messages to one peer after the other, so all of these peers must be observers.
func (t *truth) alive(n *node) bool {
	if n.down || n.cut != CutFromMonitor {
		return n.reaches()
	}
	observers, others := 0, 0
	for _, peer := range t.nodes {
		switch {
		case peer == n || peer.down || peer.cut == CutOff || peer.cut == CutFromPeers:
		case peer.reaches():
			observers++
		default:
			others++
		}
	}
	return observers > 0 && (others == 0 || !t.direct)
}

// heardOf reports whether the monitor can know the node at all. Either the monitor has heard from the node
// since its own start, or a node that reaches the monitor knows it.
func (t *truth) heardOf(n *node) bool {
	names := func(peer *node) bool { return peer.reaches() && t.knows(peer, n) }
	return n.reaches() || n.heard || slices.ContainsFunc(t.nodes, names)
}

// knows reports whether n has ever heard of other.
func (t *truth) knows(n, other *node) bool {
	if p := t.world.Node(n.name); p != nil {
		for e := range p.Endpoints() {
			if e.Address.Name() == other.name {
				return true
			}
		}
	}
	return false
}

// hears reports whether the messages of any node reach the monitor.
func (t *truth) hears() bool { return slices.ContainsFunc(t.nodes, (*node).reaches) }

// victims returns the number of deaths that a test case must find.
func (t *truth) victims() int {
	if !t.hears() {
		return 0
	}
	return len(t.names(func(n *node) bool { return n.down && n.heard }))
}

// revives reports whether a step restarts a node that the monitor has declared dead.
func (t *truth) revives(s Step) bool {
	for i, n := range t.nodes {
		if s.Kind == Restart && (s.Node == i || s.Node == All) && n.down && (n.cut == "" || n.cut == CutFromPeers) {
			if seen, ok := t.world.Monitor().Node(t.world.Address(n.name)); ok && seen.Failed {
				return true
			}
		}
	}
	return false
}

// names returns the names of the chosen nodes, sorted.
func (t *truth) names(chosen func(*node) bool) []string {
	var names []string
	for _, n := range t.nodes {
		if chosen(n) {
			names = append(names, n.name)
		}
	}
	slices.Sort(names)
	return names
}

// wrong describes what the monitor gets wrong now. It returns "" if the monitor is right.
func (t *truth) wrong() string {
	if t.mistake != "" {
		return t.mistake
	}
	monitor := t.world.Monitor()
	if !t.hears() {
		if monitor.Len() > 0 && !monitor.Hearing().Nobody() {
			return "no node reaches the monitor, but the monitor does not report that"
		}
		return ""
	}
	var all []string
	for _, n := range t.nodes {
		seen, known := monitor.Node(t.world.Address(n.name))
		text := ""
		switch alive := t.alive(n); {
		case !alive && !n.down: // the monitor cannot know that it runs
		case !known && t.heardOf(n):
			text = "the monitor does not know it"
		case !known:
		case alive && seen.Failed:
			text = "declared dead"
		case n.reaches() && !seen.Fresh:
			text = "silent for T_fail"
		case n.down && !seen.Failed:
			text = "not declared dead"
		}
		if text != "" {
			state := map[bool]string{true: "dead", false: "running"}[n.down]
			all = append(all, fmt.Sprintf("%s is %s: %s", n.name, state, text))
		}
	}
	if t.waits && !t.ended {
		all = append(all, "the test case does not end")
	}
	return strings.Join(all, "; ")
}
