package member_test

import (
	"context"
	"fmt"
	"log/slog"
	"net"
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

// darkSeeds returns the names of seeds whose machines are off, except for the one at position on.
func darkSeeds(n *membertest.Network, count, on int) (seeds []string) {
	for i := range count {
		if seeds = append(seeds, numbered(i)); i != on {
			n.Cut(numbered(i))
		}
	}
	return seeds
}

func alive(c *member.Cluster) (count int) {
	for _, m := range c.Members() {
		if m.Alive() {
			count++
		}
	}
	return count
}

// warningsOf makes a member log its warnings, and returns a function that reads them.
func warningsOf(c *member.Config) func() string {
	var log needs.Buffer
	c.Logger = slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	return log.String
}

// The only running seed is found before a member with MayBeginAlone would give up.
func TestJoinFindsTheSeedAtAnyPosition(t *testing.T) {
	for _, count := range []int{6, 12, 64} {
		for on := range count {
			synctest.Test(t, func(t *testing.T) {
				n := membertest.NewNetwork()
				c := n.Config("new:5000", darkSeeds(n, count, on)...)
				c.MayBeginAlone, c.Logger = true, slog.New(logs)
				join(t, n.Config(numbered(on)))
				join(t, n.Config("other:5000", numbered(on)))
				if got := alive(join(t, c)); got != 3 {
					t.Errorf("through seed %d of %d, Join finds %d members, want 3", on+1, count, got)
				}
			})
		}
	}
}

// A lone member keeps calling all its seeds, and stays within its limit of calls even if they take long to time out.
func TestSeedThatStartsLateIsFound(t *testing.T) {
	for _, stall := range []time.Duration{3 * fail, 15 * fail} {
		synctest.Test(t, func(t *testing.T) {
			n := membertest.NewNetwork()
			c := n.Config("new:5000", darkSeeds(n, 64, -1)...)
			c.MayBeginAlone, c.Stall = true, stall
			warnings := warningsOf(&c)
			lone := join(t, c)
			pass(20 * fail)
			n.Cut("new:5000", numbered(41))
			join(t, n.Config(numbered(41)))
			pass(stall + 2*fail)
			if alive(lone) != 2 || strings.Contains(warnings(), "too many calls") {
				t.Errorf("Stall %v: the member lists %v, and logs:\n%s", stall, lone.Members(), warnings())
			}
		})
	}
}

// Two new members are each other's seeds. Having met, they must still try the other seeds.
func TestNewMembersDoNotSettleForEachOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		seeds := append([]string{"a:5000", "b:5000"}, darkSeeds(n, 62, 57)...)
		old := join(t, n.Config(numbered(57)))
		var joining sync.WaitGroup
		for _, c := range []member.Config{n.Config("a:5000", seeds...), n.Config("b:5000", seeds...)} {
			c.Logger = slog.New(logs)
			joining.Go(func() { join(t, c) })
		}
		joining.Wait()
		pass(fail)
		expect(t, old, "a:5000 joined", "b:5000 joined")
	})
}

// joinLists checks that a member lists all running members as soon as Join has returned.
func (w *world) joinLists(within time.Duration, start func() int) {
	began := time.Now()
	i := start()
	if got, took := alive(w.slots[i].cluster), time.Since(began); got < len(w.running()) || took > within {
		w.errorf("after %v, Join lists %d running members, want %d within %v", took, got, len(w.running()), within)
	}
}

func TestJoinListsAllMembers(t *testing.T) {
	check(t, 1, near, func(w *world) {
		for i := range needs.BySize(15, 63) { // the seed has only just met the previous member
			within := fail / 10
			if i >= 15 {
				within += time.Second // so many new members wait until their metadata can spread
			}
			w.joinLists(within, w.add)
		}
		pass(10 * fail)
		w.joinLists(fail/10, w.add)
		w.crash(5)
		w.joinLists(fail/10, func() int { w.start(5); return 5 })
	})
	check(t, 8, farFrom(200*time.Millisecond, 3, 6), func(w *world) { w.joinLists(fail, w.add) })
	check(t, 2, farFrom(400*time.Millisecond, 2), func(w *world) { w.joinLists(2*fail, w.add) })
}

// A restarted member hears of its peers a few at a time. That must not look like a start of all members at once.
func TestRejoiningALargeClusterIsQuick(t *testing.T) {
	needs.Seconds(t)
	check(t, 64, near, func(w *world) {
		for i := 5; i < 25; i++ {
			pass(5 * fail)
			w.joinLists(fail/10, w.add)
			w.crash(i)
			w.joinLists(fail/10, func() int { w.start(i); return i })
		}
	})
}

// Join waits for no member that has crashed or is known to have failed. It waits Fail for one that is just silent.
func TestJoinBesideDeadMembers(t *testing.T) {
	check(t, 8, near, func(w *world) {
		w.crash(1)
		w.joinLists(fail/10, w.add)
		w.Cut(numbered(2))
		w.crash(2)
		w.found(2)
		w.joinLists(fail/10, w.add)
		pass(10 * fail)
		w.Cut(numbered(3))
		w.crash(3)
		w.joinLists(fail+fail/10, w.add)
	})
}

// A member that has met another one has joined, also if its context ends before the list is complete.
func TestJoinWithAShortTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		joinAll(t, n, 3)
		pass(3 * fail) // a recent heartbeat of c would count as its sign of life
		n.Cut("c:5000")
		ctx, cancel := context.WithTimeout(t.Context(), fail/4)
		defer cancel()
		d, err := member.Join(ctx, n.Config("d:5000", "a:5000"))
		if err != nil {
			t.Fatal(err)
		}
		defer crash(t, d)
		if ctx.Err() == nil || alive(d) != 3 {
			t.Errorf("Join has returned with %v, want that it waits for c", d.Members())
		}
	})
}

// viaService makes the seed service:5000 lead to each of the members in turn.
func viaService(c *member.Config, members ...string) {
	var turn atomic.Int32
	dial := c.Dial
	c.Seeds, c.Dial = []string{"service:5000"}, func(ctx context.Context, network, to string) (net.Conn, error) {
		if to == "service:5000" {
			to = members[int(turn.Add(1))%len(members)]
		}
		return dial(ctx, network, to)
	}
}

// A member that begins alone although a seed runs is not ready, and says why once.
func TestLoneMemberThatIsLockedOut(t *testing.T) {
	const noCallBack = "answered, but did not call back"
	for name, c := range map[string]struct {
		mistake func(*membertest.Network, *member.Config)
		want    string
	}{
		"blocked ingress": {func(n *membertest.Network, c *member.Config) { n.CutOneWay("a:5000", c.Name) }, noCallBack},
		"wrong name":      {func(_ *membertest.Network, c *member.Config) { c.Name = "typo:5000" }, noCallBack},
		"other cluster":   {func(_ *membertest.Network, c *member.Config) { c.Access.Cluster = "other" }, noCallBack},
		"other key": {
			func(_ *membertest.Network, c *member.Config) { c.Access.Secret = member.NewSecret() }, "it has no key",
		},
		"behind a service": {func(n *membertest.Network, c *member.Config) {
			n.CutOneWay("a:5000", c.Name)
			viaService(c, c.Name, "a:5000")
		}, noCallBack},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := membertest.NewNetwork()
				seed, config := n.Config("a:5000"), n.Config("b:5000", "a:5000")
				seed.Logger, config.MayBeginAlone = slog.New(logs), true
				join(t, seed)
				c.mistake(n, &config)
				warnings := warningsOf(&config)
				b := join(t, config)
				for range 60 {
					if h := b.Health(); h.Ready {
						t.Fatalf("%+v, want that the member is not ready", h)
					}
					pass(fail)
				}
				said := fmt.Sprintf(`msg="alone and not ready" member=%s why=`, b.Name())
				if _, why, _ := strings.Cut(warnings(), said); !strings.Contains(why, c.want) || strings.Contains(why, said) {
					t.Errorf("want one warning with %q, got:\n%s", c.want, warnings())
				}
			})
		})
	}
}

// The newcomer counts a member by a recent heartbeat, but nobody can tell it that member's metadata any more.
func TestAMemberThatDiedBeforeItsMetadataCameIsNeverAlive(t *testing.T) {
	for _, powerLoss := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			n := membertest.NewNetwork()
			start := func(name string) *member.Cluster {
				c := n.Config(name, "a:5000")
				c.Meta = name
				return join(t, c)
			}
			var last *member.Cluster
			for _, name := range []string{"a:5000", "b:5000", "c:5000", "d:5000", "e:5000"} {
				last = start(name)
			}
			pass(fail / 4)
			if powerLoss {
				n.Cut(last.Name())
			}
			crash(t, last)
			newcomer := start("f:5000")
			for range 40 {
				for _, m := range newcomer.Members() {
					if m.Alive() && m.Meta != m.Name {
						t.Fatalf("power loss %t: the newcomer lists %+v", powerLoss, m)
					}
				}
				pass(fail / 4)
			}
			if h := newcomer.Health(); !h.Ready || alive(newcomer) != 5 {
				t.Errorf("power loss %t: the newcomer has %+v, and lists %v", powerLoss, h, newcomer.Members())
			}
		})
	}
}
