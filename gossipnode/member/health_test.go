package member_test

import (
	"context"
	"log/slog"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
)

// TestWatchHealthKeepsUpWithHealth compares the two at short intervals, so a change that waits for a timer shows.
func TestWatchHealthKeepsUpWithHealth(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		start := func(name string) *member.Cluster {
			c := n.Config(name, "a:5000")
			c.Quorum, c.MayBeginAlone, c.Logger = 2, true, slog.New(logs)
			return join(t, c)
		}
		n.Delay("a:5000", "b:5000", 30*time.Millisecond) // metadata then arrives between the node's steps
		n.Delay("b:5000", "c:5000", 50*time.Millisecond)
		b := start("b:5000")
		changes := b.WatchHealth(t.Context())
		last := <-changes
		var ready []bool
		compare := func(d time.Duration) {
			for end := time.Now().Add(d); time.Now().Before(end); {
				synctest.Sleep(7 * time.Millisecond)
				select {
				case last = <-changes:
					ready = append(ready, last.Ready)
				default:
				}
				if h := b.Health(); h.Ready != last.Ready || h.CutOff != last.CutOff {
					t.Fatalf("Health returns %+v, but the watcher has %+v", h, last)
				}
			}
		}
		start("a:5000")
		compare(2 * fail)
		start("c:5000")
		compare(fail)
		n.Cut("b:5000")
		compare(7 * fail)
		n.Heal()
		compare(10 * fail)
		if got := slices.Compact(ready); !slices.Equal(got[max(len(got)-3, 0):], []bool{true, false, true}) {
			t.Errorf("Ready was %v, want it to end with true, false and true", got)
		}
	})
}

func TestWatchHealthSendsOnlyChangesAndKeepsTheLast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		all := joinAll(t, n, 4)
		slow, quick := all[0].WatchHealth(t.Context()), all[0].WatchHealth(t.Context())
		var count atomic.Int32
		go func() {
			for range quick {
				count.Add(1)
			}
		}()
		crash(t, all[3])
		synctest.Sleep(5 * fail)
		if got := count.Load(); got != 1 {
			t.Errorf("%d values after the crash of a peer, want only the first", got)
		}
		n.Cut("a:5000")
		synctest.Sleep(5 * fail)
		if h := <-slow; h.Ready || !h.CutOff || len(slow) > 0 || count.Load() < 2 {
			t.Errorf("the slow reader gets %+v and %d more, and the quick one %d values", h, len(slow), count.Load())
		}
	})
}

func TestWatchHealthEnds(t *testing.T) {
	for name, end := range map[string]func(*member.Cluster) error{
		"Close": (*member.Cluster).Close,
		"Leave": func(c *member.Cluster) error { return c.Leave(context.Background()) },
	} {
		synctest.Test(t, func(t *testing.T) {
			a := joinAll(t, membertest.NewNetwork(), 2)[0]
			ctx, cancel := context.WithCancel(t.Context())
			cancelled, before := a.WatchHealth(ctx), a.WatchHealth(context.Background())
			cancel()
			for h := range cancelled {
				if !h.Ready {
					t.Errorf("%s: a cancelled watcher gets %+v", name, h)
				}
			}
			if err := end(a); err != nil {
				t.Fatal(err)
			}
			for _, changes := range []<-chan member.Health{before, a.WatchHealth(context.Background())} {
				var got []member.Health
				for h := range changes {
					got = append(got, h)
				}
				if !slices.Equal(got, []member.Health{{CutOff: true}}) {
					t.Errorf("after %s a watcher gets %+v, want one value that is cut off", name, got)
				}
			}
		})
	}
}

func TestCurrentHasSuspectedMembersButNoneThatAreGone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		all := joinAll(t, n, 6)
		crash(t, all[1])
		if err := all[2].Leave(t.Context()); err != nil {
			t.Fatal(err)
		}
		pass(5 * fail)
		n.Pause("d:5000")
		defer n.Resume("d:5000")
		for next(t, all[0]).State != member.Suspected {
		}
		var got []string
		for _, m := range all[0].Current() {
			got = append(got, m.Name+" "+m.State.String())
		}
		want := []string{"a:5000 joined", "d:5000 suspected", "e:5000 joined", "f:5000 joined"}
		if !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}
