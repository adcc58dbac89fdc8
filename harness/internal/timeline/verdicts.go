package timeline

import (
	"slices"
	"time"
)

// Verdicts is the answer of the monitor to one poll, or the combined answers of the nodes if there is no monitor.
type Verdicts struct {
	// Known has all nodes that the judge lists, and Dead those that it has declared failed.
	Known, Dead map[string]bool
}

// Verdicts returns the answer to the last successful poll.
func (t *Timeline) Verdicts() Verdicts { return t.verdicts }

// SeeVerdicts records the answer to a poll, and publishes how it differs from the previous one.
func (t *Timeline) SeeVerdicts(now time.Time, v Verdicts) {
	before := t.verdicts
	t.verdicts = v
	changed := map[Change][]string{}
	for _, node := range t.state.Nodes {
		switch {
		case v.Dead[node] == before.Dead[node]:
		case v.Dead[node]:
			changed[DeclaredDead] = append(changed[DeclaredDead], node)
			if t.accused == nil {
				t.accused = map[string]bool{}
			}
			t.accused[node] = t.Up(node)
		case v.Known[node]:
			changed[DeclaredAlive] = append(changed[DeclaredAlive], node)
		default:
			changed[Forgotten] = append(changed[Forgotten], node)
		}
	}
	for _, c := range []Change{DeclaredDead, DeclaredAlive, Forgotten} {
		if len(changed[c]) > 0 {
			t.publish(now, VerdictChanged{c, changed[c]})
		}
	}
	if s := t.LastOnNodes(); s != nil && s != t.pending {
		lags := func(node string) bool { return !v.Known[node] || v.Dead[node] == s.Returns }
		t.Observe(Poll{now, now}, Noticed(s), !slices.ContainsFunc(s.Nodes, lags))
	}
	t.publish(now, Polled{before})
}

// CauseOfCase returns the step from which the time of a test case counts. start is the step that started the case.
//
// Normally the cause is the last kill, restart or other action on nodes. If a victim was declared failed while it was
// up, as after a cut link, such an action may be long past. The later of start and the last change counts then.
func (t *Timeline) CauseOfCase(start *Step, victims []string) *Step {
	onNodes, change := t.LastOnNodes(), t.LastChange()
	wasUp := slices.ContainsFunc(victims, func(node string) bool { return t.accused[node] })
	switch {
	case onNodes == change || onNodes != nil && !wasUp:
		return onNodes
	case start.atEpoch < change.atEpoch:
		return change
	}
	return start
}
