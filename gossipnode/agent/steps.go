package agent

import (
	"context"
	"time"

	"gossiprpc/gossipnode/process"
	"gossiprpc/internal/machine"
)

// OnStep makes the node call f after each step, before it carries out the step's effects. The figures take time to
// compute, so f gets a function for them, which is valid until f returns. The rules of [Agent.OnVerdict] apply.
func (a *Agent) OnStep(f func(vitals func() process.Vitals)) {
	vitals := a.node.Vitals
	a.stepped = func() { f(vitals) }
}

// RepeatOnStep calls the function of [Agent.OnStep] between two steps. It returns an error if ctx or the node ends
// first.
func (a *Agent) RepeatOnStep(ctx context.Context) error {
	_, err := a.host.Look(ctx, func(time.Time) struct{} {
		a.stepped()
		return struct{}{}
	})
	return err
}

// watchedMachine is a machine that tells its agent of each step.
type watchedMachine struct {
	machine.Machine
	agent *Agent
}

func (m watchedMachine) Step(now time.Time, ev machine.Event) []machine.Effect {
	effects := m.Machine.Step(now, ev)
	m.agent.stepped()
	return effects
}
