package rules

import (
	"fmt"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// monitorState has what a monitor has received from all nodes, and which verdicts stand. The rules use it to check that
// verdicts are given and withdrawn in time. Unlike a [member], an entry outlasts a restart of its node.
type monitorState struct {
	run       *Checker
	fail      time.Duration
	entries   []*monitoredNode
	byAddress map[gossip.Address]*monitoredNode

	now       time.Duration
	joinedAt  time.Duration   // when a node last joined, restarted or was forgotten
	wokeAt    time.Duration   // end of the last gap in the monitor's inputs
	deaf      bool            // the monitor may have lost its quorum at some time
	eventful  bool            // the step has changed a verdict or the members
	lastBeat  time.Duration   // the heartbeat before this step's, of the same node; now if the step has none
	declared  time.Duration   // time of the last verdict
	mistakes  []time.Duration // when verdicts were withdrawn without a restart
	overgrown bool            // the monitor has had more than mostAtOnce nodes
}

// monitoredNode is what the ledger knows about one node.
type monitoredNode struct {
	address                gossip.Address
	called, beat, reported time.Duration // its last input, heartbeat and fault vector; longAgo if there was none
	added                  time.Duration // its first input, which counts as a sign of life
	beating                time.Duration // its last heartbeat that came after T_fail without one, or longAgo
	vector                 gossip.FaultVector
	states                 gossip.StateMap
	stated                 time.Duration // its last state map with its own state, or longAgo
	beatsSinceStates       int32
	failed                 bool
	sinceVerdict           sinceVerdict
	restarted              bool // since its last verdict
}

const longAgo = -100 * 365 * 24 * time.Hour

// lastPythonGeneration is the highest generation of a Python node.
const lastPythonGeneration = 23 * 3600

// mostAtOnce is the number of nodes up to which the monitor decides after each input.
const mostAtOnce = 256

// surely reports whether a time is less than d ago, and maybe whether it may be. They differ only at the very deadline.
func (l *monitorState) surely(at, d time.Duration) bool { return l.now-at < d-tolerance }
func (l *monitorState) maybe(at, d time.Duration) bool  { return l.now-at < d+tolerance }

func (l *monitorState) step(s MonitorStep) {
	if l.overgrown = l.overgrown || len(l.entries) >= mostAtOnce; l.overgrown {
		return
	}
	if len(l.entries) > 0 && s.At-l.now > l.fail/5-tolerance { // the monitor may first catch up with its inputs
		l.wokeAt = s.At
	}
	l.now, l.lastBeat, l.eventful = s.At, s.At, len(s.Changes) > 0
	l.deaf = l.deaf || !l.hasQuorum()
	l.receive(s)
	for _, c := range s.Changes {
		l.change(c, s)
	}
	l.run.tallies[promptVerdict].note(s.At, 0, l.checkPromptness())
	l.run.tallies[withdrawal].note(s.At, 0, l.checkKept(s))
	if s.FalseFailures != len(l.mistakes) {
		l.run.tallies[falseFailures].note(s.At, 0, fmt.Errorf(
			"the monitor had counted %d, but had withdrawn %d verdicts without a restart",
			s.FalseFailures, len(l.mistakes)))
	}
}

// hasQuorum reports whether the monitor hears at least half of the nodes that it has not declared failed.
func (l *monitorState) hasQuorum() bool {
	heard, expected := 0, 0
	for _, e := range l.entries {
		if l.surely(max(e.beat, e.added), l.fail) {
			heard++
		}
		if !e.failed {
			expected++
		}
	}
	return 2*heard >= expected
}

func (l *monitorState) entryOf(a gossip.Address) *monitoredNode {
	e := l.byAddress[a]
	if e == nil {
		e = &monitoredNode{
			address: a, called: longAgo, beat: longAgo, beating: longAgo, reported: longAgo, added: longAgo, stated: longAgo,
		}
		l.byAddress[a], l.entries = e, append(l.entries, e)
	}
	return e
}

func (l *monitorState) receive(s MonitorStep) {
	if s.From == "" {
		return
	}
	e := l.entryOf(s.From)
	if e.called == longAgo {
		e.added = s.At
		for _, other := range l.entries {
			other.sinceVerdict.newCallers++
		}
	}
	if e.called == longAgo || s.Registers {
		l.joinedAt, l.eventful = s.At, true
	}
	e.called = s.At
	if s.Beats {
		if !l.maybe(e.beat, l.fail) {
			e.beating = s.At
		}
		l.lastBeat, e.beat = e.beat, s.At
		e.beatsSinceStates++
	}
	if s.Vector != nil {
		e.vector, e.reported = s.Vector, s.At
	}
	resumed := e.beat != longAgo && (!l.maybe(e.beat, l.fail) || e.stated < e.beating)
	firstMap := e.states == nil || resumed // since the node's start, or since a pause
	if s.States != nil {
		e.states, e.beatsSinceStates = s.States, 0
	}
	if _, own := s.States.Get(s.From); own {
		e.stated = s.At
	}
	l.followVerdicts(s, firstMap)
}

// binding returns the opinions of a step's fault vector that the monitor must heed. It may ignore a Python node's
// "alive" about a peer that is not in that node's state map (docs/DECISIONS.md, "Verdict").
func (l *monitorState) binding(s MonitorStep) gossip.FaultVector {
	sender := l.byAddress[s.From]
	if sender == nil {
		return s.Vector
	}
	if own, stated := sender.states.Get(s.From); !stated || own.Generation > lastPythonGeneration {
		return s.Vector
	}
	return slices.DeleteFunc(slices.Clone(s.Vector), func(cell gossip.Suspicion) bool {
		_, listed := sender.states.Get(cell.Address)
		return !listed && !cell.Suspected
	})
}

func (l *monitorState) change(c VerdictChange, s MonitorStep) {
	switch e := l.entryOf(c.Node); c.Kind {
	case Declared:
		e.failed, e.restarted, l.declared = true, false, c.At
		e.sinceVerdict = l.atVerdict(e, s)
		if !l.deaf {
			l.run.tallies[promptVerdict].Count++
		}
	case Withdrawn:
		e.failed = false
		l.run.tallies[withdrawal].note(c.At, 1, l.checkWithdrawn(e))
		l.run.tallies[falseFailures].Count++
		registers := s.Registers && s.From == c.Node // a registration proves a restart
		if !e.restarted && !registers && !l.peersShowRestart(e, c, s) {
			l.mistakes = append(l.mistakes, s.At)
		}
	case Restarted:
		e.restarted, l.joinedAt = true, s.At
	case Forgotten:
		delete(l.byAddress, c.Node)
		l.entries, l.joinedAt = slices.DeleteFunc(l.entries, func(other *monitoredNode) bool { return other == e }), s.At
	}
}

// checkPromptness checks that a node is declared failed as soon as it has been silent for T_fail, and all observers
// suspect it. That is due only in a healthy cluster (docs/DECISIONS.md, "Verdict").
func (l *monitorState) checkPromptness() error {
	if l.deaf || l.maybe(l.joinedAt, l.fail) || l.maybe(l.wokeAt, l.fail/5) {
		return nil
	}
	for _, e := range l.entries {
		if !e.failed && e.called != longAgo && !l.maybe(e.called, l.fail) && l.unanimous(e) {
			return fmt.Errorf("the monitor had not declared %s failed, although it had been silent for %s, and all "+
				"observers suspected it; T_fail is %s", l.run.name(e.address), seconds(l.now-e.called), seconds(l.fail))
		}
	}
	return nil
}

// unanimous reports whether all observers suspect a node, and half of the running nodes have said so recently.
func (l *monitorState) unanimous(victim *monitoredNode) bool {
	running, recent := 0, 0
	for _, e := range l.entries {
		if !l.maybe(e.called, l.fail) {
			continue
		}
		running++
		if suspected, _ := opinionIn(e.vector, victim.address); !suspected && l.maybe(e.reported, l.fail) {
			return false
		}
		if l.surely(e.reported, l.fail/2) && l.surely(e.beat, l.fail) {
			recent++
		}
	}
	return recent > 0 && 2*recent >= running
}
