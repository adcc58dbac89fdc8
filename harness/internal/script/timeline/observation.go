package timeline

import (
	"slices"
	"sort"
	"time"
)

// Poll is the time of one query to the cluster.
type Poll struct{ Asked, Answered time.Time }

// Observation says when something happened, as exactly as polling can tell: after Missed, and by Seen.
type Observation struct {
	// Missed is the start of the last poll that did not find it. It is zero if there was no such poll.
	Missed time.Time
	// Seen is the end of the first poll that found it. It is zero if it has not happened.
	Seen time.Time
	// Stalled is true if the machine had stalled shortly before Seen.
	Stalled bool
	// Already is true if it happened before the step that the caller asked about.
	Already bool
}

// Happened reports whether a poll has found the event.
func (o Observation) Happened() bool { return !o.Seen.IsZero() }

// Within returns how long after from the event happened, and whether that keeps a limit. The event is late only if a
// poll has missed it after the limit. If the limit lies between the two polls, the event counts as just in time.
func (o Observation) Within(from time.Time, limit time.Duration) (took time.Duration, kept bool) {
	took = max(0, o.Seen.Sub(from))
	if took > limit && o.Missed.Sub(from) >= limit {
		return took, false
	}
	return min(took, limit), true
}

// Stall records that the machine has stalled, and that this may affect the cluster until the given time.
func (t *Timeline) Stall(until time.Time) { t.stalledUntil = until }

// Stalled reports whether a stall may still affect the cluster.
func (t *Timeline) Stalled(now time.Time) bool { return now.Before(t.stalledUntil) }

// Fact is a statement about the cluster that a poll finds true or false.
type Fact struct {
	name string
	node string
	step *Step
}

// Facts about the whole cluster.
var (
	Joined  = Fact{name: "joined"}  // all running nodes have heard of each other
	Settled = Fact{name: "settled"} // the extra messages of joining have ended
)

// Declared returns the fact that a node is considered alive, or failed if alive is false.
func Declared(node string, alive bool) Fact {
	if alive {
		return Fact{name: "alive", node: node}
	}
	return Fact{name: "dead", node: node}
}

// Noticed returns the fact that all nodes of a step have the verdict that the step calls for.
func Noticed(s *Step) Fact { return Fact{name: "noticed", step: s} }

// factHistory has the periods in which a fact held. If holds is true, the last one has not ended.
type factHistory struct {
	periods []factPeriod
	holds   bool
	missed  time.Time
}

// factPeriod is a series of polls that all found a fact true, with the epochs of the first and the last poll.
type factPeriod struct {
	Observation
	first, last int
}

// Observe records whether a poll has found a fact true.
func (t *Timeline) Observe(p Poll, f Fact, holds bool) {
	h := t.facts[f]
	if h == nil {
		if t.facts == nil {
			t.facts = map[Fact]*factHistory{}
		}
		h = &factHistory{}
		t.facts[f] = h
	}
	switch {
	case !holds:
		h.missed = p.Asked
	case h.holds:
		h.periods[len(h.periods)-1].last = t.epoch
	default:
		o := Observation{Missed: h.missed, Seen: p.Answered, Stalled: t.Stalled(p.Answered)}
		h.periods = append(h.periods, factPeriod{o, t.epoch, t.epoch})
	}
	h.holds = holds
}

// Confirmed reports whether the last poll of a fact came after a step, and found it true.
func (t *Timeline) Confirmed(since *Step, f Fact) bool {
	h := t.facts[f]
	return h != nil && h.holds && h.periods[len(h.periods)-1].last >= since.countsFromEpoch
}

// ObserveSame records that a poll has found a fact as it was before.
func (t *Timeline) ObserveSame(p Poll, f Fact) {
	h := t.facts[f]
	t.Observe(p, f, h != nil && h.holds)
}

// periodsSince returns the periods of a fact that a poll after a step has confirmed.
func (t *Timeline) periodsSince(since *Step, f Fact) []factPeriod {
	h := t.facts[f]
	if h == nil {
		return nil
	}
	return h.periods[sort.Search(len(h.periods), func(i int) bool { return h.periods[i].last >= since.countsFromEpoch }):]
}

// FirstHeld returns by when each of the facts had held at least once since a step. A fact that held before the step
// counts only if the first poll after the step confirms it: a restarted monitor, for example, has lost its verdicts.
func (t *Timeline) FirstHeld(since *Step, facts ...Fact) Observation {
	return t.firstHeld(since, facts).Observation
}

// AtFirstHeld returns a copy of the timeline for queries, with only the actions before [Timeline.FirstHeld]. The copy
// has all actions if that has not happened.
func (t *Timeline) AtFirstHeld(since *Step, facts ...Fact) *Timeline {
	if p := t.firstHeld(since, facts); p.Happened() {
		return t.atEpoch(p.first)
	}
	return t.atEpoch(t.epoch)
}

func (t *Timeline) firstHeld(since *Step, facts []Fact) (all factPeriod) {
	for _, f := range facts {
		periods := t.periodsSince(since, f)
		if len(periods) == 0 {
			return factPeriod{}
		}
		p := periods[0]
		if p.Missed.After(all.Missed) {
			all.Missed = p.Missed
		}
		if p.Seen.After(all.Seen) {
			all.Seen, all.Stalled = p.Seen, p.Stalled
		}
		all.first = max(all.first, p.first)
	}
	all.Already = all.first < since.atEpoch
	return all
}

// CauseOfVerdict returns the step that calls for a verdict about a node: its death, or its return if alive is true.
// A later restart of the monitor takes that place, because the monitor has lost its verdicts.
//
// The result is the last change if the node has no such event. A return no longer counts once the node has been alive,
// and has ceased to be.
func (t *Timeline) CauseOfVerdict(node string, alive bool) *Step {
	own := t.LastOn(node)
	if own == nil || own.Returns != alive {
		return t.LastChange()
	}
	for s := range t.Backward() { // unplugging a killed node is no second death
		if slices.Contains(s.Nodes, node) {
			if !s.after.Processes[node].Ended() {
				break
			}
			own = s
		}
	}
	own = Later(own, t.last((*Step).restartsMonitor))
	fact := Declared(node, alive)
	if periods := t.periodsSince(own, fact); alive && (len(periods) > 1 || len(periods) == 1 && !t.facts[fact].holds) {
		return t.LastChange()
	}
	return own
}
