package member_test

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
	"gossiprpc/internal/needs"
)

// view is what a running member says at one instant.
type view struct {
	slot
	health  member.Health
	members map[int]member.Member
	// inMajority is set if only a minority without this member is separated from it.
	inMajority bool
}

// views returns the view of each running member.
func (w *world) views() map[int]view {
	all := map[int]view{}
	w.locked(func() {
		for _, i := range w.running() {
			all[i] = view{slot: *w.slots[i], members: map[int]member.Member{}, inMajority: slices.Contains(w.majority, i)}
		}
	})
	for i, v := range all {
		v.health = v.cluster.Health()
		for _, m := range v.cluster.Members() {
			v.members[numberOf(m.Name)] = m
		}
		all[i] = v
	}
	w.locked(func() { // a member may have begun to leave meanwhile
		maps.DeleteFunc(all, func(i int, _ view) bool { return w.slots[i].state != member.Joined })
	})
	return all
}

// aliveForMost reports whether most members consider member i alive. They are member i itself, and the running members
// that it lists as neither failed nor left. So among three members, one with a bad network cannot outvote the other two.
func aliveForMost(i int, views map[int]view) bool {
	var members, alive int
	for k, peer := range views {
		if m := views[i].members[k]; m.Alive() || m.State == member.Suspected {
			if members++; peer.members[i].Alive() {
				alive++
			}
		}
	}
	return 2*alive > members
}

// watchReadiness checks Health.Ready from both sides, until stop is called. A ready member is alive for most of its
// peers, or finds out within the given time. A member that was ready stays so, unless it has a fault or was lately cut off.
func (w *world) watchReadiness(every, findsOut time.Duration) (stop func()) {
	type history struct {
		wasReady          bool
		rightAt, cutOffAt time.Time
	}
	histories := map[*member.Cluster]history{}
	look := func(now time.Time) {
		views := w.views()
		for i, v := range views {
			h := histories[v.cluster]
			if v.health.CutOff && !v.inMajority {
				h.cutOffAt = now
			}
			// Without new connections, the opinions of most peers may not reach a member.
			if h.rightAt.IsZero() || !v.health.Ready || now.Before(v.impaired) || aliveForMost(i, views) {
				h.rightAt = now
			} else if now.Sub(h.rightAt) > findsOut {
				h.rightAt = now
				w.errorf("%s is ready, but has not been alive for most of its peers for %v", numbered(i), findsOut)
			}
			healthy := now.After(v.excused) && now.After(v.impaired) && now.Sub(h.cutOffAt) > settle
			if healthy && h.wasReady && !v.health.Ready {
				w.errorf("%s is healthy, but no longer ready: %+v", numbered(i), v.health)
			}
			h.wasReady = v.health.Ready && v.health.Of > 1
			histories[v.cluster] = h
		}
	}
	return watch(every, look)
}

// After many failures, each member calls many others in turn, and its successor may get no call for seconds.
func TestTheMajorityIsNeverCutOff(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for who := range needs.BySize(2, 8) {
		check(t, 22, func(_, _ int) time.Duration { return 392 * time.Millisecond }, func(w *world) {
			w.cutOff(step{Who: 14 + who, Many: 10}.some(w.running(), 10)...)
			defer w.watchReadiness(fail/10, bound(22))()
			pass(15 * fail)
		})
	}
}

// watchCutOff checks that members are not ready again once they have been cut off, until stop is called.
func (w *world) watchCutOff(all []int) (stop func()) {
	wasCutOff := map[int]bool{}
	return watch(fail/20, func(time.Time) {
		for _, i := range all {
			h := w.slots[i].cluster.Health()
			if wasCutOff[i] && h.Ready {
				w.errorf("%s was cut off, and now has %+v", numbered(i), h)
			}
			wasCutOff[i] = h.CutOff || wasCutOff[i] && !h.Ready
		}
	})
}

// watch calls look at an interval, until stop is called.
func watch(every time.Duration, look func(now time.Time)) (stop func()) {
	done := make(chan struct{})
	var watching sync.WaitGroup
	watching.Go(func() {
		for {
			select {
			case now := <-time.After(every):
				look(now)
			case <-done:
				return
			}
		}
	})
	return func() { close(done); watching.Wait() }
}

// impair notes a fault of the given length that allows no verdict, but may cost members their readiness.
func (w *world) impair(d time.Duration, all ...int) {
	for _, i := range all {
		w.locked(func() { w.slots[i].impaired = time.Now().Add(d + 2*fail) })
	}
}

// flap cuts a minority off three times, so that the others hold it back ever longer. Its members must not be ready
// meanwhile, and must be ready soon after the others have let them return.
func (w *world) flap(few ...int) {
	for range 3 {
		w.cutOff(few...)
		pass(bound(len(w.running())))
		w.excuse(0, few...)
		w.Heal()
		stop := w.watchReadiness(fail/10, fail+10*w.longestRoundTrip())
		w.agree()
		stop()
		pass(3 * fail)
		for _, i := range few {
			if h := w.slots[i].cluster.Health(); !h.Ready {
				w.errorf("%s has returned, and has %+v", numbered(i), h)
			}
		}
	}
	w.locked(func() { w.majority = nil })
}

func TestNotReadyWhileHeldBack(t *testing.T) {
	check(t, 5, near, func(w *world) { w.flap(1, 2) })
}

// The members of the small side have the same list, which says nothing about the large side.
func TestNotReadyWhileNearlyHalfAreHeldBack(t *testing.T) {
	needs.Seconds(t)
	check(t, 12, near, func(w *world) { w.flap(1, 2, 5, 7, 10) })
}

func TestNotReadyWhileHeldBackFarAway(t *testing.T) {
	check(t, 5, farFrom(400*time.Millisecond, 0, 1, 2, 3), func(w *world) { w.flap(1, 4) })
}

// The first hold is too short to be noticed in time, so a member must expect it.
func TestNotReadyRightAfterACut(t *testing.T) {
	check(t, 4, farFrom(100*time.Millisecond, 3), func(w *world) {
		w.cutOff(3)
		pass(5 * fail)
		defer w.watchReadiness(fail/100, fail/20)()
		w.reunite(3)
	})
}

// A probe that failed on all pods at once would take the whole service down.
func TestReadyWhileOthersComeAndGo(t *testing.T) {
	check(t, 5, farFrom(100*time.Millisecond, 5, 6), func(w *world) {
		defer w.watchReadiness(fail/50, fail)()
		w.roll(w.leave, 1)
		w.roll(w.crash, 2)
		w.start(2)
		w.Cut(numbered(3))
		w.crash(3)
		w.CutOneWay(numbered(0), numbered(4))
		pass(10 * fail)
		w.healthy()
	})
}

// returnInTurn cuts each of a few members off, and then lets them return one after the other.
func (w *world) returnInTurn(few []int, length, apart time.Duration) {
	w.excuse(length+time.Duration(len(few))*apart, few...)
	each(w.Cut, few...)
	pass(length)
	defer w.watchReadiness(fail/40, bound(len(w.running())))()
	for k := range few {
		w.Heal()
		each(w.Cut, few[k+1:]...)
		pass(apart)
	}
	pass(2 * fail)
}

// Each member that returns from a cut still suspects the healthy ones, which must stay ready.
func TestReadyWhileOthersReturn(t *testing.T) {
	needs.Seconds(t)
	for _, roundTrip := range []func(a, b int) time.Duration{near, farFrom(329*time.Millisecond, 1, 4, 7, 10)} {
		for _, apart := range []time.Duration{0, fail / 10, fail / 4} {
			for _, length := range []time.Duration{3 * fail, 5 * fail} {
				check(t, 13, roundTrip, func(w *world) { w.returnInTurn([]int{0, 1, 4, 7, 9, 12}, length, apart) })
			}
		}
	}
}

// A new process on the small side of a partition needs some seconds to find that it is cut off.
func TestNotReadyAfterARestartInAMinority(t *testing.T) {
	check(t, 5, near, func(w *world) {
		w.cutOff(0, 1)
		pass(10 * fail)
		w.crash(1)
		w.start(1)
		for range 100 {
			if h := w.slots[1].cluster.Health(); h.Ready {
				w.errorf("the new process has %+v", h)
				return
			}
			pass(fail / 10)
		}
	})
}

func TestReadyOnlyWithTheWholeList(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		joinAll(t, n, 3)
		pass(3 * fail) // a recent heartbeat of c would count as its sign of life
		n.Cut("c:5000")
		c := n.Config("d:5000", "a:5000")
		ctx, cancel := context.WithTimeout(t.Context(), fail/20)
		defer cancel()
		d, err := member.Join(ctx, c)
		if err != nil {
			t.Fatal(err)
		}
		defer crash(t, d)
		early := d.Health()
		n.Heal()
		pass(fail)
		if late := d.Health(); early.Ready || !late.Ready || alive(d) != 4 {
			t.Errorf("the member has %+v without c, and %+v with %v", early, late, d.Members())
		}
	})
}

// The first member is ready at once, and stays so when a second one joins it.
func TestFirstMemberIsReady(t *testing.T) {
	for name, seeds := range map[string]func(*membertest.Network, *member.Config){
		"no seeds":            func(*membertest.Network, *member.Config) {},
		"a seed that refuses": func(_ *membertest.Network, c *member.Config) { c.Seeds = []string{"z:5000"} },
		"silent seeds":        func(n *membertest.Network, c *member.Config) { c.Seeds = darkSeeds(n, 3, -1) },
		"a service":           func(_ *membertest.Network, c *member.Config) { viaService(c, c.Name) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := membertest.NewNetwork()
				n.Delay("a:5000", "b:5000", fail/20)
				c := n.Config("a:5000")
				c.MayBeginAlone = true
				seeds(n, &c)
				warnings := warningsOf(&c)
				a := join(t, c)
				var second sync.WaitGroup
				defer second.Wait()
				second.Go(func() {
					pass(10 * fail)
					if err := join(t, n.Config("b:5000", "a:5000")).Leave(t.Context()); err != nil {
						t.Error(err)
					}
				})
				for i := range 1500 {
					if h := a.Health(); !h.Ready || strings.Contains(warnings(), "not ready") {
						t.Fatalf("after %v: %+v, and the log:\n%s", time.Duration(i)*fail/100, h, warnings())
					}
					pass(fail / 100)
				}
				expect(t, a, "b:5000 left")
			})
		})
	}
}

// A member that was locked out gets ready when the cluster takes it in, or when the cluster is gone.
func TestLockoutEnds(t *testing.T) {
	for _, c := range []struct {
		secret string
		heal   bool
		want   int
	}{{"", true, 2}, {"", false, 1}, {member.NewSecret(), false, 1}} {
		t.Run(fmt.Sprint(c.secret != "", c.heal), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := membertest.NewNetwork()
				seed, config := n.Config("a:5000"), n.Config("b:5000", "a:5000")
				seed.Logger, config.Logger = slog.New(logs), slog.New(logs)
				config.MayBeginAlone, config.Access.Secret = true, c.secret
				n.CutOneWay("a:5000", "b:5000")
				a, b := join(t, seed), join(t, config)
				pass(5 * fail)
				if n.Heal(); !c.heal {
					crash(t, a)
				}
				pass(16 * fail)
				if got := b.Health(); got != (member.Health{Hears: c.want, Of: c.want, Ready: true}) {
					t.Errorf("%+v, want a ready member among %d", got, c.want)
				}
			})
		})
	}
}

// The summaries that have waited during the pause show nothing about the time after it.
func TestAResumedMemberIsNotReadyBeforeItHasReturned(t *testing.T) {
	for phase := range 4 {
		check(t, 3, near, func(w *world) {
			pass(5*fail + time.Duration(phase)*fail/5)
			w.excuse(5*fail, 1)
			each(w.Pause, 1)
			pass(5 * fail)
			each(w.Resume, 1)
			for range 50 {
				pass(fail / 20)
				if views := w.views(); views[1].health.Ready && !aliveForMost(1, views) {
					w.errorf("phase %d: the member is ready, but declared failed", phase)
					return
				}
			}
			w.healthy()
		})
	}
}

// A rollout of a single replica ends the old pod as soon as the new one is ready.
func TestANewcomerStaysReadyWhenItsOnlyPeerLeaves(t *testing.T) {
	for _, roundTrip := range []time.Duration{fail / 1000, fail / 40, fail / 5} {
		for _, after := range []time.Duration{0, fail / 2, 2 * fail} {
			synctest.Test(t, func(t *testing.T) {
				n := membertest.NewNetwork()
				n.Delay("a:5000", "b:5000", roundTrip)
				old := joinAll(t, n, 1)[0]
				pass(5 * fail)
				pod := joinTogether(t, n.Config("b:5000", "a:5000"))[0]
				for end := time.Now().Add(fail); !pod.Health().Ready && time.Now().Before(end); {
					pass(fail / 100)
				}
				pass(after)
				if err := old.Leave(t.Context()); err != nil {
					t.Fatal(err)
				}
				for range 50 {
					wantReady(t, true, pod)
					pass(fail / 10)
				}
			})
		}
	}
}
