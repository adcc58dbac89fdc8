package member_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/internal/needs"
)

// These tests cover what happens among pods, whose names come and go.

func TestServiceAsSeed(t *testing.T) {
	for _, problem := range inWorld(t, 8, []int{service}, near, (*world).rest) {
		t.Error(problem)
	}
}

// A newcomer keeps calling the service for a moment, in case it leads to a larger cluster.
func TestJoinThroughAServiceIsCheap(t *testing.T) {
	for _, problem := range inWorld(t, 8, []int{service}, near, func(w *world) {
		w.rest()
		if cost := (w.joinCost() + w.joinCost() + w.joinCost()) / 3; cost > 20_000 {
			w.errorf("a join costs each member %d bytes, want at most 20,000", cost)
		}
	}) {
		t.Error(problem)
	}
}

// Two parts that have forgotten each other have only the seed in common.
func TestPartsMeetThroughTheService(t *testing.T) {
	for _, problem := range inWorld(t, 8, []int{service}, near, func(w *world) {
		w.cutOff(0, 1, 2)
		w.forget(0, 3, 4, 5, 6, 7)
		w.forget(3, 0, 1, 2)
		pass(15 * fail)
		w.reunite(0, 1, 2)
	}) {
		t.Error(problem)
	}
}

// kill starts members with new names and ends them without Leave, as many at a time as run.
func (w *world) kill(count int) {
	for stay := len(w.running()); count > 0; count -= stay {
		for range stay {
			w.add()
		}
		pass(fail)
		w.crash(w.running()[stay:]...)
		pass(4 * fail)
	}
	w.agree()
}

func TestJoinAfterKills(t *testing.T) {
	needs.Seconds(t)
	check(t, 7, near, func(w *world) {
		w.rest()
		fresh := w.joinCost()
		w.kill(32)
		w.rest()
		if later := w.joinCost(); later > 2*fresh {
			w.errorf("a join costs each member %d bytes, want at most twice the %d before the kills", later, fresh)
		}
	})
}

// More names are killed than a matrix has room for.
func TestRoomAfterKills(t *testing.T) {
	needs.Minutes(t)
	needs.NoRaceDetector(t)
	check(t, 8, near, func(w *world) {
		w.kill(1030)
		w.rest()
		if cost := w.joinCost(); cost > 25_000 {
			w.errorf("a join costs each member %d bytes, want at most 25,000", cost)
		}
		w.agree()
		w.crash(len(w.slots) - 1)
		w.found(len(w.slots) - 1)
	})
}

// A member is cut off while another dies, and meanwhile a third gets the dead one's address.
func TestBuriedNameLeadsToAnotherMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDetour(t)
		d.Cut(numbered(0))
		crash(t, d.all[4])
		pass(20 * fail)
		d.rule.Store(new(func(_, to string) (string, error) {
			return strings.Replace(to, numbered(4), numbered(7), 1), nil
		}))
		d.Heal()
		d.found(t, 4, 10*fail)
	})
}

func TestNewPodsHaveJoined(t *testing.T) {
	needs.Seconds(t)
	check(t, 12, farFrom(100*time.Millisecond, 1, 4, 7, 10), func(w *world) {
		for i := range 12 {
			w.add()
			w.add()
			pass(time.Second)
			w.leave(1+2*i, 2+2*i)
		}
		w.agree()
	})
}

func TestNobodyCanCall(t *testing.T) {
	check(t, 4, near, func(w *world) {
		w.shun(2, 15*fail)
		w.Heal()
		w.healthy()
	})
}

func TestRestartWhileCutOff(t *testing.T) {
	check(t, 9, near, func(w *world) {
		w.crash(5) // it counts for nobody
		w.found(5)
		w.restartCutOff([]int{6, 7, 8}, 15*fail)
		w.healthy()
	})
}

func TestMostEndWithoutLeave(t *testing.T) {
	check(t, 10, near, func(w *world) {
		w.loseMost(w.running()[:4], w.running()[4:], true)
		w.crash(3)
		w.found(3)
	})
}

func TestForget(t *testing.T) {
	check(t, 4, near, func(w *world) {
		w.crash(3)
		pass(20 * fail)
		w.forget(0, 2, 3, 3)
		w.locked(func() { w.slots[3].state = member.Left })
		w.agree()
		w.rest()
		if state := w.stateOf(0, 2); state != member.Returned {
			w.errorf("a forgotten member that runs is %v, want returned", state)
		}
		refuses := func(by int, name, want string) {
			if err := w.slots[by].cluster.Forget(name); err == nil || !strings.Contains(err.Error(), want) {
				w.errorf("Forget(%q) returns %v, want %q", name, err, want)
			}
		}
		refuses(0, "M00:5000", "call Leave")
		refuses(0, "m01", "want a name from Members")
		refuses(3, numbered(1), "has ended")
		if err := w.slots[0].cluster.Forget("stranger:5000"); !errors.Is(err, member.ErrUnknownMember) {
			w.errorf("Forget of a stranger returns %v, want ErrUnknownMember", err)
		}
	})
}

// A pause of 5 s is forgiven at each phase of the summaries, and a hang is found soon after Stall.
func TestPauseAndHang(t *testing.T) {
	needs.Seconds(t)
	var took []time.Duration
	for phase := range 8 {
		check(t, 8, near, func(w *world) {
			pass(5*fail + time.Duration(phase)*fail/10)
			w.Pause(numbered(3))
			pass(5 * time.Second)
			w.Resume(numbered(3))
			pass(5 * fail)
			began := time.Now()
			w.Pause(numbered(3))
			w.dead(3)
			w.found(3)
			took = append(took, time.Since(began))
		})
	}
	slices.Sort(took)
	if most := 8400 * time.Millisecond; took[len(took)/2] > most {
		t.Errorf("hangs are found after %v, want a median of at most %v", took, most)
	}
}
