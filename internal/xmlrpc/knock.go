package xmlrpc

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"syscall"
	"time"
)

// ErrUnreachable is wrapped by the error of a knock that was neither accepted nor refused in time.
var ErrUnreachable = errors.New("no connection")

// Knock opens a fresh connection and closes it at once. It succeeds if the machine at hostport runs and a process
// listens there, also if that process stands still. ctx must have a deadline.
func (c *Client) Knock(ctx context.Context, hostport string) error {
	open, err := c.dialer.prepare(ctx, hostport)
	if err != nil {
		return fmt.Errorf("knock at %s: %w", hostport, err)
	}
	conn, err := open(ctx, "tcp", hostport)
	if err == nil {
		_ = conn.Close() // the connection has not been used
		return nil
	}
	if late, ok := errors.AsType[net.Error](err); ok && late.Timeout() && !errors.As(err, new(*net.DNSError)) {
		err = ErrUnreachable
	}
	return fmt.Errorf("knock at %s: %w", hostport, err)
}

// LookUp looks up the host of hostport, so that calls have an address if the name server fails later.
func (c *Client) LookUp(ctx context.Context, hostport string) error {
	ctx, cancel := context.WithTimeout(ctx, c.options.Timeout)
	defer cancel()
	_, err := c.dialer.prepare(ctx, hostport)
	return err
}

// prepare returns a Dial for a host that needs no name server, because a slow one says nothing about the host. The
// lookup may take half of the time that is left.
func (d dialer) prepare(ctx context.Context, hostport string) (Dial, error) {
	host, port, err := net.SplitHostPort(hostport)
	if err != nil || d.options.Dial != nil {
		return d.options.Dial, err
	}
	end, _ := ctx.Deadline()
	ctx, cancel := context.WithTimeout(ctx, time.Until(end)/2)
	defer cancel()
	addrs, err := d.names.Find(ctx, host)
	return func(ctx context.Context, network, _ string) (net.Conn, error) {
		return d.connect(ctx, network, addrs, port)
	}, err
}

// IsRefusal reports whether err says that the other machine has refused a connection. A [Dial] through a proxy or
// in memory has no error number, so its text counts too. A refusal by the name server does not count.
func IsRefusal(err error) bool {
	const windows = syscall.Errno(10061) // WSAECONNREFUSED
	if err == nil || errors.As(err, new(*net.DNSError)) || errors.As(err, new(*Fault)) {
		return false
	}
	return errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, windows) ||
		strings.Contains(err.Error(), "connection refused")
}
