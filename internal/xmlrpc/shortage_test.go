package xmlrpc_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
)

// TestDialWaitsForADescriptor checks calls while no file descriptor is free. A call succeeds when
// one becomes free. Otherwise it fails only near its timeout, names the missing resource, and
// retries at intervals.
func TestDialWaitsForADescriptor(t *testing.T) {
	hostport := xmlrpctest.Serve(t, xmlrpc.Methods{
		"m": xmlrpc.Func(func(context.Context, []xmlrpc.Value) (xmlrpc.Value, error) { return xmlrpc.NilValue(), nil }),
	}, xmlrpc.DefaultServerOptions())
	for _, lack := range []error{syscall.EMFILE, syscall.ENFILE, syscall.ENOBUFS, syscall.EADDRNOTAVAIL} {
		var dials, lacking atomic.Int64
		short := func(o *xmlrpc.ClientOptions) {
			o.Dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
				if dials.Add(1); lacking.Add(-1) >= 0 {
					return nil, fmt.Errorf("dial: %w", os.NewSyscallError("socket", lack))
				}
				return new(net.Dialer).DialContext(ctx, network, addr)
			}
		}
		c := client(t, short)
		lacking.Store(2)
		if _, err := c.Call(t.Context(), hostport, "m"); err != nil || dials.Load() != 3 {
			t.Errorf("%v twice: %d dials, %v", lack, dials.Load(), err)
		}
		c.Close()

		synctest.Test(t, func(t *testing.T) {
			dials.Store(0)
			lacking.Store(1 << 40)
			const timeout = time.Second
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			defer cancel()
			began := time.Now()
			_, err := client(t, short).Call(ctx, hostport, "m")
			if took := time.Since(began); !errors.Is(err, lack) || took < timeout/2 || dials.Load() > 30 {
				t.Errorf("%v for ever: %d dials in %v, %v", lack, dials.Load(), took, err)
			}
		})
	}

	refused := client(t, func(o *xmlrpc.ClientOptions) {
		o.Dial = func(context.Context, string, string) (net.Conn, error) { return nil, syscall.ECONNREFUSED }
	})
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if _, err := refused.Call(ctx, hostport, "m"); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("a refusal: %v", err)
	}
}
