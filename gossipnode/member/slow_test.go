package member_test

import (
	"context"
	"log/slog"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
	"gossiprpc/internal/needs"
)

// slow delays everything that it sends.
type slow struct {
	net.Conn
	by time.Duration
}

func (c slow) Write(b []byte) (int, error) {
	pass(c.by)
	return c.Conn.Write(b)
}

// TestOverload checks that members that answer late, because their machines are busy, get to know each
// other and are not taken for failed ones. Death is still found.
func TestOverload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		var all []*member.Cluster
		for _, name := range []string{"a:5000", "b:5000", "c:5000", "d:5000", "e:5000"} {
			c := n.Config(name, "a:5000")
			dial := c.Dial
			c.Dial = func(ctx context.Context, network, to string) (net.Conn, error) {
				conn, err := dial(ctx, network, to)
				if err != nil {
					return nil, err
				}
				return slow{conn, 300 * time.Millisecond}, nil
			}
			all = append(all, join(t, c))
		}
		pass(2 * fail)
		expect(t, all[0], "b:5000 joined", "c:5000 joined", "d:5000 joined", "e:5000 joined")
		pass(30 * fail)
		expect(t, all[0])
		expect(t, all[4], "a:5000 joined", "b:5000 joined", "c:5000 joined", "d:5000 joined")
		if err := all[1].Close(); err != nil {
			t.Error(err)
		}
		pass(5 * fail)
		expect(t, all[0], "b:5000 failed")
	})
}

// With a key, a call on a new connection takes three round trips. It must not lead to further such calls.
func TestDistantMembersWithAKeyFallQuiet(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	synctest.Test(t, func(t *testing.T) {
		const size = 16
		n, key := membertest.NewNetwork(), member.NewSecret()
		setRoundTrip := func(d time.Duration) {
			for i := range size {
				for k := range i {
					n.Delay(numbered(i), numbered(k), d)
				}
			}
		}
		var dials atomic.Int64
		for i := range size {
			c := n.Config(numbered(i), numbered(0))
			dial := c.Dial
			c.Logger, c.Access.Secret = slog.New(logs), key
			c.Dial = func(ctx context.Context, network, to string) (net.Conn, error) {
				dials.Add(1)
				return dial(ctx, network, to)
			}
			join(t, c)
			pass(130 * time.Millisecond)
		}
		pass(10 * fail)
		setRoundTrip(fail / 5)
		pass(15 * fail)
		dials.Store(0)
		if pass(30 * fail); dials.Load() > size {
			t.Errorf("%d new connections in a minute without a fault, want at most %d", dials.Load(), size)
		}
		setRoundTrip(0) // see Network.Delay: closing TLS over a delayed link can stop virtual time
		pass(2 * fail)
	})
}
