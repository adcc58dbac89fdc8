package chaos

import (
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/harness/internal/script/timeline"
)

// loopsHideNothing is the name of the invariant that this file checks. It applies to voting nodes without a monitor.
const loopsHideNothing = "a crash loop hides no death"

// crashLoop is a period in which the only acts are restarts of dead nodes, and deaths within T_fail of a start. A loop
// never lets the cluster settle, so no converge can check it.
type crashLoop struct {
	began time.Duration
	// started holds when each node's process last started.
	started map[string]time.Duration
}

// checkLoop is called before an action. If that continues a crash loop, the nodes that were dead at its beginning must
// have their verdicts after the wait for a majority, and the usual time. The usual time counts
// twice, because the judges must first notice the deaths.
func (t *groundTruth) checkLoop(a timeline.Action) {
	l, now := &t.loop, t.world.Elapsed()
	lasted := func(n string) bool { return now-l.started[n] >= t.parameters.Timing.Fail }
	restarts := a.Verb == timeline.Restart && !slices.ContainsFunc(a.Processes, t.world.Running)
	dies := (a.Verb == timeline.Kill || a.Verb == timeline.Unplug) && !slices.ContainsFunc(a.Processes, lasted)
	if !restarts && !dies || !t.whole() || t.peersLossy() {
		l.began = now
	}
	limit := t.majorityWait() + 2*t.parameters.AgreementBound(len(t.nodes))
	if now-l.began < limit || !t.world.Config().Alone() || !t.agrees() || t.parameters.Quorum > 0 {
		return
	}
	for _, judge := range t.nodes {
		if !t.runs(judge) || l.started[judge] > l.began || t.lately(slowed, judge) {
			continue
		}
		verdicts, _ := t.world.Node(judge).Verdicts()
		for _, m := range verdicts.Members {
			name, open := m.Node.Name(), m.Status == agreement.Running || m.Status == agreement.Suspicion
			if open && !t.world.Running(name) && t.died[name] <= l.began {
				t.fail(loopsHideNothing, "%s died %v ago, but %s considers it %s", name, now-t.died[name], judge, m.Status)
			}
		}
	}
}
