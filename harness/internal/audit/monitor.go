package audit

import (
	"encoding/json"
	"time"

	"gossiprpc/harness/internal/rules"
	"gossiprpc/internal/consensus"
	"gossiprpc/internal/machine"
	"gossiprpc/monitor/core"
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
	m.Observe(core.Observer{Input: func(now time.Time, in consensus.Input, events []consensus.Event) {
		s := rules.MonitorStep{At: now.Sub(began)}
		switch in := in.(type) {
		case machine.Register:
			s.Reset = append(s.Reset, in.Node)
		case machine.Heartbeat:
			s.Heartbeat = in.Node
		case machine.Suspects:
			s.Reporter, s.Vector = in.Node, in.Vector
		}
		for _, e := range events {
			switch e.Kind {
			case consensus.Restarted, consensus.Forgotten:
				s.Reset = append(s.Reset, e.Node)
			case consensus.Failed:
				s.Verdicts = append(s.Verdicts, rules.Verdict{At: e.At.Sub(began), Node: e.Node})
			}
		}
		monitor.Step(s)
	}})
	return m, nil
}
