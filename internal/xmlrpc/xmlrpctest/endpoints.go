package xmlrpctest

import (
	"context"
	"net"
	"testing"
	"time"

	"gossiprpc/internal/xmlrpc"
)

// NewClient returns a client that is closed when the test ends.
func NewClient(tb testing.TB, o xmlrpc.ClientOptions) *xmlrpc.Client {
	tb.Helper()
	c, err := xmlrpc.NewClient(o)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(c.Close)
	return c
}

// NewServer returns a server that does not listen yet. Invalid options end the test.
func NewServer(tb testing.TB, methods xmlrpc.Methods, o xmlrpc.ServerOptions) *xmlrpc.Server {
	tb.Helper()
	s, err := xmlrpc.NewServer(methods, o)
	if err != nil {
		tb.Fatal(err)
	}
	return s
}

// Listen returns a listener on a free port of the loopback address. It is closed when the test ends.
func Listen(tb testing.TB) net.Listener {
	tb.Helper()
	l, err := new(net.ListenConfig).Listen(context.Background(), "tcp", "127.0.0.1:0")
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = l.Close() }) // a server may have closed it
	return l
}

// Serve runs a server on loopback until the test ends, and returns its host:port. It fails the test
// if the server returns an error.
func Serve(tb testing.TB, m xmlrpc.Methods, o xmlrpc.ServerOptions) string {
	tb.Helper()
	s := NewServer(tb, m, o)
	l := Listen(tb)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- s.Serve(ctx, l) }()
	tb.Cleanup(func() {
		cancel()
		select {
		case err := <-ended:
			if err != nil {
				tb.Errorf("Serve: %v", err)
			}
		case <-time.After(20 * time.Second):
			tb.Error("Serve did not end")
		}
	})
	return l.Addr().String()
}
