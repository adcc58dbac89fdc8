package main

import (
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/machine"
)

// counted counts the calls of a node.
type counted struct {
	machine.Machine
	calls *float64
}

func (c counted) Step(now time.Time, ev machine.Event) []machine.Effect {
	effects := c.Machine.Step(now, ev)
	for _, e := range effects {
		if _, ok := e.(machine.Call); ok {
			*c.calls++
		}
	}
	return effects
}

// A baseline with too many calls would flatter the node.
func TestBareMakesAsManyCallsAsANode(t *testing.T) {
	random, _ := catalog.ByName("random")
	c, calls := sim.DefaultConfig(random), 0.0
	c.Wrap = func(l sim.Life, m machine.Machine) machine.Machine {
		if l.Name == "node3" {
			return counted{m, &calls}
		}
		return m
	}
	w := simtest.World(t, c)
	w.Run(time.Hour)
	node, bare := calls/float64(time.Hour/c.Timing.Heartbeat), 0.0
	for _, w := range wakeUps {
		for _, c := range w.calls {
			bare += 1 / (w.period * float64(c.every))
		}
	}
	if bare < 0.9*node || bare > 1.1*node {
		t.Errorf("in a heartbeat interval a node makes %.2f calls, and the bare program %.2f", node, bare)
	}
}
