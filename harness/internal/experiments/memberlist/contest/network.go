package main

import (
	"errors"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"
)

// linkFaults are the faults of the network around this member. Peers are written as HOST:PORT.
type linkFaults struct {
	Loss float64  `json:"loss"` // share of the packets that are lost
	To   []string `json:"to"`   // peers that nothing reaches from this member
	From []string `json:"from"` // peers from which nothing reaches this member
}

// network is a transport that loses packets, and that can be cut off from some peers. Every member drops
// what it sends, so that none needs to know who has sent a packet.
type network struct {
	*memberlist.NetTransport

	mu      sync.Mutex
	links   linkFaults
	changed chan struct{} // closed and replaced at each change
}

func newNetwork(t *memberlist.NetTransport) *network {
	return &network{NetTransport: t, changed: make(chan struct{})}
}

// set replaces the faults.
func (n *network) set(l linkFaults) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.links = l
	close(n.changed)
	n.changed = make(chan struct{})
}

// current returns the faults, and a channel that is closed when they change.
func (n *network) current() (linkFaults, <-chan struct{}) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.links, n.changed
}

// WriteToAddress sends a packet, or loses it.
func (n *network) WriteToAddress(b []byte, to memberlist.Address) (time.Time, error) {
	if l, _ := n.current(); slices.Contains(l.To, to.Addr) || rand.Float64() < l.Loss {
		return time.Now(), nil
	}
	return n.NetTransport.WriteToAddress(b, to)
}

// errCut is the error of a connection to a peer that was cut off for as long as the caller waited.
var errCut = errors.New("i/o timeout: the link is cut")

// DialAddressTimeout opens a stream. A stream needs both directions, so a cut of either holds it up until the
// cut or the caller's patience ends. Lost packets do not hurt it, because TCP repeats them.
func (n *network) DialAddressTimeout(to memberlist.Address, timeout time.Duration) (net.Conn, error) {
	late := time.NewTimer(timeout)
	defer late.Stop()
	for {
		l, changed := n.current()
		if !slices.Contains(l.To, to.Addr) && !slices.Contains(l.From, to.Addr) {
			return n.NetTransport.DialAddressTimeout(to, timeout)
		}
		select {
		case <-changed:
		case <-late.C:
			return nil, errCut
		}
	}
}
