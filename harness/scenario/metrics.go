package scenario

import (
	"context"
	"slices"
	"time"

	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/internal/gossip"
)

// metrics keeps the run's history, from which package history calculates all metrics.
type metrics struct {
	runContext
	watcher *history.Watcher

	lastMatrix time.Time
	// hasWindow is true once the command calm has chosen the measurement window for rates.
	hasWindow bool
	// hasJoined is true once the script has awaited the joining, and disturbed once it has changed the cluster.
	hasJoined, disturbed bool
	// checked and checkedBefore are the sums of the calm lines up to the last two checks of a rate.
	checked, checkedBefore history.Tally
	// faulty has the nodes of all faulty lines so far.
	faulty []gossip.Address
}

// receive tells the history which nodes are up. Most actions count from their beginning: the verdict about a restarted
// node, for example, may be withdrawn before the backend returns. A new node and a repair count from their end.
func (m *metrics) receive(_ time.Time, e timeline.Event) {
	countsAtEnd := []timeline.Verb{timeline.Add, timeline.Heal, timeline.Reunite}
	switch e := e.(type) {
	case timeline.ActionBegan:
		if e.Verb == timeline.Leave {
			for _, node := range without(e.Processes, func(node string) bool { return e.Before.Processes[node].Ended() }) {
				m.watcher.Leaves(m.cluster.Address(node))
			}
		} else if !slices.Contains(countsAtEnd, e.Verb) {
			m.update(e.Nodes, &e.Before)
		}
		if e.Verb == timeline.Restart {
			for _, node := range e.Nodes {
				m.watcher.SawRestart(m.cluster.Address(node))
			}
			if slices.Contains(e.Processes, string(history.Monitor)) {
				m.watcher.SawRestart(history.Monitor)
			}
		}
	case timeline.ActionEnded:
		if slices.Contains(countsAtEnd, e.Verb) {
			m.update(e.Nodes, m.timeline.State())
		}
	case timeline.ActionFailed:
		m.update(e.Nodes, m.timeline.State())
	}
}

func (m *metrics) update(nodes []string, before *timeline.State) {
	for _, node := range nodes {
		a, up := m.cluster.Address(node), m.timeline.State().Up(node) || m.suspended(node)
		if up && !before.Processes[node].Ended() { // a short pause or partition needs no verdict
			m.watcher.Tolerate(a, m.bounds.detection(len(nodes)))
		}
		if m.timeline.State().IsNode(node) {
			m.watcher.Runs(a, up)
			m.watcher.Suspend(a, m.suspended(node))
		}
	}
}

// suspended reports whether a faulty node is paused or cut off. That is its fault, and no death.
func (m *metrics) suspended(node string) bool {
	return slices.Contains(m.faulty, m.cluster.Address(node)) &&
		!m.timeline.State().Up(node) && !m.timeline.HasEnded(node)
}

// detected tells the history that the script has seen the verdicts about these dead nodes.
func (m *metrics) detected(nodes []string) {
	for _, node := range nodes {
		m.watcher.Detected(m.cluster.Address(node))
	}
}

// pollSuspicions reads the monitor's suspect matrix twice in a heartbeat interval, and after each new verdict.
func (m *metrics) pollSuspicions(ctx context.Context, newVerdict bool) {
	if now := m.cluster.Now(); newVerdict || now.Sub(m.lastMatrix) >= m.setup.spec.Timing.Heartbeat/2 {
		m.lastMatrix = now
		m.logUnmeasured(m.watcher.LookAtMatrix(ctx))
	}
}

// logUnmeasured logs why something could not be measured. That does not change the run's verdict.
func (m *metrics) logUnmeasured(err error) {
	if err != nil {
		m.log.record("not measured: " + err.Error())
	}
}

// joined begins the measurement window for rates, unless the script has chosen one. A later call moves the start only
// before the first fault.
func (m *metrics) joined() {
	if !m.hasWindow && (!m.hasJoined || !m.disturbed) {
		m.watcher.BeginCalm(m.ctx)
	}
	m.hasJoined = true
}

// measureRates adds the time that wait takes to the measurement window for rates.
func (m *metrics) measureRates(wait func() error) error {
	m.timeline.Reach(m.cluster.Now(), timeline.Calm, nil)
	if m.hasWindow {
		m.watcher.ResumeCalm(m.ctx)
	} else {
		m.watcher.BeginCalm(m.ctx)
	}
	m.hasWindow = true
	defer m.watcher.EndCalm(m.ctx)
	return wait()
}

// sinceLastCheck returns the history for a check of a rate. It leaves out the calm lines that an earlier check has
// covered, unless there is no later one. Otherwise a long healthy phase would dilute a short bad one.
func (m *metrics) sinceLastCheck() history.History {
	h := m.history(nil)
	if m.hasWindow && h.Calm != m.checked {
		m.checkedBefore, m.checked = m.checked, h.Calm
	}
	h.Calm = h.Calm.Since(m.checkedBefore)
	return h
}

// endRates ends the measurement window for rates, unless the script has chosen one.
func (m *metrics) endRates() {
	if !m.hasWindow {
		m.watcher.EndCalm(m.ctx)
	}
}

// markFaulty tells the history that nodes are partly broken from now on.
func (m *metrics) markFaulty(nodes []string) {
	for _, node := range nodes {
		if a := m.cluster.Address(node); !slices.Contains(m.faulty, a) {
			m.faulty = append(m.faulty, a)
			m.watcher.MarkFaulty(m.faulty...)
		}
	}
	m.update(nodes, m.timeline.State())
}

// history returns what has happened so far. It also works when the run's context has ended.
func (m *metrics) history(cases []CaseResult) history.History {
	h, err := m.watcher.History(context.WithoutCancel(m.ctx))
	m.logUnmeasured(err)
	if len(cases) > 0 {
		last := cases[len(cases)-1]
		reported := last.printed()
		h.Reported, h.ReportedMessages, h.ReportedFalseFailures = &reported, last.Messages, last.FalseFailures
	}
	return h
}
