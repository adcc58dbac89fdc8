package audit

import (
	"encoding/json"
	"time"

	"gossiprpc/harness/internal/script/rules"
	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/monitor/core"
	"gossiprpc/monitor/testcase"
)

// watchMonitor returns a monitor's state machine that passes each step of its consensus to the rules.
func watchMonitor(checker *rules.Checker, settings json.RawMessage, began time.Time) (machine.Machine, error) {
	var c core.Config
	if err := json.Unmarshal(settings, &c); err != nil {
		return nil, err
	}
	m, err := core.New(c)
	if err != nil {
		return nil, err
	}
	monitor := checker.Monitor(c.Timing.Fail)
	m.Observe(core.Observer{
		Input: func(now time.Time, in consensus.Input, events []consensus.Event) {
			s := monitorStep(began, now, in, events)
			s.FalseFailures = int(m.State().Totals().FalseFailures)
			monitor.Step(s)
		},
		Result: func(r testcase.Result) {
			monitor.Case(rules.Case{
				Number: int(r.Case), Took: time.Duration(r.Seconds * float64(time.Second)), Victims: r.Victims,
				FalseFailures: int(r.FalseFailures),
			})
		},
	})
	return m, nil
}

var changes = map[consensus.Kind]rules.ChangeKind{
	consensus.Failed: rules.Declared, consensus.Alive: rules.Withdrawn,
	consensus.Restarted: rules.Restarted, consensus.Forgotten: rules.Forgotten,
}

func monitorStep(began, now time.Time, in consensus.Input, events []consensus.Event) rules.MonitorStep {
	s := rules.MonitorStep{At: now.Sub(began), From: in.Sender()}
	switch in := in.(type) {
	case machine.Register:
		s.Registers = true
	case machine.Heartbeat:
		s.Beats = true
	case machine.States:
		s.States = in.Map
	case machine.Suspects:
		if s.Vector = in.Vector; s.Vector == nil { // an empty vector is a report too
			s.Vector = gossip.FaultVector{}
		}
	}
	for _, e := range events {
		if kind, ok := changes[e.Kind]; ok {
			s.Changes = append(s.Changes, rules.VerdictChange{At: e.At.Sub(began), Kind: kind, Node: e.Node})
		}
	}
	return s
}
