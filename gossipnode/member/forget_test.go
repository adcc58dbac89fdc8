package member_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/internal/needs"
)

// expectEvents checks the events that each observer has got about each other subject since a time.
func (w *world) expectEvents(since time.Time, observers, subjects []int, want ...member.State) {
	for _, by := range observers {
		got := map[int][]member.State{}
		w.locked(func() {
			for _, e := range w.slots[by].events {
				if !e.Since.Before(since) {
					got[numberOf(e.Name)] = append(got[numberOf(e.Name)], e.State)
				}
			}
		})
		for _, of := range subjects {
			if of != by && !slices.Equal(got[of], want) {
				w.errorf("%s has got %v about %s, want %v", numbered(by), got[of], numbered(of), want)
			}
		}
	}
}

// One of eight members is cut off for 12 minutes, and runs ExampleCluster_Forget.
func TestExampleOfForget(t *testing.T) {
	needs.Seconds(t)
	check(t, 8, near, func(w *world) {
		pass(fail)
		began, most, lone := time.Now(), w.running()[:7], w.slots[7].cluster
		w.cutOff(7)
		for range 12 {
			pass(time.Minute)
			for _, m := range lone.Members() {
				if m.State == member.Suspected && time.Since(m.Since) > 10*time.Minute && lone.Health().CutOff {
					w.forget(7, numberOf(m.Name))
				}
			}
		}
		w.reunite(7)
		w.expectEvents(began, most, most)
	})
}

// The majority notices nothing, whether or not the minority knows that it is cut off, and however soon the cut ends.
func TestForgetByAMinority(t *testing.T) {
	const moment = 10 * time.Millisecond
	for _, c := range []struct {
		few                    int
		before, between, after time.Duration // the calls of Forget
	}{
		{1, 0, 0, fail / 4}, // a shorter cut looks like a slow answer
		{3, 0, 0, fail / 4},
		{3, 0, fail / 5, moment},
		{1, 10 * fail, 0, moment},
		{3, 10 * fail, fail, moment},
		{3, fail, 0, 15 * fail},
	} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			check(t, 8, near, func(w *world) {
				pass(3 * fail)
				began, few, most := time.Now(), w.running()[:c.few], w.running()[c.few:]
				w.cutOff(few...)
				pass(c.before)
				for _, i := range most {
					pass(c.between)
					w.forget(0, i)
				}
				pass(c.after)
				w.reunite(few...)
				w.expectEvents(began, most, most)
			})
		})
	}
}

// Member 0 returns just after the only survivors have restarted, so all three are cut off.
func TestForgetFreesSurvivorsThatHaveJustStarted(t *testing.T) {
	check(t, 7, near, func(w *world) {
		cutOff := func(want bool) {
			for _, i := range w.running() {
				if got := w.slots[i].cluster.Health().CutOff; got != want {
					w.errorf("%s is cut off: %v", numbered(i), got)
				}
			}
		}
		pass(3 * fail)
		w.cutOff(0)
		for dead := 3; dead < 7; dead++ {
			pass(3 * fail)
			w.crash(dead)
		}
		pass(5 * fail)
		w.crash(1, 2)
		w.start(1)
		w.start(2)
		w.Heal()
		pass(8 * fail)
		cutOff(true)
		w.forget(0, 3, 4, 5, 6)
		pass(2 * fail)
		cutOff(false)
		w.crash(2)
		w.found(2)
	})
}

func TestForgetInAConnectedCluster(t *testing.T) {
	check(t, 8, near, func(w *world) {
		pass(3 * fail)
		began := time.Now()
		w.Cut(numbered(7))
		w.crash(6, 7)
		w.forget(0, 6, 7)
		pass(fail / 2)
		w.expectEvents(began, w.running(), []int{6, 7}, member.Left)
	})
}

// forgetAmongNewcomers lets a member crash, and forgets it after others have joined that have never heard of it.
func (w *world) forgetAmongNewcomers(by, dead, newcomers int, after time.Duration) {
	w.crash(dead)
	w.found(dead)
	pass(after)
	for range newcomers {
		w.add()
	}
	pass(5 * fail)
	w.forget(by, dead)
	w.agree()
}

// The old members are 0 and 3, so the rounds of one never call the other.
func TestForgetReachesAll(t *testing.T) {
	check(t, 5, near, func(w *world) {
		w.crash(4)
		pass(time.Minute)
		for _, i := range []int{1, 2} {
			w.crash(i)
			w.start(i)
		}
		for range 4 {
			w.add()
		}
		pass(15 * fail)
		w.forget(0, 4)
		w.agree()
	})
}

// forgetDuringCut lets a member of the majority crash during a cut. A member on either side forgets it.
func (w *world) forgetDuringCut(by, dead int, few []int, length time.Duration) {
	w.cutOff(few...)
	w.crash(dead)
	pass(length)
	w.forget(by, dead)
	pass(length)
	w.reunite(few...)
}

func TestForgetOfTheDeadCrossesAHealedCut(t *testing.T) {
	for _, by := range []int{0, 4} {
		check(t, 6, near, func(w *world) { w.forgetDuringCut(by, 3, []int{4, 5}, 20*fail) })
	}
}

// A member that was away while the cluster shrank below half learns of the deaths from the survivors.
func TestAwayWhileTheClusterShrinks(t *testing.T) {
	needs.Seconds(t)
	const away = 2
	for _, paused := range []bool{false, true} {
		t.Run(fmt.Sprint("paused ", paused), func(t *testing.T) {
			check(t, 8, near, func(w *world) {
				if w.excuse(time.Hour, away); paused {
					each(w.Pause, away)
				} else {
					each(w.Cut, away)
				}
				for i := 3; i < 8; i++ {
					pass(bound(8))
					w.crash(i)
				}
				pass(settle)
				w.Heal()
				each(w.Resume, away)
				pass(settle)
				w.health(member.Health{Hears: 3, Of: 3, Ready: true}, away)
				w.healthy()
			})
		})
	}
}
