package xmlrpc_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
	"gossiprpc/internal/xmlrpc"
)

// TestDialsEndWithTheirCalls checks that calls to an unresponsive host free its connections when
// they time out.
func TestDialsEndWithTheirCalls(t *testing.T) {
	// A listener with a full backlog drops SYNs, so dials hang.
	hostport, open := hangingListener(t, netip.MustParseAddrPort("127.0.0.1:0"))
	c := client(t, nil)
	var calls sync.WaitGroup
	for range 4 {
		calls.Go(func() {
			ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
			defer cancel()
			if _, err := c.Call(ctx, hostport, "m"); !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("%v, want the deadline", err)
			}
		})
	}
	calls.Wait()
	for deadline := time.Now().Add(10 * time.Second); dialing(t, hostport); runtime.Gosched() {
		if time.Now().After(deadline) {
			t.Fatal("still dialing after the calls have ended")
		}
	}
	open()
	if _, err := c.Call(t.Context(), hostport, "m"); err != nil {
		t.Errorf("after the host is back: %v", err)
	}
}

// TestSilentFirstAddress calls a host whose first address drops SYNs. With an equal share of the timeout for each
// address, the call would take an hour.
func TestSilentFirstAddress(t *testing.T) {
	needs.Loopbacks(t)
	hostport, open := hangingListener(t, netip.MustParseAddrPort("127.0.0.1:0"))
	open()
	good := netip.MustParseAddrPort(hostport)
	silent := netip.AddrPortFrom(netip.MustParseAddr("127.0.0.2"), good.Port())
	hangingListener(t, silent)
	c := client(t, func(o *xmlrpc.ClientOptions) {
		o.Timeout = 2 * time.Hour
		o.Lookup = func(context.Context, string) ([]netip.Addr, error) {
			return []netip.Addr{silent.Addr(), good.Addr()}, nil
		}
	})
	ctx, cancel := context.WithCancel(t.Context())
	defer time.AfterFunc(10*time.Second, cancel).Stop()
	if _, err := c.Call(ctx, fmt.Sprint("peer:", good.Port()), "m"); err != nil {
		t.Error(err)
	}
	if dialing(t, hostport) {
		t.Error("still dialing the silent address after the call has ended")
	}
}

// dialing reports whether the kernel is still trying to connect to hostport.
func dialing(t *testing.T, hostport string) bool {
	t.Helper()
	table := testfile.Text(t, "/proc/net/tcp")
	_, text, _ := net.SplitHostPort(hostport)
	port, err := strconv.Atoi(text)
	if err != nil {
		t.Fatal(err)
	}
	const synSent = "02"
	for line := range strings.Lines(table) {
		fields := strings.Fields(line)
		if len(fields) > 3 && strings.HasSuffix(fields[2], fmt.Sprintf(":%04X", port)) && fields[3] == synSent {
			return true
		}
	}
	return false
}
