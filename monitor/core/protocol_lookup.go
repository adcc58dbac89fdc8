package core

import (
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/machine"
)

// lookupTimeout is the timeout for asking the provider which protocol the cluster runs. The test case does not wait
// for the answer. Only the writing of its result does.
const lookupTimeout = time.Second

// lookUpProtocol asks the provider for the cluster's protocol, which determines the detection bound. It
// returns the call's ID, or 0 if the protocol is known (see settings.go) or there is no
// provider.
func (c *Core) lookUpProtocol() uint64 {
	if c.setup.Protocol != "" || c.config.Provider == "" {
		return 0
	}
	id := c.nextID()
	c.emit(machine.Call{ID: id, To: c.config.Provider, Request: machine.Protocol{}, Timeout: lookupTimeout})
	return id
}

// identify handles the provider's answer. It updates the test case that asked or, if that
// case is over, its queued result.
func (c *Core) identify(ev machine.Ended) {
	spec, err := answered(ev)
	known := err == nil && c.settings.cluster.Protocol == "" // the nodes' own reports take precedence
	switch {
	case known:
		c.named = spec.Name
		c.state.SetBound(c.config.bound(spec))
	case err != nil && c.settings.cluster.Protocol == "":
		const text = "protocol unknown, using the detection bound of the slowest protocol"
		c.emit(machine.Log{Level: machine.Warn, Text: text, Fields: []machine.Field{
			{Key: "provider", Value: string(c.config.Provider)}, {Key: "err", Value: err.Error()},
		}})
	}
	if r := c.running; r != nil && r.lookupID == ev.ID {
		r.lookupID = 0
		if known {
			r.Identify(spec.Name, c.config.bound(spec))
		}
	}
	for i := range c.queue {
		if q := &c.queue[i]; q.lookupID == ev.ID {
			q.lookupID = 0
			if known && q.result.Protocol == nil {
				q.result.Protocol = &spec.Name
			}
		}
	}
}

func answered(ev machine.Ended) (protocol.Spec, error) {
	if ev.Error != nil {
		return protocol.Spec{}, ev.Error
	}
	return catalog.ByNumber(ev.Answer.Protocol)
}
