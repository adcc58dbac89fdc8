package advise

import (
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/wire/size"
)

// callBytes returns the bytes that a call costs in the real cluster. Without a monitor there is nobody to report to.
func (c Candidate) callBytes(r machine.Request) int {
	if _, toPeer := r.(machine.Message); c.Alone && !toPeer {
		return 0
	}
	return sizeOf(r)
}

// Sizes in bytes. TestSizes compares them with real calls.
const (
	header    = 137 // of HTTP, in a call
	answer    = 215 // of a node to another one's message, with its header
	empty     = 195 // of a call with a name and perhaps a number
	vector    = 280 // of a fault vector without opinions
	opinion   = 72  // of an opinion in it
	shortForm = 24  // of an opinion in the short form
)

// sizeOf returns about how many bytes a call costs its sender, without the headers of TCP and IP. A node
// answers as many messages as it sends, so the answer to one counts with each.
func sizeOf(r machine.Request) int {
	switch r := r.(type) {
	case machine.Message:
		return header + size.OfMessage(r.From, r.Message) + answer
	case machine.States:
		return header + size.OfMessage(r.Node, gossip.Ack2{States: r.Map})
	case machine.Suspects:
		return header + vector + opinion*len(r.Vector)
	case machine.Report:
		bytes := header + empty
		if r.States != nil {
			bytes += size.OfMessage(r.Node, gossip.Ack2{States: r.States.Map})
		}
		if r.Suspects != nil {
			perNode := 1 // a mark stands for the list of nodes
			if r.States != nil {
				perNode = shortForm
			}
			bytes += perNode * len(r.Suspects.Vector)
		}
		return bytes
	}
	return header + empty
}
