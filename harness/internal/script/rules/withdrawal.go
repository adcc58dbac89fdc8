package rules

import (
	"fmt"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// sinceVerdict is what the state maps and reports have said about a node since it was declared failed.
type sinceVerdict struct {
	// known is the node's newest heartbeat at the verdict.
	known gossip.DigestEntry
	// generation is the node's highest generation in the state maps at the verdict. generationInDoubt is set if the
	// verdict may have preceded the last of these maps.
	generation        int32
	generationInDoubt bool
	// newer is set if a state map has had a newer heartbeat since, or if none was known.
	newer bool
	// unclear is set if the monitor may hold that the state maps cannot tell whether the node runs.
	unclear bool
	// newCallers counts the nodes that have made their first call since. Each may spread one more old heartbeat.
	newCallers int
	// firstAlive is when an observer first reported the node as alive, or longAgo.
	firstAlive time.Duration
}

// atVerdict returns what is known of a node that the step s declares failed.
func (l *monitorState) atVerdict(e *monitoredNode, s MonitorStep) sinceVerdict {
	v := sinceVerdict{newer: true, firstAlive: longAgo}
	for _, observer := range l.entries {
		heard, listed := observer.states.Digest().Get(e.address)
		if observer == e {
			heard.Heartbeat += e.beatsSinceStates
		}
		if listed && (v.newer || heard.NewerThan(v.known.Generation, v.known.Heartbeat)) {
			v.known, v.newer = heard, false
		}
	}
	// The verdict may precede the step's state map, and a Python node may count from 0 again.
	v.unclear = s.States != nil || v.known.Generation <= lastPythonGeneration
	v.generation, v.generationInDoubt = v.known.Generation, s.States != nil
	return v
}

// peersShowRestart reports whether a state map has a higher generation of e than at its verdict, which the change c
// withdraws. If the order of a map and a change is unknown, the monitor's own count decides.
func (l *monitorState) peersShowRestart(e *monitoredNode, c VerdictChange, s MonitorStep) bool {
	v := e.sinceVerdict
	if v.generation <= lastPythonGeneration {
		return false
	}
	if v.generationInDoubt || s.States != nil && c.At < s.At {
		return s.FalseFailures == len(l.mistakes)
	}
	return slices.ContainsFunc(l.entries, func(observer *monitoredNode) bool {
		heard, listed := observer.states.Get(e.address)
		return listed && heard.Generation > v.generation
	})
}

// followVerdicts notes what the input of a step says about the failed nodes.
func (l *monitorState) followVerdicts(s MonitorStep, firstMap bool) {
	sender := l.byAddress[s.From]
	for _, e := range l.entries {
		if !e.failed || sender == nil {
			continue
		}
		v, vouches := &e.sinceVerdict, l.vouches(sender, e)
		if vouches && v.firstAlive == longAgo {
			v.firstAlive = s.At
		}
		if s.States != nil {
			heard, listed := s.States.Digest().Get(e.address)
			switch rose := listed && heard.NewerThan(v.known.Generation, v.known.Heartbeat); {
			case rose && firstMap: // it may be old
				v.known = heard
			case rose && v.newCallers > 0:
				v.known, v.unclear, v.newCallers = heard, true, v.newCallers-1
			}
			v.newer = v.newer || listed && heard.NewerThan(v.known.Generation, v.known.Heartbeat)
			v.unclear = v.unclear || !listed && vouches
		}
	}
}

// vouches reports whether an observer's latest report may still count, and has the node e as alive.
func (l *monitorState) vouches(observer, e *monitoredNode) bool {
	suspected, listed := opinionIn(observer.vector, e.address)
	return listed && !suspected && l.maybe(observer.reported, l.fail)
}

// checkKept checks that no verdict outlasts a heartbeat of its node. Nor may it outlast a running peer's report that
// the node is alive, once there is a newer heartbeat than at the verdict.
func (l *monitorState) checkKept(s MonitorStep) error {
	sender := l.byAddress[s.From]
	if s.Beats && sender.failed {
		return fmt.Errorf("the monitor kept its verdict on %s after a heartbeat of that node", l.run.name(s.From))
	}
	if s.Registers && sender.failed {
		return fmt.Errorf("the monitor kept its verdict on %s after that node had registered again", l.run.name(s.From))
	}
	for _, cell := range l.binding(s) {
		e := l.byAddress[cell.Address]
		if e != nil && e != sender && e.failed && !cell.Suspected && l.surely(sender.beat, l.fail) && e.sinceVerdict.newer {
			return fmt.Errorf("the monitor kept its verdict on %s after %s had reported it as alive, which no "+
				"heartbeat from before the verdict explains", l.run.name(e.address), l.run.name(s.From))
		}
	}
	return nil
}

// checkWithdrawn checks that a withdrawn verdict has a reason. A node that has never called the monitor may also be
// alive by the heartbeats in other nodes' state maps.
func (l *monitorState) checkWithdrawn(e *monitoredNode) error {
	vouches := func(observer *monitoredNode) bool { return l.vouches(observer, e) }
	withoutMap := func(observer *monitoredNode) bool { // it has run for T_fail, and has sent no state map
		return vouches(observer) && !l.surely(max(observer.stated, observer.beating), l.fail)
	}
	switch v := e.sinceVerdict; {
	case e.called == longAgo || l.maybe(e.called, l.fail):
		return nil
	case !slices.ContainsFunc(l.entries, vouches):
		return fmt.Errorf("the monitor withdrew its verdict on %s without a sign of life", l.run.name(e.address))
	case v.newer || v.unclear || slices.ContainsFunc(l.entries, withoutMap):
		return nil
	case !l.surely(v.firstAlive, l.fail): // lasting reports count after the bound, which is longer than T_fail
		return nil
	}
	return fmt.Errorf("the monitor withdrew its verdict on %s, but no node had a newer heartbeat of it than at the "+
		"verdict", l.run.name(e.address))
}
