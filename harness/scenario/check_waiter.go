package scenario

import (
	"time"

	"gossiprpc/harness/internal/model/timeline"
)

// awaitedCondition is something that a line waits for.
type awaitedCondition struct {
	// what completes the text "waiting for ...".
	what string
	// since is the step from which the limit counts.
	since *timeline.Step
	// holds asks the cluster now, and first looks up in the timeline when the condition first held.
	holds waitCheck
	first func() timeline.Observation
	// mayLapse is true if a correct cluster can meet the condition, and later cease to. Under message loss, for
	// example, a running node may be declared failed and alive in turn.
	mayLapse bool
}

// waiter waits for conditions, and judges them by when they first held. That may be long before the line that asks.
type waiter struct {
	runContext
	poller *poller
}

// sinceChange returns the condition that some facts hold after the last change of the cluster.
func (w waiter) sinceChange(what string, holds waitCheck, facts ...timeline.Fact) awaitedCondition {
	since := w.timeline.LastChange()
	first := func() timeline.Observation { return w.timeline.FirstHeld(since, facts...) }
	return awaitedCondition{what: what, since: since, holds: holds, first: first, mayLapse: true}
}

// awaitWithin waits until a condition holds, and fails unless it began to hold within the limit. If the condition was
// met in time and has lapsed since, the limit begins again now.
func (w waiter) awaitWithin(limit time.Duration, c awaitedCondition) (observedEvent, error) {
	w.findings.countExpectation()
	a := observedEvent{c.first(), originOf(c.since)}
	waitsFrom := a.from
	if _, kept := a.within(limit); c.mayLapse && a.Happened() && kept {
		waitsFrom = limitStart{w.cluster.Now(), "the await itself"}
	}
	var missed time.Time
	err := w.poller.untilFrom(waitsFrom.at, c.what, limit, func() (bool, string, error) {
		asked := w.cluster.Now()
		holds, detail, err := c.holds()
		if !holds {
			missed = asked
		}
		return holds, detail, err
	})
	if err != nil {
		return observedEvent{from: waitsFrom}, waitsFrom.explain(err)
	}
	if !missed.IsZero() {
		a.from = waitsFrom
	}
	if a.Observation = c.first(); !a.Seen.After(missed) { // an earlier occurrence does not count if the line had to wait
		now := w.cluster.Now()
		a.Observation = timeline.Observation{Missed: missed, Seen: now, Stalled: w.timeline.Stalled(now)}
	}
	if took, kept := a.within(limit); !kept {
		err = a.blame("too late: it took %s for %s, expected within %s", seconds(took), c.what, seconds(limit))
	}
	return a, a.from.explain(err)
}

// awaitOptional is like awaitWithin if the line has a limit. Otherwise it judges no time, and gives up after timeout.
func (w waiter) awaitOptional(l limit, timeout time.Duration, c awaitedCondition) error {
	if !l.given {
		return w.poller.until(c.what, timeout, c.holds)
	}
	_, err := w.awaitWithin(l.d, c)
	return err
}

// awaitRow calls awaitWithin with row.Within as the limit. It adds the row to the table of results, and fills in
// whether and when the condition was met.
func (w waiter) awaitRow(row *Awaited, c awaitedCondition) (observedEvent, error) {
	w.findings.rows = append(w.findings.rows, row)
	a, err := w.awaitWithin(row.Within, c)
	w.findings.judgeRow(row, err)
	if row.Came = err == nil; row.Came {
		row.Took, _ = a.within(row.Within)
		row.Already = a.Already
	}
	if a.from != originOf(c.since) || !c.since.Concerns(row.Nodes) {
		row.From = a.from.name
	}
	return a, err
}
