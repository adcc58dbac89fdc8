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
				dial := c.Dial
				c.Logger, c.Dial = slog.New(logs), func(ctx context.Context, network, to string) (net.Conn, error) {
					if short.Load() {
						return nil, lack
					}
					return dial(ctx, network, to)
				}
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
