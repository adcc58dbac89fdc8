package process

import (
	"time"

	"gossiprpc/gossipnode/agreement"
)

// Vitals holds the figures of a node.
type Vitals struct {
	Protocol   string // empty until the provider has admitted the node
	Known      int    // number of other nodes that it knows
	Suspected  int    // number of those that it suspects
	Generation int32
	Heartbeat  int32
	Messages   int32 // the original's count
	Sent       int64 // bytes to peers, up to the last finished call
	Calls      int   // calls to peers under way
	Answered   bool  // a peer has answered a call
	// Ignored reports that the node is alone, although another node has lately answered its call.
	Ignored bool
	// Ready is the result of [protocol.Node.Ready].
	Ready bool
	// JoinedAt is the time from [protocol.Node.JoinedAt].
	JoinedAt time.Time
	// MonitorAway and ProviderAway report that the last call had no answer.
	MonitorAway, ProviderAway bool
	// Verdicts is nil if the node does not decide by itself.
	Verdicts *agreement.Verdicts
}

// Vitals returns the figures as of the last step.
func (p *Machine) Vitals() Vitals {
	v := Vitals{
		Sent: p.bytesSent, Calls: p.peerCalls, Answered: p.answered,
		MonitorAway: p.reports.away, ProviderAway: p.provider.away,
	}
	if p.node == nil {
		return v
	}
	v.Protocol, v.Known, v.Messages = p.node.Protocol().Name, p.node.Known(), p.node.Messages()
	v.Generation, v.Heartbeat = p.node.Version()
	v.Ignored, v.Ready = p.ignored(), p.node.Ready()
	v.JoinedAt, _ = p.node.JoinedAt()
	if verdicts, ok := p.node.Verdicts(); ok {
		v.Verdicts = &verdicts
	}
	for e := range p.node.Endpoints() {
		if e.Suspected {
			v.Suspected++
		}
	}
	return v
}
