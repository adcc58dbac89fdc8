package core

import (
	"fmt"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// answer handles a call and returns the reply.
func (c *Core) answer(now time.Time, r machine.Request) machine.Reply {
	switch r := r.(type) {
	case machine.Mapping:
		return machine.Reply{Answer: machine.Answer{Addresses: c.joinOrder()}}
	case machine.Settings:
		return c.learn(now, r)
	case machine.Report:
		for _, part := range r.Parts() {
			if reply := c.answer(now, part); reply.Fault != "" {
				return reply // the remaining parts are ignored
			}
		}
		return machine.Reply{}
	case machine.Heartbeat:
		// The heartbeat withdraws the verdict. Without the registration, a correct verdict would count as false.
		if r.Age > 0 && c.state.FailedBefore(r.Node, now.Add(-r.Age), r.Generation) {
			c.answer(now, machine.Register{Node: r.Node})
		}
	case machine.Register:
		// The registration withdraws the verdict. Without the heartbeat, a false one would count as correct.
		n, _ := c.state.Node(r.Node)
		if r.Age > 0 && n.Failed && !c.state.FailedBefore(r.Node, now.Add(-r.Age), r.Generation) {
			c.answer(now, machine.Heartbeat{Node: r.Node})
		}
	}
	if err := validateReport(r); err != nil {
		return machine.Reply{Fault: err.Error()}
	}
	node := r.Sender()
	if err := c.admit(now, node); err != nil {
		c.strangers.refused = true
		return machine.Reply{Fault: err.Error()}
	}
	if _, beats := r.(machine.Heartbeat); !beats && c.settings.contested(node) {
		return machine.Reply{}
	}
	if states, ok := r.(machine.States); ok {
		states.Map = c.states.keep(node, states.Map, c.state.Sorted())
		r = states
	}
	c.conclude(now, r)
	c.called(node)
	if s, ok := r.(machine.Suspects); ok {
		c.checkStrangers(now, node, s.Vector)
	}
	return machine.Reply{}
}

// validateReport returns an error if a report has an unexpected type or a negative count. It does not check the
// generation in a fault vector. The monitor ignores that field, because it is unclear which node it refers to.
func validateReport(r machine.Request) error {
	switch r := r.(type) {
	case machine.Register, machine.Heartbeat, machine.Suspects:
		return nil
	case machine.States:
		if r.Messages < 0 {
			return fmt.Errorf("message count %d of %s, want 0 or more", r.Messages, r.Node)
		}
		return nil
	case machine.Traffic:
		if r.Bytes < 0 {
			return fmt.Errorf("traffic of %s: %d bytes, want 0 or more", r.Node, r.Bytes)
		}
		return nil
	}
	return fmt.Errorf("a monitor does not accept %T", r)
}

// admit returns an error if a node is unknown and there is no room for it.
func (c *Core) admit(now time.Time, a gossip.Address) error {
	if _, known := c.state.Known(a); known || c.state.Len() < c.config.MaxNodes || c.makeRoom(now) {
		return nil
	}
	return fmt.Errorf("too many nodes: no room for %s, the limit is %d", a, c.config.MaxNodes)
}

func (c *Core) joinOrder() []gossip.Address {
	order := make([]gossip.Address, c.state.Len())
	for i := range order {
		order[i] = c.state.At(i).Address
	}
	return order
}
