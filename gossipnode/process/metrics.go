package process

import (
	"time"

	"gossiprpc/gossipnode/agreement"
)

// Vitals holds the metrics of a node.
type Vitals struct {
	Protocol string // empty until the provider has admitted the node
	// Known is the number of peers that the node knows, and Suspected is how many of them it suspects.
	Known      int
	Suspected  int
	Generation int32
	Heartbeat  int32
	// Messages is the node's message count, as the Python original counts it.
	Messages int32
	// Sent is the number of bytes sent to peers, up to the last finished call.
	Sent int64
	// Calls is the number of pending calls to peers.
	Calls int
	// Answered is set once any peer has answered a call.
	Answered bool
	// AnsweredBy is the address of the latest such peer.
	AnsweredBy string
	// Ignored is set if another node has recently answered the node's call, but no peer calls it by its own name.
	Ignored bool
	// Refusal is the reason for which a full cluster does not take the node in, or "".
	Refusal string
	// LockedOutBy is the result of [voting.Quiet.LockedOutBy].
	LockedOutBy string
	// Caller is the last peer that has called the node and was called back, if the node still knows no peer.
	Caller string
	// Ready is the result of [voting.Quiet.Ready], but stays false from the end of Ignored until the node has joined.
	Ready bool
	// JoinedAt is the time from [voting.Quiet.JoinedAt].
	JoinedAt time.Time
	// MonitorAway and ProviderAway are set if the last call to that server failed.
	MonitorAway, ProviderAway bool
	// Verdicts is nil if the node does not decide by itself.
	Verdicts *agreement.Verdicts
}

// Vitals returns the metrics as of the last step.
func (p *Machine) Vitals() Vitals {
	v := Vitals{
		Sent: p.bytesSent, Calls: p.peerCalls, Answered: p.answered, AnsweredBy: string(p.library.answeredBy),
		MonitorAway: p.reports.away, ProviderAway: p.provider.away,
	}
	if p.node == nil {
		return v
	}
	v.Protocol, v.Known, v.Messages = p.detectorName(), p.node.Known(), p.node.Messages()
	v.Generation, v.Heartbeat = p.node.Version()
	v.Ignored, v.Ready = p.ignored(), p.node.Library.Ready() && !p.invited()
	v.LockedOutBy, v.Refusal = p.node.Library.LockedOutBy(), p.library.refusal
	if v.Known == 0 {
		v.Caller = string(p.library.calledBack)
	}
	v.JoinedAt, _ = p.node.Library.JoinedAt()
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
