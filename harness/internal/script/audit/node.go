package audit

import (
	"encoding/json"
	"errors"
	"time"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/process"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/script/rules"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// watchedNode is a node's state machine that passes each step of its protocol to the rules.
type watchedNode struct {
	*process.Machine
	rules *rules.Node
	began time.Time
	ahead time.Duration // lead of the wall clock

	monitor   gossip.Address
	toMonitor map[uint64]bool // IDs of the calls under way
}

func watchNode(checker *rules.Checker, settings json.RawMessage, began time.Time) (machine.Machine, error) {
	var c process.Config
	if err := json.Unmarshal(settings, &c); err != nil {
		return nil, err
	}
	if c.Known != nil {
		return nil, errors.New("the node knew its peers from the start, and the rules need to see it join")
	}
	m, err := process.New(c)
	if err != nil {
		return nil, err
	}
	n := &watchedNode{Machine: m, began: began, monitor: c.Monitor, toMonitor: map[uint64]bool{}}
	n.rules = checker.Node(rules.Settings{
		Self: c.Self, Seed: c.Seed, Heartbeat: c.Timing.Heartbeat, Gossip: c.Timing.Gossip, Fail: c.Timing.Fail,
		Aligned: c.Aligned, Phi: c.Detector.Rule == detector.Phi, Emission: c.Freshness == protocol.Emission,
		Agree: c.Agree || c.Quiet,
	})
	m.Observe(n.observe)
	return n, nil
}

// Step implements [machine.Machine].
func (n *watchedNode) Step(now time.Time, ev machine.Event) []machine.Effect {
	if clock, ok := ev.(machine.WallClock); ok {
		n.ahead = clock.Ahead
	}
	effects := n.Machine.Step(now, ev)
	n.rules.Exchange(n.exchange(now, ev, effects))
	return effects
}

// exchange returns what a step of the process has done with the monitor and the provider.
func (n *watchedNode) exchange(now time.Time, ev machine.Event, effects []machine.Effect) rules.ServerCalls {
	x := rules.ServerCalls{At: now.Sub(n.began)}
	if ended, ok := ev.(machine.Ended); ok && n.toMonitor[ended.ID] {
		delete(n.toMonitor, ended.ID)
		x.Ended, x.Failed = true, ended.Error != nil
	}
	for _, e := range effects {
		call, ok := e.(machine.Call)
		if ok && call.To == n.monitor {
			n.toMonitor[call.ID] = true
			x.Calls++
		}
		switch r := call.Request.(type) {
		case machine.Join:
			x.Joins = true
		case machine.Heartbeat:
			x.Heartbeat = true
		case machine.Suspects:
			x.Vector = r.Vector
		}
	}
	return x
}

func (n *watchedNode) observe(now time.Time, ev protocol.Event, effects []protocol.Effect) {
	s := rules.Step{At: now.Sub(n.began), Wall: now.Add(n.ahead), Wakes: n.Node().Deadline().Sub(n.began)}
	s.Generation, s.Counter = n.Node().Version()
	switch ev := ev.(type) {
	case protocol.Connect:
		s.Connects = true
	case protocol.Members:
		s.List = append([]gossip.Address{}, ev.List...) // an empty list is a list too
	case protocol.Receive:
		if ev.From != n.rules.Self {
			s.From, s.Message, s.Connects = ev.From, ev.Message, true
		}
	case protocol.Delivered:
		s.Ended, s.Answered = ev.ID, true
	case protocol.Failed:
		s.Ended = ev.ID
	}
	for _, e := range effects {
		switch e := e.(type) {
		case protocol.Send:
			s.Calls = append(s.Calls, rules.Call{ID: e.ID, To: e.To, Message: e.Message})
		case protocol.ReportHeartbeat:
			s.Beats++
		case protocol.SteppedOver:
			s.SteppedOver = true
		case protocol.OpinionChanged:
			missed := e.Reason == protocol.MissedSlot
			s.Opinions = append(s.Opinions, rules.Opinion{Peer: e.Peer, Suspected: e.Suspected, MissedTurn: missed})
		case protocol.ReportVector:
			s.Vector = e.Vector
		}
	}
	n.rules.Step(s)
}
