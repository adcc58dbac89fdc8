package needs

import (
	"io"
	"net"
	"strconv"
	"testing"
)

// Port returns a port of 127.0.0.1 at which nothing listens, for a program that the test starts.
//
// A port that is merely closed again can go to the next process that asks the system for any port. So a connection to
// this one stays open until the test ends: the system then passes it over, and a program can still listen at it.
func Port(tb testing.TB) int {
	tb.Helper()
	keep := func(c io.Closer, err error) {
		tb.Helper()
		if err != nil {
			tb.Fatalf("reserve a port: %v", err)
		}
		tb.Cleanup(func() { _ = c.Close() })
	}
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	keep(l, err)
	keep(new(net.Dialer).DialContext(tb.Context(), "tcp", l.Addr().String()))
	keep(l.Accept())
	if err := l.Close(); err != nil {
		tb.Fatalf("reserve a port: %v", err)
	}
	// If another goroutine is starting a program, the child has a copy of the listener until its exec.
	if c, err := new(net.Dialer).DialContext(tb.Context(), "tcp", l.Addr().String()); err == nil {
		_ = c.Close()
		return Port(tb)
	}
	return l.Addr().(*net.TCPAddr).Port
}

// Address returns 127.0.0.1 with a [Port].
func Address(tb testing.TB) string {
	tb.Helper()
	return "127.0.0.1:" + strconv.Itoa(Port(tb))
}

// Loopbacks skips the test if 127.0.0.1 is the only loopback address, as on macOS.
func Loopbacks(tb testing.TB) {
	tb.Helper()
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2)})
	Present(tb, "more than one loopback address", err)
	_ = l.Close()
}
