package registry

import (
	"fmt"
	"strings"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// Config has the settings of a provider. It can be stored as JSON.
type Config struct {
	Protocol string `json:"protocol"` // of the cluster, by name
}

// Provider is the provider's whole process as a pure machine. It lists the nodes that join, and
// answers with the protocol and the list. It belongs to one goroutine.
type Provider struct {
	number  gossip.ProtocolNumber
	members Registry
	list    []gossip.Address // cached answer to Members; nil: the list has changed
}

// NewProvider returns a provider without members.
func NewProvider(c Config) (*Provider, error) {
	spec, ok := catalog.ByName(c.Protocol)
	if !ok {
		return nil, fmt.Errorf("protocol %q: want one of %s", c.Protocol, strings.Join(catalog.Choices(), ", "))
	}
	return &Provider{number: spec.Number}, nil
}

// Step implements [machine.Machine].
func (p *Provider) Step(_ time.Time, ev machine.Event) []machine.Effect {
	called, ok := ev.(machine.Called)
	if !ok {
		return nil
	}
	switch r := called.Request.(type) {
	case machine.Join:
		return p.join(r.Node)
	case machine.Members:
		if p.list == nil {
			p.list = p.members.Members()
		}
		return []machine.Effect{machine.Reply{Answer: machine.Answer{Addresses: p.list}}}
	case machine.Protocol:
		// An extension: the original tells the protocol only to nodes that join, and a monitor does
		// not join.
		return []machine.Effect{machine.Reply{Answer: machine.Answer{Protocol: p.number}}}
	}
	return []machine.Effect{machine.Reply{Fault: "a provider accepts only joins and questions"}}
}

func (p *Provider) join(a gossip.Address) []machine.Effect {
	changed := p.members.Join(a)
	effects := []machine.Effect{machine.Reply{Answer: machine.Answer{Protocol: p.number}}}
	if changed {
		p.list = nil
		effects = append(effects, machine.Log{
			Level: machine.Info, Text: "joined", Fields: []machine.Field{{Key: "node", Value: string(a)}},
		})
	}
	return effects
}

// Len returns the number of members.
func (p *Provider) Len() int { return p.members.Len() }

// Deadline implements [machine.Machine]. A provider has nothing that becomes due.
func (*Provider) Deadline() (time.Time, bool) { return time.Time{}, false }
