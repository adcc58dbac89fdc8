package timeline

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// Verdicts is the answer of the monitor to one poll, or the combined answers of the nodes if there is no monitor.
type Verdicts struct {
	// Known has all nodes that the judge lists, and Dead those that it has declared failed.
	Known, Dead map[string]bool
	// Left has the nodes in Dead that the judge considers to have left instead.
	Left map[string]bool
}

func (v Verdicts) about(node string) VerdictKind {
	switch {
	case v.Left[node]:
		return DeclaredLeft
	case v.Dead[node]:
		return DeclaredDead
	case v.Known[node]:
		return DeclaredAlive
	}
	return Forgotten
}

// verdictChange is a new verdict about a node. up says whether the node really was up then.
type verdictChange struct {
	change VerdictKind
	epoch  int
	up     bool
}

// Verdicts returns the answer to the last successful poll.
func (t *Timeline) Verdicts() Verdicts { return t.verdicts }

// SeeVerdicts records the answer to a poll, and publishes how it differs from the previous one.
func (t *Timeline) SeeVerdicts(now time.Time, v Verdicts) {
	before := t.verdicts
	t.verdicts = v
	changed := map[VerdictKind][]string{}
	for _, node := range t.state.Nodes {
		differs := v.Dead[node] != before.Dead[node]
		betweenPolls := !v.Dead[node] && slices.Contains(t.victims, node)
		if !differs && !betweenPolls {
			continue
		}
		if t.changes == nil {
			t.changes = map[string][]verdictChange{}
		}
		c := v.about(node)
		if differs {
			changed[c] = append(changed[c], node)
		}
		t.changes[node] = append(t.changes[node], verdictChange{c, t.epoch, t.Up(node)})
	}
	t.victims = nil
	for _, c := range []VerdictKind{DeclaredDead, DeclaredLeft, DeclaredAlive, Forgotten} {
		if len(changed[c]) > 0 {
			t.publish(now, VerdictChanged{c, changed[c]})
		}
	}
	t.unnoticed = slices.DeleteFunc(t.unnoticed, func(s *Step) bool {
		lags := func(node string) bool { return !v.Known[node] || v.Dead[node] == s.Returns }
		noticed := !slices.ContainsFunc(s.Nodes, lags)
		t.Observe(Poll{now, now}, Noticed(s), noticed)
		return noticed
	})
	t.publish(now, Polled{before})
}

// SeeVictims records that a test case has reported nodes as failed. If the next poll lacks such a verdict, it has been
// withdrawn, even if no poll ever saw it.
func (t *Timeline) SeeVictims(nodes []string) { t.victims = nodes }

// CauseOfCase returns the step from which the time of a test case counts. start is the step that started the case,
// and returned says whether its victims have come back or have failed.
//
// Normally the cause is the last kill, restart or other such action on a victim. If a victim was declared failed while
// it was up, as after a cut link, such an action may be long past. The later of start and the last change counts then.
func (t *Timeline) CauseOfCase(start *Step, victims []string, returned bool) *Step {
	onVictims := t.last(func(s *Step) bool { return s.Returns == returned && s.touches(victims) })
	onNodes, change := cmp.Or(onVictims, t.LastOnNodes()), t.LastChange()
	wasUp := slices.ContainsFunc(victims, t.declaredWhileUp)
	switch {
	case onNodes == change || onNodes != nil && !wasUp:
		return onNodes
	case start.atEpoch < change.atEpoch:
		return change
	}
	return start
}

// declaredWhileUp reports whether a node was up when it was last declared failed.
func (t *Timeline) declaredWhileUp(node string) bool {
	for _, c := range slices.Backward(t.changes[node]) {
		if c.change == DeclaredDead && c.epoch <= t.epoch {
			return c.up
		}
	}
	return false
}

// Withdrawn reports whether a node is down, and a verdict about it has been withdrawn since it went down.
func (t *Timeline) Withdrawn(node string) bool {
	s := t.LastOn(node)
	return s != nil && !t.state.Up(node) && slices.ContainsFunc(t.changes[node], func(c verdictChange) bool {
		return c.change == DeclaredAlive && c.epoch >= s.atEpoch
	})
}

// DownAllAlong reports whether a node was down at each change of its verdict between a step and the time end. That is
// so if it was down at the end, had not returned since the step, and no poll saw a change before it went down.
func (t *Timeline) DownAllAlong(node string, since *Step, end time.Time) bool {
	var down *Step
	for _, s := range t.steps {
		switch {
		case !s.At.Before(end) || !slices.Contains(s.Nodes, node):
		case s.Returns && s.atEpoch > since.atEpoch:
			return false
		case s.Returns:
			down = nil
		case down == nil:
			down = s
		}
	}
	return down != nil && !slices.ContainsFunc(t.changes[node], func(c verdictChange) bool {
		return since.atEpoch <= c.epoch && c.epoch < down.atEpoch
	})
}

// Forgotten reports whether the monitor has dropped a node since it went down, at the script's request.
func (t *Timeline) Forgotten(node string) bool {
	forgets := func(s *Step) bool {
		words := strings.Fields(strings.ToLower(s.Text))
		return s.Verb == Menu && len(words) == 2 && words[0] == "forget" && strings.Split(words[1], ":")[0] == node
	}
	forget := t.last(forgets)
	return forget != nil && Later(forget, t.LastOn(node)) == forget && !t.verdicts.Known[node]
}
