package member_test

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
	"gossiprpc/internal/needs"
)

// wires is a network that counts bytes, and can hold up the traffic of members.
type wires struct {
	*membertest.Network
	bytes atomic.Int64
	held  sync.Map // for a member's name, the time.Time until which it sends and gets nothing
}

type wire struct {
	net.Conn
	of   *wires
	ends [2]string
}

func (c wire) Write(b []byte) (int, error) {
	for _, name := range c.ends {
		if until, ok := c.of.held.Load(name); ok {
			pass(time.Until(until.(time.Time)))
		}
	}
	c.of.bytes.Add(int64(len(b)))
	return c.Conn.Write(b)
}

func (c wire) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.of.bytes.Add(int64(n))
	return n, err
}

func numbered(i int) string { return fmt.Sprintf("m%02d:5000", i) }

func (w *wires) join(t *testing.T, i int, seeds ...string) *member.Cluster {
	t.Helper()
	c := w.Config(numbered(i), seeds...)
	dial := c.Dial
	c.Meta, c.Logger = "meta of "+c.Name, slog.New(slog.DiscardHandler)
	c.Dial = func(ctx context.Context, network, to string) (net.Conn, error) {
		conn, err := dial(ctx, network, to)
		if err != nil {
			return nil, err
		}
		return wire{conn, w, [2]string{c.Name, to}}, nil
	}
	return join(t, c)
}

// calmCluster returns members that have stopped their rounds. Their events have been read.
func calmCluster(t *testing.T, count int) (*wires, []*member.Cluster) {
	t.Helper()
	w := &wires{Network: membertest.NewNetwork()}
	var all []*member.Cluster
	for i := range count {
		all = append(all, w.join(t, i, numbered(0)))
	}
	pass(5 * fail)
	for _, c := range all {
		if got := told(c); len(got) != count-1 {
			t.Fatalf("%s is told %q", c.Name(), got)
		}
	}
	return w, all
}

// calmRate is the most bytes a second that a calm member causes, without the headers of TCP.
const calmRate = 150

// rate returns the bytes for each second and member.
func (w *wires) rate(members int) int {
	before := w.bytes.Load()
	pass(8 * time.Second)
	return int(w.bytes.Load()-before) / 8 / members
}

func TestCalmBeforeAndAfterADeath(t *testing.T) {
	needs.Seconds(t)
	for _, count := range []int{2, 8, 32} {
		synctest.Test(t, func(t *testing.T) {
			w, all := calmCluster(t, count)
			before := w.rate(count)
			crash(t, all[0])
			pass(5 * fail / 2)
			for _, c := range all[1:] {
				expect(t, c, "m00:5000 failed")
			}
			pass(3 * fail)
			if after := w.rate(count - 1); before == 0 || max(before, after) > calmRate {
				t.Errorf("%d members send %d and then %d bytes a second, want at most %d", count, before, after, calmRate)
			}
		})
	}
}

// After any faults all members come to the truth, and the cluster becomes calm again.
func TestCalmAfterRandomFaults(t *testing.T) {
	needs.Seconds(t)
	const count = 9
	for seed := range needs.BySize[uint64](4, 12) {
		synctest.Test(t, func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 0))
			w, all := calmCluster(t, count)
			dead := map[string]bool{}
			for range 6 {
				switch i := r.IntN(count); r.IntN(4) {
				case 0:
					w.Cut(numbered(i), numbered(r.IntN(count)))
				case 1:
					w.Heal()
				case 2: // a restart without seeds: the others must find the member
					crash(t, all[i])
					all[i] = w.join(t, i)
					delete(dead, numbered(i))
				case 3:
					if len(dead) < 3 {
						crash(t, all[i])
						dead[numbered(i)] = true
					}
				}
				pass(r.N(8 * fail))
			}
			w.Heal()
			pass(15 * fail)
			for _, c := range all {
				if !dead[c.Name()] {
					expectTruth(t, c, dead, count)
				}
			}
			if rate := w.rate(count - len(dead)); rate > calmRate || t.Failed() {
				t.Fatalf("seed %d: %d bytes a second, dead: %v", seed, rate, dead)
			}
		})
	}
}

func expectTruth(t *testing.T, c *member.Cluster, dead map[string]bool, count int) {
	t.Helper()
	alive := 0
	for _, m := range c.Members() {
		if m.Alive() && m.Meta == "meta of "+m.Name {
			alive++
		}
		if dead[m.Name] != (m.State == member.Failed) {
			t.Errorf("%s has %+v", c.Name(), m)
		}
	}
	if alive != count-len(dead) {
		t.Errorf("%s has %v", c.Name(), c.Members())
	}
}
