package detectorcheck

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/sim"
)

// This file checks the definition of a failure detector: all find each death, it stays found, and no verdict about a
// running node stands for good.

// observerPair is a running node, and another node that it judges.
type observerPair struct{ judge, node string }

// noteCleared records when a node takes back a suspicion or a verdict.
func (e *examination) noteCleared(s sim.Step) {
	for _, effect := range s.Effects {
		if o, ok := effect.(protocol.OpinionChanged); ok && !o.Suspected {
			e.cleared[observerPair{s.Name, o.Peer.Name()}] = s.At
		}
	}
}

// pairs returns all pairs for which chosen returns true.
func (e *examination) pairs(chosen func(observerPair) bool) (all []observerPair) {
	for _, judge := range e.world.Nodes() {
		for _, node := range e.world.Nodes() {
			if p := (observerPair{judge, node}); judge != node && e.world.Node(judge) != nil && chosen(p) {
				all = append(all, p)
			}
		}
	}
	return all
}

// outlasts lets time pass until no pair is wrong. It returns a pair that is still wrong when nothing more is expected.
func (e *examination) outlasts(wrong func(observerPair) bool) (observerPair, bool) {
	for end := e.world.Elapsed() + 5*e.limit + time.Minute; len(e.pairs(wrong)) > 0; e.pass(e.limit / 20) {
		if e.err != nil || e.world.Elapsed() >= end {
			return e.pairs(wrong)[0], true
		}
	}
	return observerPair{}, false
}

func (e *examination) status(p observerPair) agreement.Status {
	v, _ := e.world.Node(p.judge).Verdicts()
	if i := slices.IndexFunc(v.Members, func(m agreement.Member) bool { return m.Node.Name() == p.node }); i >= 0 {
		return v.Members[i].Status
	}
	return agreement.Unknown
}

// accuses reports whether the judge has done its part for a verdict.
func (e *examination) accuses(p observerPair) bool {
	status := e.status(p)
	return status == agreement.Dead || status == agreement.Suspicion && !e.byNodes
}

// misses reports whether the judge has not found a death. It need not know a node that died before its own start.
func (e *examination) misses(p observerPair) bool {
	stranger := e.changed[p.judge] > e.changed[p.node] && e.status(p) == agreement.Unknown
	return !e.world.Running(p.node) && !e.accuses(p) && !stranger
}

// revives reports whether the judge has cleared a dead node. Old news may do that for a moment, within the bound.
func (e *examination) revives(p observerPair) bool {
	since := max(e.changed[p.node], e.changed[p.judge])
	return !e.world.Running(p.node) && (e.cleared[p] > since+e.limit || e.cleared[p] > since && e.misses(p))
}

// deathsAreFound checks the dead nodes, at least a bound after the last act.
func (e *examination) deathsAreFound() error {
	late, ticks := e.pairs(e.misses), e.world.Node(witness).Plugin.Ticks()
	p, missed := e.outlasts(e.misses)
	if all := e.pairs(e.revives); len(all) > 0 {
		back := all[0]
		return fmt.Errorf("%s clears %s %.0f s after its death, although it is still dead; the detector probably "+
			"returns door.Clear for an old message, or when it forgets a peer", back.judge, back.node,
			(e.cleared[back] - e.changed[back.node]).Seconds())
	}
	effect := "door.Suspect"
	if e.byNodes {
		effect = "door.Declare"
	}
	cause := "each node must return " + effect + " for each death, also for a second one of the same peer"
	switch {
	case len(late) == 0 || e.err != nil:
		return e.err
	case !missed:
		return fmt.Errorf("%s has not found the death of %s within the %.1f s that a test case waits, but later; the "+
			"kind's Bound is too short", late[0].judge, late[0].node, e.limit.Seconds())
	case e.world.Node(witness).Plugin.Ticks() == ticks && len(e.acts) == 1:
		return errors.New("it gets no door.Tick, and finds no death; Deadline must return when the next one is due")
	case e.changed[p.judge] > e.changed[p.node]:
		cause = "a node must also return " + effect + " for a peer that it has never heard"
	case len(e.pairs(e.accuses)) == 0 && len(e.acts) == 1:
		cause = "the detector probably never returns " + effect + "; a suspicion counts only with --monitor on"
	}
	return fmt.Errorf("%s has not found the death of %s after %.0f s; %s", p.judge, p.node,
		(e.world.Elapsed() - e.changed[p.node]).Seconds(), cause)
}

// mistakesEnd allows false verdicts, because tables show them. It does not allow one that stands throughout.
func (e *examination) mistakesEnd() error {
	now := e.world.Elapsed()
	accused := e.pairs(func(p observerPair) bool { return e.world.Running(p.node) && e.accuses(p) })
	switch p, stands := e.outlasts(func(p observerPair) bool { return slices.Contains(accused, p) && e.cleared[p] <= now }); {
	case !stands:
		return nil
	case e.cleared[p] < e.changed[p.node]:
		return fmt.Errorf("%s has not cleared %s %.0f s after its start; the detector probably returns no door.Clear, "+
			"or ignores a peer whose counters start again", p.judge, p.node,
			(e.world.Elapsed() - e.changed[p.node]).Seconds())
	default:
		return fmt.Errorf("%s still considers %s failed, although both run and no message is lost; the detector "+
			"probably does not hear of every peer, or returns no door.Clear when it does", p.judge, p.node)
	}
}
