package scenario

import (
	"context"
	"slices"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/meanwhile"
)

// watchStart calls start, which starts the named processes, and keeps sampling the verdicts until it returns. On a
// busy machine a start can take longer than T_fail, so the nodes count as down in these samples.
func (r *run) watchStart(verb string, names []string, start func(context.Context) error) error {
	if slices.Contains(names, harness.Monitor) { // it cannot be asked while it starts
		return start(r.ctx)
	}
	if slices.ContainsFunc(names, func(name string) bool { return r.nodes[name] != nil }) {
		// Messages about verdicts refer to this action. The caller records it for good once it has succeeded.
		previous := r.mark
		defer func() { r.mark = previous }()
		r.mark = act{at: r.cluster.Now(), verb: verb, names: names, alive: true, exists: true, line: r.sightings.line}
		r.countFrom(r.mark.origin())
	}
	return start(meanwhile.Every(r.ctx, r.step(), func() {
		r.setUp(names, false)
		_ = r.sample() // it fails only if the run's context has ended, which start reports too
	}))
}

// afterSlowStart returns the time from which a script's limits count after a start of processes. Usually that is when
// the start began. A slow start is due to the machine, so it does not use up the detector's time. In virtual time
// only the simulated network slows a start down, and that counts.
func (r *run) afterSlowStart(began time.Time, names []string) time.Time {
	if r.virtual() {
		return began
	}
	now := r.cluster.Now()
	if now.Sub(began) <= r.spec.Timing.Fail/2 {
		return began
	}
	r.say("%s needed %s to start, which does not count as detection time", listed(names), seconds(now.Sub(began)))
	return now
}
