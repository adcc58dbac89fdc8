package main

import (
	"context"
	"net"
	"sync/atomic"
)

// traffic counts the bytes that all members send.
type traffic struct{ atomic.Int64 }

func (t *traffic) listen(ctx context.Context) (net.Listener, error) {
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	return listener{l, t}, err
}

func (t *traffic) dial(ctx context.Context, network, address string) (net.Conn, error) {
	c, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return &conn{c, t}, nil
}

type listener struct {
	net.Listener
	sent *traffic
}

func (l listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &conn{c, l.sent}, nil
}

type conn struct {
	net.Conn
	sent *traffic
}

func (c *conn) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	c.sent.Add(int64(n))
	return n, err
}
