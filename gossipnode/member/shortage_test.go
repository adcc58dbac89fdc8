package member_test

import (
	"context"
	"log/slog"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
)

// After a crash the members call peers to which they have no connection yet. None of them can open one.
func TestALackOfDescriptorsIsNoEvidenceAgainstAPeer(t *testing.T) {
	for _, lack := range []error{syscall.EMFILE, syscall.EADDRNOTAVAIL} {
		synctest.Test(t, func(t *testing.T) {
			n := membertest.NewNetwork()
			var short atomic.Bool
			var readers sync.WaitGroup
			t.Cleanup(readers.Wait)
			var all []*member.Cluster
			for i := range 5 {
				c := n.Config(numbered(i), numbered(0))
				c.Logger, c.Dial = slog.New(logs), failingWhile(&short, lack, c.Dial)
				all = append(all, join(t, c))
			}
			pass(40 * fail)
			for _, c := range all[1:] {
				readers.Go(func() {
					for e := range c.Events() {
						if !e.Alive() && e.Name != numbered(0) {
							t.Errorf("%v: %s is told that %s is %v", lack, c.Name(), e.Name, e.State)
						}
					}
				})
			}
			short.Store(true)
			crash(t, all[0])
			pass(15 * fail)
			short.Store(false)
			pass(bound(len(all)))
			for _, c := range all[1:] {
				if !slices.ContainsFunc(c.Members(), func(m member.Member) bool { return m.State == member.Failed }) {
					t.Errorf("%v: %s has not found the crash: %v", lack, c.Name(), c.Members())
				}
			}
		})
	}
}

// A member that cannot call its peers does not know whether it is in a partition, so it must not act.
func TestALackOfDescriptorsHidesNoPartition(t *testing.T) {
	for _, small := range []int{1, 2} {
		synctest.Test(t, func(t *testing.T) {
			n := membertest.NewNetwork()
			var short atomic.Bool
			var all []*member.Cluster
			var side []string
			for i := range 5 {
				c := n.Config(numbered(i), numbered(0))
				if c.Quorum, c.Logger = 3, slog.New(logs); i < small {
					c.Dial, side = failingWhile(&short, syscall.EMFILE, c.Dial), append(side, c.Name)
				}
				all = append(all, join(t, c))
			}
			pass(10 * fail)
			short.Store(true)
			n.Cut(side...)
			for _, wait := range []time.Duration{3 * fail, 50 * fail} {
				pass(wait)
				for _, c := range all[:small] {
					if h := c.Health(); h.Ready || !h.CutOff {
						t.Errorf("%s, one of %d on the small side, has %+v", c.Name(), small, h)
					}
				}
			}
		})
	}
}

type dialFunc = func(ctx context.Context, network, to string) (net.Conn, error)

// failingWhile returns a Dial that gives an error while short is set.
func failingWhile(short *atomic.Bool, lack error, dial dialFunc) dialFunc {
	return func(ctx context.Context, network, to string) (net.Conn, error) {
		if short.Load() {
			return nil, lack
		}
		return dial(ctx, network, to)
	}
}

// pairWithShortage returns two members at rest. The first has no descriptors while short is set.
func pairWithShortage(t *testing.T, short *atomic.Bool) (n *membertest.Network, cluster, peer *member.Cluster) {
	t.Helper()
	n = membertest.NewNetwork()
	first := n.Config(numbered(0))
	first.Logger = slog.New(logs)
	peer = join(t, first)
	c := n.Config(numbered(1), peer.Name())
	c.Logger, c.Dial = slog.New(logs), failingWhile(short, syscall.EMFILE, c.Dial)
	cluster = join(t, c)
	pass(5 * fail)
	return n, cluster, peer
}

// The time without descriptors is no part of the wait, which would otherwise be over at the first real call.
func TestTheWaitBeginsAfterALackOfDescriptors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var short atomic.Bool
		n, cluster, peer := pairWithShortage(t, &short)
		short.Store(true)
		n.CutOneWay(cluster.Name(), peer.Name()) // ends the open connection
		pass(10 * fail)
		short.Store(false)
		if pass(fail); len(cluster.Current()) != 2 {
			t.Errorf("%v after the lack of descriptors: %v", fail, cluster.Members())
		}
		if pass(bound(2)); len(cluster.Current()) != 1 {
			t.Errorf("no verdict about a peer that cannot be called: %v", cluster.Members())
		}
	})
}

// A call can wait for a descriptor without failing, as in a name lookup. That time is no part of the wait either.
func TestAShortPauseAfterALackOfDescriptorsGivesNoVerdict(t *testing.T) {
	for lack := 3 * fail; lack < 6*fail; lack += fail / 4 {
		synctest.Test(t, func(t *testing.T) {
			var short atomic.Bool
			n, cluster, peer := pairWithShortage(t, &short)
			short.Store(true)
			n.Pause(peer.Name()) // the call on the open connection waits, and the TCP probes fail
			pass(lack)
			short.Store(false)
			if pass(fail); len(cluster.Current()) != 2 {
				t.Errorf("%v after a lack of descriptors of %v: %v", fail, lack, cluster.Members())
			}
			if pass(bound(2)); len(cluster.Current()) != 1 {
				t.Errorf("no verdict about a peer that hangs: %v", cluster.Members())
			}
			n.Resume(peer.Name())
		})
	}
}
