package member_test

import (
	"context"
	"flag"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
	"gossiprpc/internal/needs"
)

// TestCostOfChanges logs the figures of docs/LIBRARY.md.
func TestCostOfChanges(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for _, count := range needs.BySize([]int{64}, []int{8, 64, 256}) {
		check(t, count-1, near, func(w *world) {
			pass(10 * fail)
			join, death := w.joinCost(), w.cost(func() { w.crash(3) })
			t.Logf("%d members: a join costs each %d bytes, and a death %d", count, join, death)
			if count <= 64 && join > 9_000 {
				w.errorf("a join among %d costs each member %d bytes, want at most 9,000", count, join)
			}
		})
	}
}

// TestCostOfAKey logs figures of docs/LIBRARY.md. Each new connection begins with a TLS handshake.
func TestCostOfAKey(t *testing.T) {
	w := &world{seeds: []int{0}, roundTrip: near, secret: member.NewSecret()}
	for _, problem := range w.run(t, 7, func(w *world) {
		pass(10 * fail)
		join, death := w.joinCost(), w.cost(func() { w.crash(3) })
		t.Logf("8 members with a key: a join costs each %d bytes, and a death %d", join, death)
		if join > 70_000 {
			w.errorf("a join costs each member %d bytes, want at most 70,000", join)
		}
	}) {
		t.Error(problem)
	}
}

var rollout = flag.Int("rollout", 8, "number of members in TestCostOfARollout")

// TestCostOfARollout logs and limits the traffic of a rollout. Each second, a new member joins and an old one leaves.
func TestCostOfARollout(t *testing.T) {
	for _, problem := range inWorld(t, *rollout, []int{service}, near, func(w *world) {
		pass(10 * fail)
		before := w.bytes.Load()
		for _, old := range w.running() {
			w.add()
			pass(time.Second / 2)
			w.leave(old)
			pass(time.Second / 2)
		}
		w.agree()
		cost := int(w.bytes.Load()-before) / *rollout
		t.Logf("%d members: a rollout costs each %d bytes", *rollout, cost)
		if *rollout == 8 && cost > 250_000 {
			w.errorf("a rollout costs each member %d bytes, want at most 250,000", cost)
		}
	}) {
		t.Error(problem)
	}
}

func TestGossipEndsSoonAfterAVerdict(t *testing.T) {
	check(t, 8, near, func(w *world) {
		pass(5 * fail)
		w.crash(3)
		w.found(3)
		pass(fail / 2)
		if cost := w.cost(func() {}); cost > 15*calmRate {
			w.errorf("a second after the verdict, each member still has %d bytes to send, want at most %d", cost, 15*calmRate)
		}
	})
}

// Long names make the gossip of a small cluster large.
func TestLargeGossipIsCompressed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		name := func(i int) string { return fmt.Sprintf("m%d%s:5000", i, strings.Repeat(".example", 28)) }
		var sent atomic.Int64
		var all []*member.Cluster
		for i := range 8 {
			c := n.Config(name(i), name(0))
			dial := c.Dial
			c.Dial = func(ctx context.Context, network, to string) (net.Conn, error) {
				conn, err := dial(ctx, network, to)
				return tallied{conn, &sent}, err
			}
			all = append(all, join(t, c))
		}
		pass(5 * fail)
		sent.Store(0)
		crash(t, all[3])
		pass(3 * fail)
		if state, cost := stateOf(all[0], name(3)), sent.Load()/7; state != member.Failed || cost > 25_000 {
			t.Errorf("the member is %v after %d bytes from each, want failed after at most 25,000", state, cost)
		}
	})
}

// Each SYN that a distant newcomer repeats before it has a peer begins another handshake.
func TestCostOfADistantJoin(t *testing.T) {
	const joins = 10
	total := 0
	for range joins {
		for _, problem := range inWorld(t, 1, []int{service}, farFrom(400*time.Millisecond, 1), func(w *world) {
			pass(10 * fail)
			total += w.joinCost()
		}) {
			t.Error(problem)
		}
	}
	if cost := total / joins; cost > 30_000 {
		t.Errorf("a join costs each member %d bytes on average, want at most 30,000", cost)
	}
}

// talliedBothWays counts the answers too.
type talliedBothWays struct{ tallied }

func (c talliedBothWays) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.bytes.Add(int64(n))
	return n, err
}

// TestCostOfAColdStart starts all members at once, and counts their connections and bytes in the first 15 s. These
// include the calls for metadata, which the simulator leaves out.
func TestCostOfAColdStart(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	const count = 128
	synctest.Test(t, func(t *testing.T) {
		n, began := membertest.NewNetwork(), time.Now()
		var sent, connections atomic.Int64
		var joining sync.WaitGroup
		all := make([]*member.Cluster, count)
		for i := range all {
			c := n.Config(fmt.Sprintf("m%d:5000", i), "m0:5000")
			dial := c.Dial
			c.Meta, c.Dial = c.Name, func(ctx context.Context, network, to string) (net.Conn, error) {
				connections.Add(1)
				conn, err := dial(ctx, network, to)
				return talliedBothWays{tallied{conn, &sent}}, err
			}
			joining.Go(func() { all[i] = join(t, c) })
		}
		joining.Wait()
		joined := time.Since(began)
		incomplete := func(c *member.Cluster) bool { return alive(c) < count || !c.Health().Ready }
		for slices.ContainsFunc(all, incomplete) && time.Since(began) < 15*time.Second {
			pass(fail / 20)
		}
		took := time.Since(began)
		pass(15*time.Second - took)
		each, kB := connections.Load()/count, sent.Load()/count/1000
		t.Logf("Join takes up to %v, and all are ready after %v. Each opens %d connections, and sends %d kB",
			joined, took, each, kB)
		// The order of goroutines gives 28 to 37 connections, and 35 to 50 kB. If each asks each other, both are over 150.
		if each > 60 || kB > 80 || took > 2*fail {
			t.Errorf("want at most 60 connections and 80 kB, and all ready within %v", 2*fail)
		}
		for _, c := range all {
			for _, m := range c.Members() {
				if m.Meta != m.Name {
					t.Fatalf("%s lists %+v, want its name as its metadata", c.Name(), m)
				}
			}
		}
	})
}
