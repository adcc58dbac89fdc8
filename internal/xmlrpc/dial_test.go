package xmlrpc

import (
	"context"
	"errors"
	"net"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// outcomes lists how a connection attempt can end, and what that says about the host. With two addresses, the outcome
// that is listed first decides.
var outcomes = []struct {
	name, ip string
	err      error
	means    string
}{
	{"accepts", "192.0.2.1", nil, "runs"},
	{"refuses", "192.0.2.1", syscall.ECONNREFUSED, "refused"},
	{"no free port", "192.0.2.1", syscall.EADDRNOTAVAIL, "unknown"},
	{"silent", "192.0.2.1", os.ErrDeadlineExceeded, "unreachable"},
	{"no route", "2001:db8::1", syscall.ENETUNREACH, "unknown"},
	{"no route to host", "192.0.2.1", syscall.EHOSTUNREACH, "unknown"},
	{"IPv6 is off", "2001:db8::1", syscall.EADDRNOTAVAIL, "unknown"},
}

// clientOfOutcomes returns a client to which each host has addresses with these outcomes. It opens no socket.
func clientOfOutcomes(t *testing.T, names ...string) *Client {
	t.Helper()
	options := DefaultClientOptions()
	options.Dial = func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(multiAddressDialer).race(ctx, names, 0, func(ctx context.Context, name string) (net.Conn, error) {
			if name == "silent" {
				<-ctx.Done()
			}
			for _, o := range outcomes {
				if o.name == name && o.err != nil {
					return nil, &net.OpError{Op: "dial", Addr: &net.TCPAddr{IP: net.ParseIP(o.ip)}, Err: o.err}
				}
			}
			conn, _ := net.Pipe()
			return conn, nil
		})
	}
	c, err := NewClient(options)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestKnockAtTwoAddresses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for i, first := range outcomes {
			for k, second := range outcomes {
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				err, got := clientOfOutcomes(t, first.name, second.name).Knock(ctx, "peer:1"), "unknown"
				cancel()
				switch {
				case err == nil:
					got = "runs"
				case IsRefusal(err):
					got = "refused"
				case errors.Is(err, ErrUnreachable):
					got = "unreachable"
				}
				if want := outcomes[min(i, k)].means; got != want {
					t.Errorf("%s, %s: %s, want %s", first.name, second.name, got, want)
				}
			}
		}
	})
}

func TestRefusalComesAtOnceIfIPv6IsOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		_, err := clientOfOutcomes(t, "IPv6 is off", "refuses").Call(t.Context(), "peer:1", "m")
		if !IsRefusal(err) || time.Since(began) > 0 {
			t.Errorf("%v after %v", err, time.Since(began))
		}
	})
}
