package chaos

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
	"gossiprpc/monitor/testcase"
)

// The names of the invariants. Saved plans have them, so they keep their wording.
const (
	Joins     = "a cluster joins"
	Observers = "observers report what they heard, and no version goes back"
	Heard     = "on a sound network some peer hears each running node"
	Rests     = "a node rests between its deadlines"
	Results   = "cases end only with true verdicts"
	Settles   = "after the last fault every verdict becomes right"
	Detects   = "a victim is declared within its bound"
	Accurate  = "no running node is declared dead without an excuse"
	Deaf      = "a monitor that hears no node declares none dead"
	Sound     = "no node declares a running one failed without an excuse"
	Agree     = "after healing all nodes agree on the truth"
	Complete  = "while more than half of the nodes are healthy, each of them finds each death within the bound"
	Ends      = "a case that must end ends, with the right victims, within the bound"
)

// groundTruth knows which processes run and which of them reach each other. It checks the invariants after every event.
type groundTruth struct {
	*faultEffectLog
	auditors  map[string]*nodeInvariantChecker
	heard     map[string]bool          // nodes that the monitor has heard since it started
	forgotten map[string]bool          // nodes that the monitor was told to forget
	died      map[string]time.Duration // when a process last ended

	// standing holds the nodes that have been down since before their verdicts.
	standing map[string]standingVerdict
	// heardToTheEnd holds the nodes whose heartbeats reached this monitor until they last went down.
	heardToTheEnd map[string]bool

	membership membershipLog
	loop       crashLoop
	// ready holds the readiness of each member of the library after its last step.
	ready map[string]bool

	monitorBegan time.Duration
	knew         map[string]gossip.Digest // what each node knew then

	concluded bool // the monitor has had an input since its verdicts were last compared
	decided   bool // a node has changed an opinion since the opinions were last compared
	ended     bool // a test case has ended since the last line for the menu

	line    int // the line that is being run
	failure *Failure
	excused map[scenario.Excuse]int
}

func newGroundTruth(w *sim.World, patience Patience) *groundTruth {
	t := &groundTruth{
		faultEffectLog: newFaultEffectLog(w, patience), auditors: map[string]*nodeInvariantChecker{}, heard: map[string]bool{},
		forgotten: map[string]bool{}, died: map[string]time.Duration{}, excused: map[scenario.Excuse]int{},
		standing: map[string]standingVerdict{}, heardToTheEnd: map[string]bool{},
		membership: membershipLog{left: map[string]bool{}, everLeft: map[string]bool{}, unheard: map[string]bool{}},
		ready:      map[string]bool{}, loop: crashLoop{started: map[string]time.Duration{}},
	}
	w.Observe(sim.Hooks{
		Step: t.step, Process: t.process, Input: t.input, Result: t.result, Missed: t.miss, MissedRequest: t.missBeat,
	})
	return t
}

// fail records the first failure.
func (t *groundTruth) fail(invariant, format string, args ...any) {
	if t.failure == nil {
		t.failure = &Failure{invariant, t.world.Elapsed(), t.line, fmt.Sprintf(format, args...)}
	}
}

// typed notes a line for the monitor's menu.
func (t *groundTruth) typed(args []string) {
	t.ended = false
	if len(args) == 2 && args[0] == "forget" {
		t.acts(timeline.Menu)
		t.forgotten[args[1]] = true
		t.note(unheard, args[1], true)
		t.note(erased, args[1], true)
	}
}

func (t *groundTruth) process(at time.Duration, name string, c sim.Change) {
	t.noteLife(name, c)
	if c == sim.Started {
		t.loop.started[name] = at
	}
	switch {
	case c == sim.Ended:
		t.died[name] = at
		t.update() // a restart takes no time, but counts as a fault
	case c == sim.Started && name == harness.Monitor:
		clear(t.heard)
		t.monitorBegan, t.knew = at, map[string]gossip.Digest{}
		for _, peer := range t.nodes {
			if n := t.world.Node(peer); n != nil {
				t.knew[peer] = slices.Clone(n.Digest())
			}
		}
	case c == sim.Started && t.died[name] > 0:
		t.note(restarted, name, true)
		t.note(joining, name, !t.world.Config().Alone())
	}
}

// step checks a step of a node.
func (t *groundTruth) step(s sim.Step) {
	gossips := !t.world.Config().Alone()
	if gossips {
		t.audit(s)
	}
	for _, effect := range s.Effects {
		switch e := effect.(type) {
		case agreement.Event:
			t.nodeVerdict(s, e)
		case protocol.Send:
			t.checkLevel(s, e)
		case protocol.OpinionChanged:
			t.decided = true
		case protocol.ReportHeartbeat:
			if gossips && t.parameters.Detector.Rule != detector.Phi && t.gossipWorks() && t.allSuspect(s) {
				t.fail(Heard, "%s is running, but all nodes that it reaches suspect it", s.Name)
			}
		}
	}
	t.checkReady(s)
	if !s.Node.Deadline().After(s.Now) {
		t.fail(Rests, "after %T, the next deadline of %s is not in the future", s.Event, s.Name)
	}
}

// audit checks the opinions of a node that reports to a monitor.
func (t *groundTruth) audit(s sim.Step) {
	a := t.auditors[s.Name]
	if a == nil || a.life != s.Life {
		a = newNodeInvariantChecker(s, t.parameters)
		t.auditors[s.Name] = a
		t.note(joining, s.Name, false)
	}
	if err := a.step(s); err != nil {
		t.fail(Observers, "%v", err)
	}
}

// allSuspect reports whether all peers that a node reaches suspect it. Each round must get a message through to one
// of them, so this shows that gossip fails. The monitor's verdicts cannot show that, because they rest on heartbeats.
func (t *groundTruth) allSuspect(s sim.Step) bool {
	peers := 0
	for _, name := range t.nodes {
		if n := t.world.Node(name); n != nil && name != s.Name && t.linked(s.Name, name) {
			if !n.Suspects(s.Node.Self()) {
				return false
			}
			peers++
		}
	}
	return peers > 0
}

// input checks the failure verdicts of the monitor.
func (t *groundTruth) input(_ time.Time, in consensus.Input, events []consensus.Event) {
	t.concluded, t.heard[in.Sender().Name()] = true, true
	if isBeat(in) {
		delete(t.last, affectedNode{missedBeat, in.Sender().Name()})
	}
	t.checkStaysDead(in.Sender().Name(), events)
	for _, e := range events {
		if e.Kind != consensus.Failed {
			continue
		}
		if !t.hears() && t.steady() > t.patience.Heartbeats {
			t.fail(Deaf, "%v", e)
		}
		t.accuse(Accurate, e.Node.Name(), t.excuse(e.Node.Name()), e.String())
	}
}

// accuse fails the run if a node that was declared dead is running. With an excuse, it only counts the verdict.
func (t *groundTruth) accuse(invariant, node string, why scenario.Excuse, verdict string) {
	switch {
	case !t.runs(node):
	case why == "":
		t.fail(invariant, "%s is running: %s", node, verdict)
	default:
		t.excused[why]++
	}
}

// result compares the result of a test case with the nodes that run and with the monitor's verdicts.
func (t *groundTruth) result(r testcase.Result) {
	t.ended = true
	if len(r.Victims) == 0 {
		t.fail(Results, "case %d ends without a victim", r.Case)
	}
	if t.calm && len(r.Disputed) > 0 {
		t.fail(Results, "case %d of a calm cluster ends with disputed verdicts: %v", r.Case, r.Disputed)
	}
	for _, a := range r.Victims {
		name, why := a.Name(), t.excuse(a.Name())
		if t.alive(name) && t.undisturbed() && t.steady() > t.patience.Heartbeats {
			why = ""
		}
		if r.Case != testcase.Revival {
			t.accuse(Ends, name, why, fmt.Sprintf("case %d names it as a victim", r.Case))
		} else if !t.world.Running(name) && t.world.Elapsed()-t.died[name] > t.patience.Heartbeats {
			t.fail(Ends, "%s is dead: case %d names it as revived", name, r.Case)
		}
	}
	for _, n := range t.world.Monitor().Nodes() {
		if slices.Contains(r.Victims, n.Address) && n.Failed == (r.Case == testcase.Revival) {
			t.fail(Results, "case %d names %s as a victim, but the monitor's verdict differs", r.Case, n.Address)
		}
		undecided := n.Silent && !n.Failed && !n.Unheard
		listed := slices.ContainsFunc(r.Disputed, func(d testcase.Dispute) bool {
			return d.Node == n.Address && d.UnawareOf == ""
		})
		if undecided != listed {
			t.fail(Results, "case %d ends: %s undecided %v, disputed %v", r.Case, n.Address, undecided, listed)
		}
	}
}

// alive reports whether the monitor must consider a node alive. The node must run, and its messages must reach the
// monitor or an observer that reports to the monitor. Under random, the node sends its messages to one peer after
// the other, so all of these peers must be observers.
func (t *groundTruth) alive(name string) bool {
	if !t.runs(name) || t.reports(name) {
		return t.runs(name)
	}
	meets := func(peer string) bool { return peer != name && t.runs(peer) && t.linked(name, peer) }
	peers := t.count(meets)
	observers := t.count(func(peer string) bool { return meets(peer) && t.reports(peer) })
	return observers > 0 && (observers == peers || t.parameters.Protocol.Hearsay(false))
}

// mustKnow reports whether the monitor must know a node. Either it has heard the node since its own start, or a node
// that knew it then has reported ever since. The monitor takes names from others only soon after its start.
func (t *groundTruth) mustKnow(name string) bool {
	knows := func(peer string) bool {
		_, knew := t.knew[peer].Get(t.world.Address(name))
		return knew && !t.had(unheard, peer, t.world.Elapsed()-t.monitorBegan)
	}
	return t.reports(name) || !t.forgotten[name] && (t.heard[name] || slices.ContainsFunc(t.nodes, knows))
}

// hears reports whether the messages of any node reach the monitor.
func (t *groundTruth) hears() bool {
	return slices.ContainsFunc(t.nodes, func(n string) bool { return t.runs(n) && t.open(n, harness.Monitor) })
}

func (t *groundTruth) deaths() int {
	if !t.hears() {
		return 0
	}
	return t.count(func(n string) bool { return !t.world.Running(n) && t.heard[n] })
}

// monitorErrors describes what the monitor gets wrong now. It returns "" if the monitor is right.
func (t *groundTruth) monitorErrors() string {
	monitor := t.world.Monitor()
	if monitor == nil {
		return "the monitor does not run"
	}
	if !t.hears() {
		if h := monitor.Hearing(); h.Hears > 0 || !h.Nobody() && monitor.Len() > 0 && len(t.forgotten) == 0 {
			return "no node reaches the monitor, but the monitor does not report that"
		}
		return ""
	}
	var all []string
	for _, name := range t.nodes {
		seen, known := monitor.Node(t.world.Address(name))
		switch dead := !t.world.Running(name); {
		case !dead && !t.alive(name): // the monitor cannot know that it runs
		case !known && t.mustKnow(name):
			all = append(all, name+" is unknown")
		case !known:
		case dead && !seen.Failed:
			all = append(all, name+" is dead but not declared failed")
		case !dead && seen.Failed:
			all = append(all, name+" is running but was declared failed")
		case t.reports(name) && !seen.Fresh:
			all = append(all, name+" is running but not heard")
		}
	}
	return strings.Join(all, "; ")
}
