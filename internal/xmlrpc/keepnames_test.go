package xmlrpc_test

import (
	"context"
	"net"
	"net/netip"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/internal/xmlrpc"
)

// TestKeepNames checks that a host that was looked up long ago is reached while the name server fails.
func TestKeepNames(t *testing.T) {
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	at := netip.MustParseAddrPort(l.Addr().String())
	_, port, _ := net.SplitHostPort(at.String())
	for keep, reached := range map[time.Duration]bool{0: false, 2 * time.Hour: true} {
		synctest.Test(t, func(t *testing.T) {
			var away atomic.Bool
			c := client(t, func(o *xmlrpc.ClientOptions) {
				o.KeepNames = keep
				o.Lookup = func(context.Context, string) ([]netip.Addr, error) {
					if away.Load() {
						return nil, &net.DNSError{Err: "server misbehaving", IsTemporary: true}
					}
					return []netip.Addr{at.Addr()}, nil
				}
			})
			if err := c.LookUp(t.Context(), "peer:"+port); err != nil {
				t.Fatal(err)
			}
			away.Store(true)
			<-time.After(time.Hour)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			if err := c.Knock(ctx, "peer:"+port); (err == nil) != reached {
				t.Errorf("KeepNames %v: error %v, want reached: %v", keep, err, reached)
			}
		})
	}
}
