// Package membertest helps to test programs that use package member. A [Network] connects members
// in memory. In a bubble of testing/synctest they also run in virtual time: a test sees members fail
// within milliseconds, and no port is opened.
package membertest

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/internal/gossip"
)

// Network is a network in memory. Its methods may be called from any goroutine.
type Network struct {
	mu        sync.Mutex
	listeners map[string]*listener
	links     map[*link]bool
	parts     int                      // number of cuts so far
	part      map[string]int           // the part of the network in which each member is; 0 if it is not listed
	paused    map[string]chan struct{} // each is closed when its member goes on
	oneWay    map[route]bool           // see CutOneWay
	delays    map[route]time.Duration  // half of a round trip
}

// route is the direction from one member to another.
type route struct{ from, to string }

func newRoute(from, to string) route { return route{canonical(from), canonical(to)} }

// canonical returns a name as members spell it.
func canonical(name string) string { return string(gossip.Address(name).Canonical()) }

// NewNetwork returns a network without members.
func NewNetwork() *Network {
	return &Network{
		listeners: map[string]*listener{}, links: map[*link]bool{}, part: map[string]int{},
		paused: map[string]chan struct{}{}, oneWay: map[route]bool{}, delays: map[route]time.Duration{},
	}
}

// Config returns the settings of a member in the network. The member listens from now on. A later
// call with the same name is for a restart, after the first member has ended.
func (n *Network) Config(name string, seeds ...string) member.Config {
	name = canonical(name)
	l := &listener{name: address(name), in: make(chan net.Conn), closed: make(chan struct{})}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.listeners[name] = l
	return member.Config{
		Name: name, Seeds: seeds, Listener: l,
		Dial: func(ctx context.Context, _, to string) (net.Conn, error) { return n.dial(ctx, name, to) },
	}
}

// Cut separates members from all others, but not from each other. Open connections break, and calls
// across the cut get no answer, as if a cable had been pulled.
func (n *Network) Cut(members ...string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.parts++
	for _, name := range members {
		n.part[canonical(name)] = n.parts
	}
	n.breakLinks()
}

// CutOneWay drops the calls of one member to another, as a firewall does. Calls in the other direction are still
// answered.
func (n *Network) CutOneWay(from, to string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.oneWay[newRoute(from, to)] = true
	n.breakLinks()
}

func (n *Network) isCut(r route) bool { return n.part[r.from] != n.part[r.to] || n.oneWay[r] }

// breakLinks closes the connections that cross a cut.
func (n *Network) breakLinks() {
	for l := range n.links {
		if n.isCut(l.route) {
			l.close()
		}
	}
}

// Delay sets the time of a round trip between two members. A new connection takes one round trip more, as over TCP.
//
// With a key, a delay and a cut, virtual time under synctest can stop: TLS writes its closing alert while net/http
// holds a mutex.
func (n *Network) Delay(a, b string, roundTrip time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.delays[newRoute(a, b)], n.delays[newRoute(b, a)] = roundTrip/2, roundTrip/2
}

// Heal undoes all cuts.
func (n *Network) Heal() {
	n.mu.Lock()
	defer n.mu.Unlock()
	clear(n.part)
	clear(n.oneWay)
}

// Pause makes members stand still for the others, as a stopped process does: they accept connections, but neither
// read nor send. Their own timers go on, so they suspect the others meanwhile.
func (n *Network) Pause(members ...string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, name := range members {
		if name = canonical(name); n.paused[name] == nil {
			n.paused[name] = make(chan struct{})
		}
	}
}

// Resume lets paused members go on.
func (n *Network) Resume(members ...string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, name := range members {
		if name = canonical(name); n.paused[name] != nil {
			close(n.paused[name])
			delete(n.paused, name)
		}
	}
}

// link is an open connection.
type link struct {
	route
	ends    [2]net.Conn
	writer  *conn     // the end that wrote last
	arrival time.Time // when the other end may read what that end has written since its turn began
}

func (l *link) close() {
	for _, end := range l.ends {
		_ = end.Close() // a pipe's Close never fails
	}
}

var errRefused = errors.New("connection refused")

func (n *Network) dial(ctx context.Context, from, to string) (net.Conn, error) {
	to = canonical(to)
	near, far := net.Pipe()
	l := &link{route: route{from, to}, ends: [2]net.Conn{near, far}}
	n.mu.Lock()
	roundTrip := 2 * n.delays[l.route]
	n.mu.Unlock()
	if !wait(roundTrip, ctx.Done()) {
		return nil, fmt.Errorf("dial %s: %w", to, ctx.Err())
	}
	at, reached := n.open(l)
	for timeout := time.Second; !reached; timeout *= 2 { // as TCP repeats a lost SYN: see RFC 6298
		if !wait(timeout, ctx.Done()) {
			return nil, fmt.Errorf("dial %s: %w", to, ctx.Err())
		}
		at, reached = n.open(l)
	}
	err := errRefused
	if at != nil {
		err = at.accept(ctx, n.conn(l, far, at.name, address(from), func() {}))
	}
	if err != nil {
		n.forget(l)
		return nil, fmt.Errorf("dial %s: %w", to, err)
	}
	return n.conn(l, near, address(from), at.name, func() { n.forget(l) }), nil
}

// wait lets d pass, and returns false if done is closed first.
func wait(d time.Duration, done <-chan struct{}) bool {
	if d <= 0 {
		return true
	}
	select {
	case <-time.After(d):
		return true
	case <-done:
		return false
	}
}

// open adds a connection, and returns the listener that it leads to, or nil. It returns false if the
// connection would cross a cut.
func (n *Network) open(l *link) (*listener, bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.isCut(l.route) {
		return nil, false
	}
	n.links[l] = true
	return n.listeners[l.to], true
}

func (n *Network) forget(l *link) {
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.links, l)
}

// address is the address of a member, which is its name.
type address string

func (address) Network() string  { return "memory" }
func (a address) String() string { return string(a) }

// conn is an end of a connection.
type conn struct {
	net.Conn
	// A pipe has no buffer. Without one, a TLS client that rejects a certificate and its server both block in Write.
	in            *bufio.Reader
	local, remote address
	network       *Network
	link          *link
	closed        chan struct{}
	release       func()
}

func (n *Network) conn(l *link, end net.Conn, local, remote address, release func()) *conn {
	closed := make(chan struct{})
	once := sync.OnceFunc(func() { close(closed); release() })
	return &conn{end, bufio.NewReader(end), local, remote, n, l, closed, once}
}

// await waits until the member at this end is not paused, or the end is closed.
func (c *conn) await() {
	c.network.mu.Lock()
	resumed := c.network.paused[string(c.local)]
	c.network.mu.Unlock()
	if resumed != nil {
		select {
		case <-resumed:
		case <-c.closed:
		}
	}
}

func (c *conn) Read(p []byte) (int, error) {
	n, err := c.in.Read(p)
	if n > 0 {
		c.network.mu.Lock()
		arrival := c.link.arrival
		c.network.mu.Unlock()
		if !wait(time.Until(arrival), c.closed) {
			return 0, net.ErrClosed
		}
		c.await()
	}
	return n, err
}

func (c *conn) Write(p []byte) (int, error) {
	c.await()
	c.network.mu.Lock()
	if l := c.link; l.writer != c { // all parts of a request or an answer travel together
		l.writer, l.arrival = c, time.Now().Add(c.network.delays[l.route])
	}
	c.network.mu.Unlock()
	return c.Conn.Write(p)
}

func (c *conn) LocalAddr() net.Addr  { return c.local }
func (c *conn) RemoteAddr() net.Addr { return c.remote }

func (c *conn) Close() error {
	defer c.release() // afterwards, or a paused member's write could still get through
	return c.Conn.Close()
}

// listener accepts the connections to a member.
type listener struct {
	name   address
	in     chan net.Conn
	once   sync.Once
	closed chan struct{}
}

func (l *listener) Addr() net.Addr { return l.name }

func (l *listener) Close() error {
	l.once.Do(func() { close(l.closed) })
	return nil
}

func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.in:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// accept passes a connection to the member.
func (l *listener) accept(ctx context.Context, c net.Conn) error {
	select {
	case l.in <- c:
		return nil
	case <-l.closed:
		return errRefused
	case <-ctx.Done():
		return ctx.Err()
	}
}
