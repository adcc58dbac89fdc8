package audit

import (
	"encoding/json"
	"errors"
	"time"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/process"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/rules"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// watchedNode is a node's state machine that passes each step of its protocol to the rules.
type watchedNode struct {
	*process.Machine
	rules *rules.Node
	began time.Time
	ahead time.Duration // lead of the wall clock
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
	n := &watchedNode{Machine: m, began: began, rules: checker.Node(rules.Settings{
		Self: c.Self, Gossip: c.Timing.Gossip, Fail: c.Timing.Fail, Aligned: c.Aligned,
		Phi: c.Detector.Rule == detector.Phi, Emission: c.Freshness == protocol.Emission, Agree: c.Agree || c.Quiet,
	})}
	m.Observe(n.observe)
	return n, nil
}

// Step implements [machine.Machine].
func (n *watchedNode) Step(now time.Time, ev machine.Event) []machine.Effect {
	if clock, ok := ev.(machine.WallClock); ok {
		n.ahead = clock.Ahead
	}
	return n.Machine.Step(now, ev)
}

func (n *watchedNode) observe(now time.Time, ev protocol.Event, effects []protocol.Effect) {
	s := rules.Step{At: now.Sub(n.began), Wall: now.Add(n.ahead), Wakes: n.Node().Deadline().Sub(n.began)}
	s.Generation, _ = n.Node().Version()
	switch ev := ev.(type) {
	case protocol.Connect:
		s.Connects = true
	case protocol.Members:
		s.List = append([]gossip.Address{}, ev.List...) // an empty list is a list too
	case protocol.Receive:
		if ev.From != n.rules.Self {
			s.From, s.Digest, s.Connects = ev.From, gossip.DigestIn(ev.Message), isHandshake(ev.Message)
		}
	}
	for _, e := range effects {
		switch e := e.(type) {
		case protocol.Send:
			s.Calls = append(s.Calls, e.To)
		case protocol.OpinionChanged:
			missed := e.Reason == protocol.MissedSlot
			s.Opinions = append(s.Opinions, rules.Opinion{Peer: e.Peer, Suspected: e.Suspected, MissedTurn: missed})
		case protocol.ReportVector:
			s.Vector = e.Vector
		}
	}
	n.rules.Step(s)
}

func isHandshake(m gossip.Message) bool {
	switch m.(type) {
	case gossip.Syn, gossip.Ack, gossip.Ack2:
		return true
	}
	return false
}
