package member_test

import (
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/internal/needs"
)

// replaceDuringCut cuts two members off, one after the other, so that they keep different heartbeats of a third.
// The third dies, and two members join before the network heals.
func (w *world) replaceDuringCut(first, second, dead int, length time.Duration) {
	w.cutOff(first)
	pass(5 * fail)
	w.cutOff(first, second)
	w.Cut(numbered(second))
	pass(5 * fail)
	w.crash(dead)
	pass(length)
	newcomers := []int{w.add(), w.add()}
	pass(5 * fail)
	w.reunite(append(newcomers, first, second)...) // a newcomer is cut off too if its seed is
}

func TestOldHeartbeatsAreNoSignOfLife(t *testing.T) {
	needs.Seconds(t)
	for phase := range 10 {
		check(t, 7, near, func(w *world) { w.replaceDuringCut(2+phase%3, 5, 6, 15*fail+time.Duration(phase)*fail/7) })
	}
}

// Six members whose seed has left split in half, and 16 pods die on each side. The names that lead to the other half
// are then the oldest of many failed ones.
func TestReunionAfterManyDeaths(t *testing.T) {
	needs.Seconds(t)
	var took []time.Duration
	for phase := range 7 {
		check(t, 7, near, func(w *world) {
			w.leave(0)
			pass(2 * fail)
			w.excuse(time.Hour, w.running()...) // equal halves declare each other failed
			var odd []string
			for i := 1; i < 7+32; i += 2 {
				odd = append(odd, numbered(i))
			}
			w.Cut(odd...)
			pass(15 * fail)
			for range 8 {
				for range 4 {
					w.seeds = []int{2 - len(w.slots)%2}
					w.add()
				}
				pass(fail)
				w.crash(w.running()[6:]...)
				pass(3 * fail)
			}
			pass(time.Duration(100+phase) * time.Second)
			w.Heal()
			healed := time.Now()
			w.await(10*time.Minute, func(of int, m member.Member) string {
				if w.slots[of].state == member.Joined && !m.Alive() {
					return "alive"
				}
				return ""
			})
			took = append(took, time.Since(healed))
		})
	}
	slices.Sort(took)
	if most := 15 * time.Second; took[len(took)/2] > most {
		t.Errorf("the halves reunite after %v, want a median of at most %v", took, most)
	}
}

// A newcomer distrusts relayed heartbeats at first, which must not slow it down.
func TestNewcomerSoonListsAll(t *testing.T) {
	check(t, 11, near, func(w *world) {
		pass(5 * fail)
		began, newcomer := time.Now(), w.add()
		if got, took := len(w.slots[newcomer].cluster.Members()), time.Since(began); got != 12 || took > fail/2 {
			w.errorf("after %v the newcomer lists %d members, want 12 within a second", took, got)
		}
	})
}
