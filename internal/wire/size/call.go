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

// OfAnswer is like OfCall, for the usual answer.
func OfAnswer(r machine.Request) int {
	m, _ := r.(machine.Message)
	if _, short := m.Message.(gossip.Summary); short {
		return noContent
	}
	return Answer
}

// OfResponder returns the bytes that a library member's identity adds to the usual answer.
func OfResponder(r machine.Request, by gossip.Responder) int {
	if by.Identity == 0 {
		return 0
	}
	length := len(by.String())
	if OfAnswer(r) == noContent {
		return len("By: \r\n") + length
	}
	return len("By: \r\n<!--By  -->") + 2*length
}
