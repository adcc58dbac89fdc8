package member_test

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
	"gossiprpc/internal/needs"
)

// joinTogether starts members at the same moment. They may begin alone.
func joinTogether(t *testing.T, configs ...member.Config) []*member.Cluster {
	all := make([]*member.Cluster, len(configs))
	var joining sync.WaitGroup
	for i, c := range configs {
		c.MayBeginAlone, c.Logger = true, cmp.Or(c.Logger, slog.New(logs))
		joining.Go(func() { all[i] = join(t, c) })
	}
	joining.Wait()
	return all
}

// startBadSeed starts a member at the address seed:5000, whose own name does not work.
func startBadSeed(t *testing.T, n *membertest.Network) {
	c := n.Config("seed:5000")
	c.Name, c.Logger = badName, slog.New(logs)
	join(t, c)
	pass(fail)
}

func TestPodsMeetThroughASeedWhoseNameDoesNotWork(t *testing.T) {
	for _, batches := range [][]int{{2}, {3}, {8}, {1, 1, 1}, {2, 2}} {
		for _, dropped := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				n := membertest.NewNetwork()
				if startBadSeed(t, n); dropped {
					n.Cut(badName)
				}
				var pods []*member.Cluster
				for _, count := range batches {
					var configs []member.Config
					for i := range count {
						configs = append(configs, n.Config(numbered(len(pods)+i), "seed:5000"))
					}
					pods = append(pods, joinTogether(t, configs...)...)
					pass(5 * fail)
				}
				for _, pod := range pods {
					if alive(pod) != len(pods) || !pod.Health().Ready {
						t.Errorf("%v, dropped %v: %s has %+v", batches, dropped, pod.Name(), pod.Health())
					}
				}
			})
		}
	}
}

func TestJoinSaysThatTheNameOfTheSeedDoesNotWork(t *testing.T) {
	for _, dropped := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			n := membertest.NewNetwork()
			if startBadSeed(t, n); dropped {
				n.Cut(badName)
			}
			ctx, cancel := context.WithTimeout(t.Context(), 2*fail)
			defer cancel()
			c := n.Config("a:5000", "seed:5000")
			c.Logger = slog.New(logs)
			if _, err := member.Join(ctx, c); err == nil || !strings.Contains(err.Error(), badName+" has called") {
				t.Errorf("dropped %v: got %v, want the name that does not work", dropped, err)
			}
		})
	}
}

func TestPodsThatOnlyCallEachOtherAreNotReady(t *testing.T) {
	const a, p, q = "a:5000", "p:5000", "q:5000"
	for name, seeds := range map[string][2][]string{
		"the same seeds":   {{a, p, q}, {a, p, q}},
		"each other first": {{q, a}, {p, a}},
		"a service":        {},
	} {
		for _, count := range []int{3, 4} {
			t.Run(fmt.Sprintf("%s, %d members", name, count), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					n := membertest.NewNetwork()
					members := joinAll(t, n, count)
					var configs []member.Config
					var warnings []func() string
					for i, pod := range []string{p, q} {
						c := n.Config(pod, seeds[i]...)
						if seeds[i] == nil {
							viaService(&c, a, p, q)
						}
						warnings = append(warnings, warningsOf(&c))
						configs = append(configs, c)
						block(n, members, pod)
					}
					pods := joinTogether(t, configs...)
					pass(3 * fail)
					for range 40 {
						wantReady(t, false, pods...)
						wantReady(t, true, members...)
						pass(time.Second)
					}
					for _, log := range warnings {
						if strings.Count(log(), "alone and not ready") != 1 {
							t.Errorf("want one warning:\n%s", log())
						}
					}
					n.Heal()
					pass(8 * fail)
					if wantReady(t, true, pods...); alive(pods[0]) != count+2 {
						t.Errorf("after the repair, a pod lists %v", pods[0].Members())
					}
				})
			})
		}
	}
}

func wantReady(t *testing.T, want bool, all ...*member.Cluster) {
	t.Helper()
	for _, c := range all {
		if h := c.Health(); h.Ready != want {
			t.Fatalf("at %s, %s has %+v", time.Now().Format(time.TimeOnly), c.Name(), h)
		}
	}
}

// Pods that cannot call the members answer them without taking them in, just as a cluster treats bad pods. That must
// not cost the members their readiness, even while a rollout replaces them.
func TestPodsThatCannotCallOutLockNobodyOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		mute := func(name, peer string) member.Config {
			c := n.Config(name, peer)
			beforeDial(&c, func(_ context.Context, to string) error {
				if to != peer {
					return syscall.ENETUNREACH
				}
				return nil
			})
			return c
		}
		config := func(i int) member.Config {
			return n.Config(numbered(i), numbered(max(i-1, 0)), "first:5000", "p:5000", "q:5000")
		}
		joinTogether(t, mute("first:5000", "nobody:5000"))
		members := joinTogether(t, config(0), config(1))
		pass(fail)
		joinTogether(t, mute("p:5000", "q:5000"), mute("q:5000", "p:5000"))
		for i := 2; i < 5; i++ {
			members = append(members, joinTogether(t, config(i))...)
			pass(fail)
			if err := members[0].Leave(t.Context()); err != nil {
				t.Fatal(err)
			}
			members = members[1:]
			for range 30 {
				pass(time.Second)
				wantReady(t, true, members...)
			}
		}
	})
}

func TestLockoutEndsWithTheCluster(t *testing.T) {
	for _, unplugged := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			n := membertest.NewNetwork()
			members := joinAll(t, n, 3)
			block(n, members, "p:5000", "q:5000")
			pods := joinTogether(t, n.Config("p:5000", "a:5000", "q:5000"), n.Config("q:5000", "a:5000", "p:5000"))
			pass(2 * fail)
			wantReady(t, false, pods...)
			for _, m := range members {
				if crash(t, m); unplugged {
					n.Cut(m.Name())
				}
			}
			pass(15 * fail)
			wantReady(t, true, pods...)
		})
	}
}

// The members of a larger cluster come back after a partition, but cannot call out.
func TestAClusterThatServesIsNeverLockedOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		members := joinAll(t, n, 3)
		config := func(pod string) member.Config { return n.Config(pod, "a:5000", "p:5000") }
		n.CutOneWay("p:5000", "a:5000")
		n.CutOneWay("q:5000", "a:5000")
		pods := joinTogether(t, config("p:5000"), config("q:5000"))
		pass(10 * fail)
		n.Heal()
		block(n, members, "p:5000", "q:5000")
		for range 15 {
			pass(2 * fail)
			wantReady(t, true, pods...)
		}
	})
}

func TestLockoutIncludesALaterPod(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		block(n, joinAll(t, n, 3), "p:5000", "q:5000")
		pods := joinTogether(t, n.Config("p:5000", "a:5000"))
		pass(3 * time.Minute)
		pods = append(pods, joinTogether(t, n.Config("q:5000", "a:5000", "p:5000"))...)
		for range 10 {
			pass(fail)
			wantReady(t, false, pods...)
		}
	})
}

// block drops the calls of members to pods.
func block(n *membertest.Network, members []*member.Cluster, pods ...string) {
	for _, m := range members {
		for _, pod := range pods {
			n.CutOneWay(m.Name(), pod)
		}
	}
}

func TestOnePodLocksNoClusterOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		block(n, joinAll(t, n, 1), "p:5000", "q:5000")
		pods := joinTogether(t, n.Config("p:5000", "a:5000", "q:5000"), n.Config("q:5000", "a:5000", "p:5000"))
		pass(5 * fail)
		wantReady(t, true, pods...)
	})
}

func TestMemberWithoutSeedsIsNeverLockedOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		block(n, joinAll(t, n, 3), "p:5000", "q:5000")
		c := n.Config("q:5000", "p:5000", "a:5000")
		warnings := warningsOf(&c)
		pods := joinTogether(t, n.Config("p:5000"), c)
		pass(5 * fail)
		wantReady(t, true, pods[0])
		if want := `why="a:5000 answered for a cluster`; !strings.Contains(warnings(), want) {
			t.Errorf("its peer warns %q, want %q", warnings(), want)
		}
	})
}

// The service leads to the members only now and then.
func TestLockoutLastsAmongManyPods(t *testing.T) {
	needs.Seconds(t)
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		names := namesOf(rand.New(rand.NewPCG(1, 1)).Perm(8))
		block(n, joinAll(t, n, 9), names...)
		var configs []member.Config
		for _, name := range names {
			c := n.Config(name)
			viaService(&c, slices.Concat(names[:1], []string{"a:5000"}, names, names)...)
			configs = append(configs, c)
		}
		pods := joinTogether(t, configs...)
		for range 60 {
			pass(time.Second)
			wantReady(t, false, pods...)
		}
	})
}

// A member answers a newcomer before it has called back, which is no lockout.
func TestAHealthyStartNeitherWarnsNorFlaps(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for run := range needs.BySize(24, 240) {
		synctest.Test(t, func(t *testing.T) {
			n, names := membertest.NewNetwork(), namesOf([]int{0, 1, 2, 3, 4, 5})
			roundTrip := []time.Duration{fail / 1000, fail / 40, fail / 10}[run%3]
			var running sync.WaitGroup
			for i, name := range names {
				for _, peer := range names[:i] {
					n.Delay(name, peer, roundTrip)
				}
				random, c := rand.New(rand.NewPCG(uint64(run), uint64(i))), n.Config(name)
				viaService(&c, namesOf(random.Perm(len(names)))...)
				warnings := warningsOf(&c)
				running.Go(func() {
					pass(time.Duration(1+random.IntN(20)) * time.Millisecond)
					flapped := flaps(joinTogether(t, c)[0], 2*fail)
					if flapped || strings.Contains(warnings(), "is larger") {
						t.Errorf("run %d: %s flaps: %v, and warns %q", run, name, flapped, warnings())
					}
				})
			}
			running.Wait()
		})
	}
}

func TestPodsStayReadyWhileALargerClusterCallsBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		for _, m := range joinAll(t, n, 3) {
			n.Delay(m.Name(), "p:5000", fail/5)
		}
		pods := joinTogether(t, n.Config("p:5000", "q:5000", "a:5000"), n.Config("q:5000"))
		if flapped := flaps(pods[0], 3*fail); flapped || alive(pods[0]) != 5 {
			t.Errorf("the pod flaps: %v, and lists %v", flapped, pods[0].Members())
		}
	})
}

// flaps reports whether a member that is ready, and has peers, ceases to be ready within d.
func flaps(c *member.Cluster, d time.Duration) (flapped bool) {
	wasReady := false
	for range d / (fail / 100) {
		h := c.Health()
		flapped, wasReady = flapped || wasReady && !h.Ready, h.Ready && h.Of > 1
		pass(fail / 100)
	}
	return flapped
}

func TestLockoutOutlastsAnyOneMember(t *testing.T) {
	needs.Seconds(t)
	for run := range 6 {
		synctest.Test(t, func(t *testing.T) {
			n, seeds := membertest.NewNetwork(), []string{"a:5000", "b:5000", "c:5000", "p:5000", "q:5000"}
			members := joinAll(t, n, 4)
			block(n, members, "p:5000", "q:5000")
			pods := joinTogether(t, n.Config("p:5000", seeds...), n.Config("q:5000", seeds...))
			pass(10 * fail)
			if crash(t, members[run/2]); run%2 == 1 {
				n.Cut(seeds[run/2])
			}
			for range 200 {
				pass(fail / 10)
				wantReady(t, false, pods...)
			}
		})
	}
}

func TestJoinNamesOnlyTheSeedThatHasAnswered(t *testing.T) {
	for _, seeds := range [][]string{{"a:5000", "z:5000"}, {"z:5000", "a:5000"}, {"z:5000", "seed:5000"}} {
		synctest.Test(t, func(t *testing.T) {
			n := membertest.NewNetwork()
			startBadSeed(t, n)
			block(n, joinAll(t, n, 1), "p:5000")
			ctx, cancel := context.WithTimeout(t.Context(), 2*fail)
			defer cancel()
			c := n.Config("p:5000", seeds...)
			c.Logger = slog.New(logs)
			_, err := member.Join(ctx, c)
			if text := fmt.Sprint(err); !strings.Contains(text, ":5000 answered") || strings.Contains(text, "z:5000") {
				t.Errorf("%v: %v", seeds, err)
			}
		})
	}
}

func TestLockoutEndsWhenAServiceLeadsOnlyToThePods(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		members := joinAll(t, n, 3)
		block(n, members, "p:5000", "q:5000")
		p, q := n.Config("p:5000"), n.Config("q:5000")
		viaService(&p, "a:5000", "p:5000", "q:5000")
		viaService(&q, "a:5000", "p:5000", "q:5000")
		pods := joinTogether(t, p, q)
		pass(3 * fail)
		wantReady(t, false, pods...)
		for _, m := range members {
			crash(t, m)
		}
		pass(15 * fail)
		wantReady(t, true, pods...)
	})
}

func TestLockoutEndsForGoodWhenTheClusterIsNoLongerLarger(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		members := joinAll(t, n, 3)
		block(n, members, "p:5000", "q:5000")
		pods := joinTogether(t, n.Config("p:5000", "a:5000", "q:5000"), n.Config("q:5000", "a:5000", "p:5000"))
		pass(5 * fail)
		wantReady(t, false, pods...)
		if err := members[2].Leave(t.Context()); err != nil {
			t.Fatal(err)
		}
		pass(2 * fail)
		wantReady(t, true, pods...)
		n.CutOneWay("d:5000", "p:5000")
		n.CutOneWay("d:5000", "q:5000")
		join(t, n.Config("d:5000", "a:5000"))
		pass(15 * fail)
		wantReady(t, true, pods...)
	})
}

// The members still list the pods' former processes, as after a restart in a StatefulSet.
func TestLockoutIncludesRestartedPods(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		all := joinAll(t, n, 5)
		block(n, all[:3], "d:5000", "e:5000")
		crash(t, all[3])
		crash(t, all[4])
		n.Delay("d:5000", "e:5000", fail/5) // the members answer first
		pods := joinTogether(t, n.Config("d:5000", "a:5000", "e:5000"), n.Config("e:5000", "a:5000", "d:5000"))
		for range 200 {
			wantReady(t, false, pods...)
			pass(fail / 10)
		}
	})
}

func TestARolloutReplacesPodsThatCannotResolveNewNames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, seeds := membertest.NewNetwork(), []string{"a:5000", "b:5000", "p:5000", "q:5000"}
		block(n, joinAll(t, n, 2), "p:5000", "q:5000")
		pods := joinTogether(t, n.Config("p:5000", seeds...), n.Config("q:5000", seeds...))
		for range 20 {
			pass(fail)
			wantReady(t, true, pods...)
		}
	})
}
