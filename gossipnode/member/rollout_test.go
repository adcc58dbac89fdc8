package member_test

import (
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/internal/needs"
)

// rolloutFaults are the faults of failInRollout.
var rolloutFaults = []string{"crash", "power loss", "hang", "partition"}

// failInRollout lets a minority fail while a new member joins and another one leaves each second. It returns the time
// until all members that stay have declared the victims failed, which must be within the bound.
func (w *world) failInRollout(fault string, victims, stay []int, phase time.Duration) (took time.Duration) {
	usual := w.seeds
	w.seeds = stay[:1]
	w.locked(func() { w.slots[stay[0]].seed = true })
	last := w.add()
	replace := func() {
		next := w.add()
		pass(time.Second / 2)
		w.leave(last)
		pass(time.Second / 2)
		last = next
	}
	for range 4 { // by then, the rounds carry no votes
		replace()
	}
	pass(phase)
	began, limit := time.Now(), bound(len(w.running())+1)
	repair := w.inflict(fault, victims)
	for found := false; !found && time.Since(began) <= limit; {
		replace()
		took, found = w.lastVerdict(stay, victims, began)
	}
	if took > limit {
		w.errorf("a %s of %v during a rollout is not found within %v", fault, victims, limit)
	}
	w.seeds = usual
	repair()
	return took
}

// inflict begins one of rolloutFaults, and returns a function that ends it.
func (w *world) inflict(fault string, victims []int) (repair func()) {
	switch fault {
	case "partition":
		w.cutOff(victims...)
		return func() { w.reunite(victims...) }
	case "hang":
		each(w.Pause, victims...)
		w.dead(victims...)
		return func() { w.crash(victims...); each(w.Resume, victims...) }
	case "power loss":
		each(w.Cut, victims...)
	}
	w.crash(victims...)
	return w.Heal
}

// lastVerdict returns the time from began until the last verdict of the judges about the victims. If a verdict is
// missing, it returns the time until now, and false.
func (w *world) lastVerdict(judges, victims []int, began time.Time) (took time.Duration, found bool) {
	missing := len(judges) * len(victims)
	for _, i := range judges {
		for _, m := range w.slots[i].cluster.Members() {
			if slices.Contains(victims, numberOf(m.Name)) && m.State == member.Failed {
				took, missing = max(took, m.Since.Sub(began)), missing-1
			}
		}
	}
	if missing > 0 {
		return time.Since(began), false
	}
	return took, true
}

// The rounds of a rollout notice a silence at once, so a verdict takes far less than the bound.
func TestFaultsDuringARollout(t *testing.T) {
	needs.Seconds(t)
	timeouts := map[string]time.Duration{
		"crash": fail, "power loss": fail * 5 / 4, "hang": 3 * fail, "partition": fail * 5 / 4,
	}
	for _, fault := range rolloutFaults {
		var took []time.Duration
		for phase := range needs.BySize(1, 6) {
			check(t, 8, near, func(w *world) {
				pass(5 * fail)
				stay := []int{0, 1, 2, 5, 6, 7}
				took = append(took, w.failInRollout(fault, []int{3, 4}, stay, time.Duration(phase)*70*time.Millisecond))
				w.agree()
			})
		}
		if least, most := timeouts[fault], timeouts[fault]+2*fail; slices.Min(took) < least || slices.Max(took) > most {
			t.Errorf("a %s is found after %v, want %v to %v", fault, took, least, most)
		}
	}
}
