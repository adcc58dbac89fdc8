package member_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
	"gossiprpc/internal/needs"
)

// These tests cover single situations of daily operation in the world of the model test.

func check(t *testing.T, count int, roundTrip func(a, b int) time.Duration, run func(*world)) {
	t.Helper()
	for _, problem := range inWorld(t, count, []int{0}, roundTrip, run) {
		t.Error(problem)
	}
}

func (w *world) stateOf(by, of int) member.State { return stateOf(w.slots[by].cluster, w.name(of)) }

// More names come and go than a matrix has room for.
func TestRollouts(t *testing.T) {
	needs.Minutes(t)
	check(t, 3, near, func(w *world) {
		for range 130 {
			var batch []int
			for range 8 {
				batch = append(batch, w.add())
			}
			w.leave(batch...)
		}
		newcomer := w.add()
		w.agree()
		w.rest()
		w.crash(newcomer)
		w.found(newcomer)
	})
}

func TestOnlySeedLeavesAndReturns(t *testing.T) {
	check(t, 4, near, func(w *world) {
		w.leave(0)
		pass(10 * fail)
		w.start(0)
		w.agree()
		if state := w.stateOf(1, 0); state != member.Returned {
			w.errorf("the seed is %v, want returned", state)
		}
	})
}

func TestMostMembersLeaveAtOnce(t *testing.T) {
	needs.Seconds(t)
	for seed, leaving := range []int{21, 21, 23, 23} {
		check(t, 24, near, func(w *world) {
			w.leave(step{Who: seed, Many: leaving}.some(w.running(), leaving)...)
			w.agree()
		})
	}
}

func TestLeftMemberIsGone(t *testing.T) {
	check(t, 4, near, func(w *world) {
		w.leave(3)
		newcomer := w.add()
		w.agree()
		w.rest()
		if state := w.stateOf(newcomer, 3); state != 0 {
			w.errorf("a newcomer is told that a stranger has %v", state)
		}
	})
}

// A member that was cut off for longer than departures are gossiped does not declare the leaver failed.
func TestDepartureDuringALongCut(t *testing.T) {
	check(t, 4, farFrom(400*time.Millisecond, 0, 3), func(w *world) {
		pass(5 * fail)
		w.excuse(time.Minute, 1)
		w.Cut(numbered(1))
		w.leave(2)
		pass(25 * fail) // it still waits for a majority
		w.Heal()
		w.await(settle, func(of int, m member.Member) string {
			if of == 2 && m.State == member.Failed {
				w.errorf("the leaver has failed")
			}
			if of == 2 && m.State != member.Left {
				return "left"
			}
			return ""
		})
	})
}

func TestLeaveInVain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		all := joinAll(t, n, 3)
		d, err := member.Join(t.Context(), n.Config("d:5000", "a:5000"))
		if err != nil {
			t.Fatal(err)
		}
		pass(fail)
		n.Cut("d:5000")
		if err := d.Leave(t.Context()); err == nil || !strings.Contains(err.Error(), "no member has answered") {
			t.Errorf("a member that is cut off leaves with the error %v", err)
		}
		crash(t, all[1:]...)
		if err := all[0].Leave(t.Context()); err != nil {
			t.Errorf("the last member leaves with the error %v", err)
		}
	})
}

func TestHangBesideFarMembers(t *testing.T) {
	needs.Seconds(t)
	for _, victim := range []int{0, 2, 3, 11} {
		check(t, 12, farFrom(400*time.Millisecond, 1, 4, 7, 10), func(w *world) {
			pass(10 * fail)
			w.Pause(numbered(victim))
			w.dead(victim)
			w.found(victim)
		})
	}
}

// The rounds of three members lead to member 2, and all three hang.
func TestAllSourcesOfGossipHang(t *testing.T) {
	check(t, 8, farFrom(331*time.Millisecond, 2), func(w *world) {
		pass(5 * fail)
		each(w.Pause, 0, 1, 6)
		w.dead(0, 1, 6)
		w.found(0, 1, 6)
	})
}

func TestFarMemberStandsStill(t *testing.T) {
	for _, phase := range []time.Duration{740 * time.Millisecond, 1110 * time.Millisecond} {
		check(t, 6, farFrom(250*time.Millisecond, 1), func(w *world) {
			pass(10*fail + phase)
			w.Pause(numbered(1))
			pass(4500 * time.Millisecond)
			w.Resume(numbered(1))
			w.agree()
		})
	}
}

func TestPowerCutAmongFarMembers(t *testing.T) {
	check(t, 8, func(_, _ int) time.Duration { return 300 * time.Millisecond }, func(w *world) {
		pass(5 * fail)
		w.Cut(numbered(2), numbered(3), numbered(6))
		w.crash(2, 3, 6)
		w.found(2, 3, 6)
	})
}

func TestNewcomerGetsTheLatestMetadata(t *testing.T) {
	for _, pause := range []time.Duration{0, 4 * time.Second} {
		check(t, 4, near, func(w *world) {
			w.setMeta(3)
			pass(6 * fail)
			w.Pause(numbered(3))
			w.add()
			pass(pause)
			w.Resume(numbered(3))
			w.agree()
		})
	}
}

func TestSetMetaBeforeLeave(t *testing.T) {
	check(t, 5, farFrom(300*time.Millisecond, 1), func(w *world) {
		pass(fail)
		w.setMeta(3) // the calls with this value hold up those with the next
		pass(100 * time.Millisecond)
		w.drain(3)
	})
	check(t, 5, near, func(w *world) { // member 1 stands still for longer than a farewell waits
		pass(fail)
		w.Pause(numbered(1))
		time.AfterFunc(fail*3/4, func() { w.Resume(numbered(1)) })
		w.setMeta(3)
		pass(10 * time.Millisecond)
		w.drain(3)
	})
}

// A member asks a newcomer for its metadata again after a second. That call hangs, and must not hold up the member's
// own last value.
func TestSetMetaBesideAHangingQuestion(t *testing.T) {
	check(t, 1, near, func(w *world) {
		newcomer := w.add()
		pass(900 * time.Millisecond)
		w.CutOneWay(numbered(0), numbered(newcomer))
		pass(200 * time.Millisecond)
		w.Heal()
		w.drain(0)
	})
}

func TestSetMetaBeforeARestartWithinTheSecond(t *testing.T) {
	check(t, 3, near, func(w *world) {
		pass(time.Until(time.Now().Truncate(time.Second).Add(time.Second)))
		i := w.add()
		w.setMeta(i)
		pass(600 * time.Millisecond)
		w.crash(i)
		w.start(i)
		w.agree()
	})
}

func TestLeaveAndReturnWithinTheSecond(t *testing.T) {
	check(t, 3, near, func(w *world) {
		pass(time.Until(time.Now().Truncate(time.Second).Add(time.Second)))
		i := w.add()
		w.leave(i)
		w.start(i)
		w.agree()
	})
}

func TestNoNewConnections(t *testing.T) {
	needs.Seconds(t)
	for _, err := range dialErrors {
		check(t, 6, near, func(w *world) {
			pass(10 * fail)
			w.failDials(err)
			w.crash(3)
			pass(8 * fail)
			w.failDials(nil)
			w.found(3)
		})
	}
}

// Members that are held after several verdicts still vote.
func TestDeathsWhileOthersAreHeld(t *testing.T) {
	needs.Seconds(t)
	check(t, 8, near, func(w *world) {
		w.excuse(time.Hour, 1, 2, 3)
		for _, sound := range []time.Duration{4 * fail, 8 * fail, fail} {
			each(w.Cut, 1, 2, 3)
			pass(6 * fail)
			w.Heal()
			pass(sound)
		}
		w.crash(5, 6, 7)
		pass(5 * fail)
		if held, dead := w.stateOf(0, 1), w.stateOf(0, 5); held != member.Failed || dead != member.Failed {
			w.errorf("a held member is %v and a dead one %v, want both failed", held, dead)
		}
	})
}

func TestHealth(t *testing.T) {
	check(t, 4, near, func(w *world) {
		has := func(i int, want member.Health) {
			if got := w.slots[i].cluster.Health(); got != want {
				w.errorf("%s has %+v, want %+v", numbered(i), got, want)
			}
		}
		has(0, member.Health{Hears: 4, Of: 4, Ready: true})
		w.Cut(numbered(3))
		w.dead(3)
		pass(5 * fail)
		has(0, member.Health{Hears: 3, Of: 3, Ready: true})
		has(3, member.Health{CutOff: true, Hears: 1, Of: 4})
		w.crash(3)
		has(3, member.Health{CutOff: true})
	})
}
