package trial

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/script/inject"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/internal/gossip"
)

// trialRun runs one trial. After the first error its methods do nothing.
type trialRun struct {
	ctx     context.Context
	trial   Trial
	cluster Subject
	events  *eventLog
	asked   bool             // the cluster does not tell its opinions, so the watcher asks for them
	watcher *history.Watcher // nil during the warm-up
	slow    []*slowNode
	cost    harness.Cost // of a cluster that is asked
	err     error
}

// slowNode is a node that stops again and again.
type slowNode struct {
	name    string
	stopped bool
	due     time.Time // when it stops, or runs again
	random  *rand.Rand
}

func newTrialRun(ctx context.Context, c Subject, t Trial, events *eventLog) *trialRun {
	_, tells := c.(history.Telling)
	return &trialRun{ctx: ctx, trial: t, cluster: c, events: events, asked: !tells}
}

// do calls f unless there was an error.
func (p *trialRun) do(f func(context.Context) error) {
	if p.err == nil {
		p.err = f(p.ctx)
	}
}

// act logs actions, and carries them out. Several actions must differ only in their links, which change at once.
func (p *trialRun) act(actions ...timeline.Action) {
	p.do(func(ctx context.Context) error {
		var links []harness.Link
		for _, a := range actions {
			p.events.action(a)
			links = append(links, harness.Links(a.From, a.To)...)
		}
		return inject.Apply(ctx, p.cluster, actions[0], links...)
	})
}

// slowDown makes a node slow.
func (p *trialRun) slowDown(name string, random *rand.Rand) {
	p.slow = append(p.slow, &slowNode{name: name, due: p.cluster.Now().Add(random.N(2 * Stop)), random: random})
}

// pass lets the time d pass, or less if done returns true. done may be nil.
func (p *trialRun) pass(d time.Duration, done func() bool) {
	step := p.trial.Timing.Heartbeat
	if p.asked {
		step = p.trial.Polling()
	}
	for end := p.cluster.Now().Add(d); p.err == nil && p.cluster.Now().Before(end) && (done == nil || !done()); {
		wait := min(step, end.Sub(p.cluster.Now()))
		for _, n := range p.slow {
			p.follow(n)
			wait = min(wait, n.due.Sub(p.cluster.Now()))
		}
		p.do(func(ctx context.Context) error { return p.cluster.Wait(ctx, wait) })
		if p.watcher != nil {
			p.do(p.watcher.Look)
		}
	}
}

// follow stops or resumes a slow node if that is due.
func (p *trialRun) follow(n *slowNode) {
	if p.cluster.Now().Before(n.due) {
		return
	}
	verb, length := timeline.Pause, Stop
	if n.stopped {
		// A node's timers start anew when it resumes. Without a random part, each stop would hit the same
		// instant of its round, and the figures would depend on which comes first.
		verb, length = timeline.Resume, Stop-time.Second/2+n.random.N(time.Second)
	}
	n.stopped, n.due = !n.stopped, n.due.Add(length)
	p.act(onProcesses(verb, n.name))
}

// warmUp lets the warm-up and an extra time pass. Questions about a real cluster's opinions take its processor time. So
// warmUp also measures that cluster's cost, in a calm without questions.
func (p *trialRun) warmUp(extra time.Duration) {
	p.pass(p.trial.WarmUp()+extra, nil)
	if !p.asked {
		return
	}
	unasked := history.Watch(p.cluster, p.trial.ByNodes())
	unasked.BeginCalm(p.ctx)
	p.pass(p.trial.Calm, nil)
	p.do(func(ctx context.Context) error {
		h, err := unasked.History(ctx)
		p.cost = h.Cost
		return err
	})
}

// calm begins the history, and leaves the cluster alone.
func (p *trialRun) calm() {
	p.watcher = history.Watch(p.cluster, p.trial.ByNodes())
	var slow []gossip.Address
	for _, n := range p.slow {
		slow = append(slow, p.cluster.Address(n.name))
		p.watcher.Slow(p.cluster.Address(n.name))
	}
	p.do(p.watcher.Look)          // opinions that stand already do not begin in the calm
	p.watcher.MarkFaulty(slow...) // also without any, so that each trial counts the healthy nodes that fail
	p.watcher.BeginCalm(p.ctx)
	if p.trial.Calm > 0 {
		p.events.write(string(timeline.Calm), nil, nil)
	}
	p.pass(p.trial.Calm, nil)
	p.watcher.EndCalm(p.ctx)
}

// kill ends nodes at once, and waits until the verdicts are final or the trial's patience is over.
func (p *trialRun) kill(names []string) {
	for _, name := range names {
		p.watcher.Runs(p.cluster.Address(name), false)
	}
	verb := timeline.Kill
	if p.trial.Hang {
		verb = timeline.Pause
	} else if p.trial.Power {
		verb = timeline.Unplug
	}
	p.act(onProcesses(verb, names...))
	open := func(name string) bool { return !p.watcher.Final(p.cluster.Address(name), p.trial.Timing.Fail) }
	p.pass(p.trial.patience(), func() bool { return !slices.ContainsFunc(names, open) })
}

func (p *trialRun) history() (h history.History, err error) {
	if p.err != nil {
		return h, p.err
	}
	if h, err = p.watcher.History(p.ctx); p.asked {
		h.Cost = p.cost
	}
	return h, err
}
