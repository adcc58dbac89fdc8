package size

import (
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// Approximate sizes in bytes. A test compares them with real calls.
const (
	// Answer is the size of a node's answer to a message, with its HTTP header.
	Answer = 215

	tell      = 40  // a summary in the short form, without its text
	noContent = 64  // the answer to it
	header    = 137 // of HTTP, in a call
	empty     = 195 // a call with a name and perhaps a number
	vector    = 280 // a fault vector without opinions
	opinion   = 72  // an opinion in the vector
	report    = 380 // a report without opinions and states
	shortForm = 14  // an opinion in a report that names the nodes
)

// OfCall returns about how many bytes a node writes to its connection for a call, with the HTTP header.
func OfCall(r machine.Request) int {
	switch r := r.(type) {
	case machine.Message:
		_, call := OfMessageCall(r)
		return call
	case machine.States:
		return header + OfMessage(r.Node, gossip.Ack2{States: r.Map})
	case machine.Suspects:
		return header + vector + opinion*len(r.Vector)
	case machine.Report:
		bytes, perNode := header+report, 1 // a mark stands for the list of nodes
		if r.States != nil {
			bytes, perNode = bytes+stateLinesSize(r.States.Map), shortForm
		}
		if r.Suspects != nil {
			bytes += perNode * len(r.Suspects.Vector)
		}
		return bytes
	}
	return header + empty
}

// OfMessageCall returns both [OfMessage] and [OfCall] for a message.
func OfMessageCall(m machine.Message) (body, call int) {
	body = OfMessage(m.From, m.Message)
	if s, ok := m.Message.(gossip.Summary); ok {
		return body, tell + len(m.From) + summarySize(s)
	}
	return body, header + body
}

// IsSummary reports whether a request is a summary, which is sent as a short call.
func IsSummary(r machine.Request) bool {
	m, _ := r.(machine.Message)
	_, is := m.Message.(gossip.Summary)
	return is
}

// OfAnswer is like OfCall, for the usual answer to a short or a plain call. by is the identity of a library member, if
// it has one.
func OfAnswer(short bool, by gossip.Responder) int {
	switch identity := len(by.String()); {
	case short && identity == 0:
		return noContent
	case short:
		return noContent + len("By: \r\n") + identity
	case identity == 0:
		return Answer
	default:
		return Answer + len("By: \r\n<!--By  -->") + 2*identity
	}
}
