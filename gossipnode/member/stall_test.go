package member_test

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
	"gossiprpc/internal/needs"
)

// slowDown holds up a member's traffic for 5 s in every 10 s, until the test ends.
func (w *wires) slowDown(t *testing.T, name string, first time.Duration) {
	for wait := first; ; wait = 10 * time.Second {
		select {
		case <-time.After(wait):
			w.held.Store(name, time.Now().Add(5*time.Second))
		case <-t.Context().Done():
			return
		}
	}
}

// A quarter of the members are slow. None is declared failed, and a crash and a pulled cable are still found.
func TestSlowQuarter(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for count, seeds := range needs.BySize(map[int]uint64{8: 3}, map[int]uint64{8: 8, 32: 2}) {
		for seed := range seeds {
			t.Run(fmt.Sprintf("%d members, seed %d", count, seed), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { slowQuarter(t, count, seed) })
			})
		}
	}
}

func slowQuarter(t *testing.T, count int, seed uint64) {
	r := rand.New(rand.NewPCG(seed, 0))
	moment := func() time.Duration { return r.N(10 * time.Second) }
	w, all := calmCluster(t, count)
	r.Shuffle(count, func(i, k int) { all[i], all[k] = all[k], all[i] })
	crashed, unplugged, slow, healthy := all[0], all[1], all[2:2+count/4], all[2+count/4:]
	var dead sync.Map
	for _, c := range all {
		go func() {
			for e := range c.Events() {
				if _, is := dead.Load(e.Name); e.State == member.Failed && !is && t.Context().Err() == nil {
					t.Errorf("%s declares %s failed", c.Name(), e.Name)
				}
			}
		}()
	}
	for _, c := range slow {
		go w.slowDown(t, c.Name(), moment()*time.Duration(seed%2)) // with an even seed all stop together
	}
	found := func(victim *member.Cluster, within time.Duration) {
		pass(within)
		for _, c := range healthy {
			if state := stateOf(c, victim.Name()); state != member.Failed {
				t.Errorf("after %v %s has %s as %v", within, c.Name(), victim.Name(), state)
			}
		}
	}
	pass(30*time.Second + moment())
	dead.Store(unplugged.Name(), true)
	w.Cut(unplugged.Name())
	found(unplugged, 20*time.Second)
	pass(moment())
	dead.Store(crashed.Name(), true)
	crash(t, crashed)
	found(crashed, 9*time.Second)
}

func stateOf(c *member.Cluster, name string) (state member.State) {
	for _, m := range c.Members() {
		if m.Name == name {
			state = m.State
		}
	}
	return state
}

// A member that is cut off is declared failed after Outage, which follows Stall or Fail if only these are set.
func TestStallSetting(t *testing.T) {
	for _, c := range []struct{ fail, stall, outage, want time.Duration }{
		{0, 0, 0, 2500 * time.Millisecond},
		{2 * fail, 0, 0, 2 * fail * 5 / 4},
		{0, 20 * time.Second, 0, 20 * time.Second},
		{0, 20 * time.Second, 4 * time.Second, 4 * time.Second},
		{0, 0, 9 * time.Second, 9 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := membertest.NewNetwork()
			config := n.Config("a:5000")
			config.Fail, config.Stall, config.Outage = c.fail, c.stall, c.outage
			a := join(t, config)
			join(t, n.Config("b:5000", "a:5000"))
			pass(5 * fail)
			n.Cut("b:5000")
			pass(c.want - time.Millisecond)
			before := stateOf(a, "b:5000")
			pass(max(fail, c.fail))
			if after := stateOf(a, "b:5000"); before == member.Failed || after != member.Failed {
				t.Errorf("%+v: b is %v and then %v", c, before, after)
			}
		})
	}
}

// An attempt to connect that began during the cut must succeed after it, as over TCP.
func TestAShortCutGivesNoVerdict(t *testing.T) {
	needs.Seconds(t)
	for phase := range 16 {
		check(t, 2+phase/8, near, func(w *world) {
			pass(3*fail + time.Duration(phase%8)*fail/10)
			each(w.Cut, 1)
			pass(fail)
			w.Heal()
			pass(5 * fail)
		})
	}
}
