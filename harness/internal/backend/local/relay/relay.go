// Package relay forwards connections between processes on one machine. It can cut connections and
// lose messages, as a real network does.
//
// Each process listens on its own IP address and calls from the same address, so that a relay can
// tell who calls. Other processes call the address of the relay.
//
// Cut connections and lost messages behave as on a network that drops packets: the call is not
// refused, but gets no answer. When a cut ends, delayed data is delivered if the caller is still
// waiting.
package relay

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"gossiprpc/harness"
)

// Process is a process that other processes call through a relay.
type Process struct {
	Name   string
	Public string // HOST:PORT that other processes call
	Own    string // IP:PORT that the process listens on; it calls from the same IP
	Node   bool   // a node: its messages to other nodes can be lost
}

// Network has the relays of one cluster. It is safe for concurrent use.
type Network struct {
	hold  time.Duration // how long the connection of a lost message stays open
	ctx   context.Context
	end   context.CancelFunc
	tasks sync.WaitGroup

	mu        sync.Mutex
	byIP      map[netip.Addr]Process
	sides     map[string]int
	drops     map[harness.Link]float64
	loss      float64
	unplugged map[string]bool
	ended     map[string]bool
	ports     map[string]*port // by the name of their process
	random    *rand.Rand
	changed   chan struct{} // closed and replaced at each change
}

// New returns a network without relays. After a message is lost, its connection is closed as soon
// as hold has passed, unless the caller closes it earlier.
func New(hold time.Duration, seed uint64) *Network {
	ctx, end := context.WithCancel(context.Background())
	return &Network{
		hold: hold, ctx: ctx, end: end,
		byIP: map[netip.Addr]Process{}, ended: map[string]bool{}, ports: map[string]*port{},
		random: rand.New(rand.NewPCG(seed, 1)), changed: make(chan struct{}),
	}
}

// Relay starts a relay for a process. It runs until Close.
func (n *Network) Relay(p Process) error {
	own, err := netip.ParseAddrPort(p.Own)
	if err != nil {
		return err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	opened, err := openPort(n.ctx, p.Public, func(front net.Conn) { n.tasks.Go(func() { n.carry(front, p) }) })
	if err != nil {
		return err
	}
	n.byIP[own.Addr()], n.ports[p.Name] = p, opened
	return nil
}

// Partition cuts the connections between processes on different sides. sides maps the names of
// processes to their sides. All other processes form one more side. A new partition replaces the
// earlier one.
func (n *Network) Partition(sides map[string]int) {
	n.change(func() { n.sides = sides })
}

// Drop sets the share of calls and answers that each link loses. A share of 1 cuts the link.
func (n *Network) Drop(shares map[harness.Link]float64) {
	n.change(func() { n.drops = shares })
}

// Unplug makes the relays of these processes answer nothing, not even a connection request. All others answer again.
func (n *Network) Unplug(names map[string]bool) (err error) {
	n.change(func() {
		n.unplugged = names
		for name := range n.ports {
			err = errors.Join(err, n.updatePort(name))
		}
	})
	return err
}

// SetEnded says whether a process has ended. If so, its relay refuses connections, even those from across a cut.
func (n *Network) SetEnded(name string, ended bool) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.ended[name] = ended
	return n.updatePort(name)
}

// updatePort lets a process's port react as its machine would. The caller holds the mutex.
func (n *Network) updatePort(name string) error {
	r := accepts
	if n.unplugged[name] {
		r = ignores
	} else if n.ended[name] {
		r = refuses
	}
	if err := n.ports[name].react(n.ctx, r); err != nil {
		return fmt.Errorf("change the relay of %s: %w", name, err)
	}
	return nil
}

// Lose sets the share of messages between nodes that are lost, from 0 to 1.
func (n *Network) Lose(share float64) {
	n.change(func() { n.loss = share })
}

func (n *Network) change(do func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	do()
	close(n.changed)
	n.changed = make(chan struct{})
}

// Close closes all relays and their connections, and waits for their goroutines.
func (n *Network) Close() {
	n.end()
	n.mu.Lock()
	for _, p := range n.ports {
		p.close()
	}
	n.mu.Unlock()
	n.tasks.Wait()
}

// link is one relayed connection.
type link struct {
	network  *Network
	to       Process
	front    net.Conn
	caller   netip.Addr
	answered atomic.Bool // the last message has been answered, so the next bytes begin a new one
}

// carry relays a connection to a process until either side closes it.
func (n *Network) carry(front net.Conn, to Process) {
	ctx, end := context.WithCancel(n.ctx)
	defer end()
	context.AfterFunc(ctx, func() { _ = front.Close() }) // makes reads and writes return
	l := &link{network: n, to: to, front: front}
	if from, err := netip.ParseAddrPort(front.RemoteAddr().String()); err == nil {
		l.caller = from.Addr()
	}
	l.answered.Store(true)
	l.forward(ctx, end)
}

// forward sends the caller's data to the process. It connects to the process when the first data
// arrives. If the process does not listen, it resets the caller's connection.
func (l *link) forward(ctx context.Context, end context.CancelFunc) {
	var back net.Conn
	incoming := l.read(ctx)
	for chunk := range incoming {
		lost := l.answered.Swap(false) && l.lost()
		if chunk = l.held(ctx, chunk, incoming, lost); chunk == nil {
			return
		}
		if back == nil {
			var err error
			if back, err = new(net.Dialer).DialContext(ctx, "tcp", l.to.Own); err != nil {
				if c, ok := l.front.(*net.TCPConn); ok {
					_ = c.SetLinger(0) // makes Close send a reset
				}
				return
			}
			context.AfterFunc(ctx, func() { _ = back.Close() })
			l.network.tasks.Go(func() {
				defer end()
				l.backward(ctx, back)
				l.awaitOpen(ctx) // the end of the connection is a packet too
			})
		}
		if _, err := back.Write(chunk); err != nil {
			return
		}
	}
}

// read returns a channel with the data that the caller sends, until the caller closes the
// connection.
func (l *link) read(ctx context.Context) <-chan []byte {
	chunks := make(chan []byte)
	l.network.tasks.Go(func() {
		defer close(chunks)
		for {
			chunk := make([]byte, 32<<10)
			size, err := l.front.Read(chunk)
			if size > 0 {
				select {
				case chunks <- chunk[:size]:
				case <-ctx.Done():
					return
				}
			}
			if err != nil {
				return
			}
		}
	})
	return chunks
}

// held returns the data to forward, once the direction to the process is not cut. It returns nil if
// the message is lost, or if the caller gives up first.
func (l *link) held(ctx context.Context, chunk []byte, more <-chan []byte, lost bool) []byte {
	var over <-chan time.Time
	if lost {
		over = time.After(l.network.hold)
	}
	for {
		cut, changed := l.cut(false)
		if !cut && !lost {
			return chunk
		}
		select {
		case <-ctx.Done():
			return nil
		case <-over:
			return nil
		case <-changed:
		case next, open := <-more:
			if !open {
				return nil
			}
			chunk = append(chunk, next...)
		}
	}
}

// backward sends the process's answers to the caller.
func (l *link) backward(ctx context.Context, back net.Conn) {
	chunk := make([]byte, 32<<10)
	for {
		size, err := back.Read(chunk)
		if size > 0 {
			if !l.answered.Swap(true) && l.answerLost() {
				pause(ctx, l.network.hold)
				return
			}
			if !l.awaitOpen(ctx) {
				return
			}
			if _, err := l.front.Write(chunk[:size]); err != nil {
				return
			}
		}
		if err != nil {
			return
		}
	}
}

// awaitOpen waits until the direction of answers is not cut. It returns false if the connection ends first.
func (l *link) awaitOpen(ctx context.Context) bool {
	for {
		cut, changed := l.cut(true)
		if !cut {
			return true
		}
		select {
		case <-ctx.Done():
			return false
		case <-changed:
		}
	}
}

// cut reports whether the direction of calls, or of answers, is cut. The channel changed is closed
// when that may have changed. Callers that are not processes of the cluster are never cut off.
func (l *link) cut(answers bool) (cut bool, changed <-chan struct{}) {
	n := l.network
	n.mu.Lock()
	defer n.mu.Unlock()
	caller, known := n.byIP[l.caller]
	way := harness.Link{From: caller.Name, To: l.to.Name}
	if answers {
		way.From, way.To = way.To, way.From
	}
	return n.unplugged[l.to.Name] || known && (n.sides[caller.Name] != n.sides[l.to.Name] || n.drops[way] == 1), n.changed
}

// lost decides at random whether a new message is lost.
func (l *link) lost() bool {
	n := l.network
	n.mu.Lock()
	defer n.mu.Unlock()
	caller := n.byIP[l.caller]
	return l.to.Node && caller.Node && n.random.Float64() < n.loss || n.loses(caller.Name, l.to.Name)
}

// answerLost decides at random whether a new answer is lost.
func (l *link) answerLost() bool {
	n := l.network
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.loses(l.to.Name, n.byIP[l.caller].Name)
}

// loses decides at random whether a link that is not cut loses a message. The caller holds the mutex.
func (n *Network) loses(from, to string) bool {
	share := n.drops[harness.Link{From: from, To: to}]
	return share > 0 && share < 1 && n.random.Float64() < share
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
