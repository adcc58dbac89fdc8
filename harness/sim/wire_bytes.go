package sim

import (
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/wire/size"
)

// This file reckons what the nodes' network interfaces would send: [harness.Cost.Wire]. A lost message counts once,
// because the simulation has no TCP that sends it again.
const (
	packet  = 66   // headers of Ethernet, IPv4, and TCP with timestamps
	syn     = 74   // the same with the options of a handshake
	segment = 1448 // most bytes of data in a packet

	// keepAlive is the idle time after which each end of a connection sends a probe, and the other end answers.
	keepAlive = int64(15 * time.Second)
	// offerLasts is how long a client remembers that a peer takes matrices in short calls.
	offerLasts = int64(10 * time.Minute)
)

// measure works out the sizes of a call that has just begun.
func (w *World) measure(c *call) {
	m, isMessage := c.request.(machine.Message)
	switch {
	case !isMessage:
		c.size = size.OfCall(c.request)
	case catalog.StyleOf(w.config.Protocol) == catalog.Library:
		c.bytes, c.size, c.short = size.OfLibraryCall(m, w.now < c.from.offers[c.to])
	default:
		c.bytes, c.size = size.OfMessageCall(m)
		c.short = size.IsSummary(m)
	}
}

// noteOffer remembers that an answer has offered to take matrices in short calls.
func (w *World) noteOffer(c *call) {
	if c.reply.Answer.By.Offer == gossip.ShortMatrix {
		c.from.offers[c.to] = w.now + offerLasts
	}
}

// transmit counts bytes that a process sends, if it is a node.
func (w *World) transmit(h *host, bytes int) {
	if h.kind == aNode {
		w.cost.Wire += int64(bytes)
	}
}

// transmitRequest counts the first message of a call. On an open connection it also counts the probes since the
// last call.
func (w *World) transmitRequest(c *call) {
	if c.dialing {
		w.transmit(c.from, syn)
		return
	}
	probes := 2 * packet * int((w.now-c.from.kept[c.to.id].used)/keepAlive)
	w.transmit(c.from, probes+c.size+packet*(1+c.size/segment))
	w.transmit(c.to, probes)
}

// transmitConnection counts the rest of a handshake. It also counts in advance the end of the connection, which
// needs a FIN from each side and one more acknowledgement.
func (w *World) transmitConnection(c *call) {
	w.transmit(c.from, 3*packet)
	w.transmit(c.to, syn+2*packet) // a new connection acknowledges the request before it answers
}

// transmitAnswer counts an answer and its acknowledgement.
func (w *World) transmitAnswer(c *call) {
	w.transmit(c.to, packet+size.OfAnswer(c.short, c.reply.Answer.By))
	w.transmit(c.from, packet)
}
