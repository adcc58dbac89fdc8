package relay

import (
	"context"
	"errors"
	"math"
	"net"
	"os"
	"sync"
	"time"
)

// reaction is what a port does with a new connection.
type reaction int

const (
	accepts reaction = iota
	refuses          // as a machine whose process has ended
	ignores          // as a machine without power
)

// port is the listener of a relay.
type port struct {
	listener *net.TCPListener
	carry    func(net.Conn) // must not block
	reaction reaction
	// accepting counts the goroutine that accepts connections.
	accepting sync.WaitGroup
	// filler fills the backlog of a port that ignores connections. It may be nil.
	filler net.Conn
}

func openPort(ctx context.Context, address string, carry func(net.Conn)) (*port, error) {
	var config net.ListenConfig
	config.SetMultipathTCP(false) // setBacklog relies on the behaviour of plain TCP
	l, err := config.Listen(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	p := &port{listener: l.(*net.TCPListener), carry: carry}
	p.accepting.Go(func() { p.accept(ctx) })
	return p, nil
}

// accept accepts connections until the listener is closed, or its deadline has passed.
func (p *port) accept(ctx context.Context) {
	for {
		front, err := p.listener.Accept()
		switch {
		case errors.Is(err, net.ErrClosed), errors.Is(err, os.ErrDeadlineExceeded):
			return
		case err != nil: // for example, no file descriptors are left
			pause(ctx, 10*time.Millisecond)
		default:
			p.carry(front)
		}
	}
}

// react changes what the port does with new connections.
func (p *port) react(ctx context.Context, r reaction) error {
	if r == p.reaction {
		return nil
	}
	p.reaction = r
	if err := errors.Join(p.listener.SetDeadline(time.Now()), p.closeFiller()); err != nil {
		return err
	}
	p.accepting.Wait()
	switch r {
	case refuses:
		return setBacklog(p.listener, -1)
	case ignores:
		return p.fill(ctx)
	}
	if err := errors.Join(setBacklog(p.listener, math.MaxUint16), p.listener.SetDeadline(time.Time{})); err != nil {
		return err
	}
	p.accepting.Go(func() { p.accept(ctx) })
	return nil
}

// fill fills the backlog, so that the kernel drops further connection requests. Unlike a packet filter, that needs no
// privileges.
func (p *port) fill(ctx context.Context) (err error) {
	if err := setBacklog(p.listener, 0); err != nil {
		return err
	}
	dialer := net.Dialer{Timeout: 100 * time.Millisecond}
	p.filler, err = dialer.DialContext(ctx, "tcp", p.listener.Addr().String())
	if late, ok := errors.AsType[net.Error](err); ok && late.Timeout() {
		return nil // a caller has taken the place
	}
	return err
}

func (p *port) closeFiller() error {
	filler := p.filler
	if p.filler = nil; filler == nil {
		return nil
	}
	return filler.Close()
}

func (p *port) close() {
	_, _ = p.listener.Close(), p.closeFiller() // they hold no data
	p.accepting.Wait()
}
