package scenario

import (
	"time"

	"gossiprpc/harness/internal/script/timeline"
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
	return awaitedCondition{what: what, since: since, holds: holds, first: first}
}

// awaitWithin waits until a condition holds, and fails unless it began to hold within the limit.
func (w waiter) awaitWithin(limit time.Duration, c awaitedCondition) (observedEvent, error) {
	w.findings.countExpectation()
	a := observedEvent{from: originOf(c.since)}
	var missed time.Time
	err := w.poller.untilFrom(a.from.at, c.what, limit, func() (bool, string, error) {
		asked := w.cluster.Now()
		holds, detail, err := c.holds()
		if !holds {
			missed = asked
		}
		return holds, detail, err
	})
	if err != nil {
		return a, a.from.explain(err)
	}
	if a.Observation = c.first(); !a.Seen.After(missed) { // an earlier occurrence does not count if the line had to wait
		now := w.cluster.Now()
		a.Observation = timeline.Observation{Missed: missed, Seen: now, Stalled: w.timeline.Stalled(now)}
	}
	return a, a.judge(limit, c.what)
}

// awaitOptional is like awaitWithin if the line has a limit. Otherwise it judges no time, and gives up after timeout.
func (w waiter) awaitOptional(l limit, timeout time.Duration, c awaitedCondition) error {
	if !l.given {
		return w.poller.until(c.what, timeout, c.holds)
	}
	_, err := w.awaitWithin(l.in(w.bounds, c.since, w.timeline.LastChange()), c)
	return err
}

// addRow adds a row to the table of results, with whether and when its event came. err is the error of the wait.
func (w waiter) addRow(row *Awaited, a observedEvent, err error) {
	w.findings.rows = append(w.findings.rows, row)
	w.findings.judgeRow(row, err)
	if row.Came = err == nil; row.Came {
		row.Took, _ = a.within(row.Within)
		row.Already = a.Already
	}
}
