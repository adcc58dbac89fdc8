package member_test

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
	"gossiprpc/internal/needs"
)

// split cuts the members into parts of about equal size, and repairs the network. If a part has half of the members,
// some member must be ready at all times. Otherwise all are cut off, and one must be ready a few calls after they
// hear each other again.
func (w *world) split(all []int, parts int, length time.Duration) {
	w.excuse(length, all...)
	size := (len(all) + parts - 1) / parts
	for part := range slices.Chunk(all, size) {
		w.Cut(namesOf(part)...)
	}
	pass(length)
	w.Heal()
	var allowed time.Duration
	if 2*size < len(all) {
		allowed = fail/4 + 6*w.longestRoundTrip()
	}
	rightAt, reported := time.Now(), false
	defer watch(fail/40, func(now time.Time) {
		for _, i := range all {
			if h := w.slots[i].cluster.Health(); h.Ready || allowed > 0 && h.Hears < h.Of {
				rightAt = now
				return
			}
		}
		if now.Sub(rightAt) > allowed && !reported {
			reported = true
			w.errorf("nobody is ready after %d members were in %d parts for %v", len(all), parts, length)
		}
	})()
	w.agree()
	pass(2 * fail)
	w.agree()
	w.healthy()
}

// Each further cut makes two halves hold each other back for longer.
func TestSomeMemberIsReadyAfterARepair(t *testing.T) {
	needs.Seconds(t)
	for _, c := range []struct{ members, parts int }{{2, 2}, {4, 2}, {6, 2}, {3, 3}, {6, 3}} {
		t.Run(fmt.Sprintf("%d in %d parts", c.members, c.parts), func(t *testing.T) {
			lengths := needs.BySize([]time.Duration{5 * fail}, []time.Duration{fail / 2, fail, 2 * fail, 5 * fail, 15 * fail})
			for _, length := range lengths {
				check(t, c.members, near, func(w *world) {
					pass(5 * fail)
					for range 3 {
						w.split(w.running(), c.parts, length)
					}
				})
			}
		})
	}
}

// The Service leads the calls of old and new members to a pod that none of them can call by its name.
func TestCallsThroughTheServiceTakeNobodyIn(t *testing.T) {
	for _, newcomer := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			n := membertest.NewNetwork()
			pod := func(name string, addresses ...string) member.Config {
				c := n.Config(name)
				c.MayBeginAlone, c.Logger = true, slog.New(logs)
				viaService(&c, addresses...)
				return c
			}
			a := join(t, pod("a:5000", "a:5000"))
			join(t, pod("b:5000", "x:5000", "a:5000"))
			config := pod("x:5000", "x:5000", "a:5000", "b:5000")
			config.Name = "typo:5000"
			warnings := warningsOf(&config)
			x := join(t, config)
			if newcomer {
				join(t, pod("c:5000", "a:5000", "x:5000"))
			}
			for i := range 240 {
				if own, other := x.Health(), a.Health(); own.Ready || !other.Ready {
					t.Fatalf("after %v, the pod has %+v and a member %+v", time.Duration(i)*fail/4, own, other)
				}
				pass(fail / 4)
			}
			if strings.Count(warnings(), "alone and not ready") != 1 || !strings.Contains(warnings(), "as typo:5000") {
				t.Errorf("want one warning about the name, got:\n%s", warnings())
			}
		})
	}
}

// A rollout that waits for readiness stops here until the wait for a majority is over. There are two quicker ways out.
func TestFirstReplacementOfMostMembersIsNotReady(t *testing.T) {
	for _, forget := range []bool{false, true} {
		check(t, 5, near, func(w *world) {
			w.crash(1, 2, 3, 4)
			pass(10 * fail)
			w.start(1)
			pass(10 * fail)
			w.health(member.Health{CutOff: true, Hears: 2, Of: 5}, 0, 1)
			if forget {
				w.forget(0, 2, 3, 4)
			} else {
				w.start(2)
			}
			w.healthy()
		})
	}
}

// The other half holds members back for longer if they have failed before. These must notice that, however many they are.
func TestNotReadyWhileTheOtherHalfHoldsBack(t *testing.T) {
	needs.Seconds(t)
	for _, c := range []struct {
		members int
		flapped []int
	}{{4, []int{0}}, {6, []int{0, 1}}, {8, []int{0, 1, 2}}, {8, []int{0, 1, 7}}} {
		t.Run(fmt.Sprint(c.flapped, " of ", c.members), func(t *testing.T) {
			check(t, c.members, near, func(w *world) {
				for range 2 {
					w.cutOff(c.flapped...)
					pass(5 * fail)
					w.reunite(c.flapped...)
				}
				defer w.watchReadiness(fail/4, 4*fail)()
				w.split(w.running(), 2, 5*fail)
			})
		})
	}
}

// A split may end when one half has reached its verdicts, and the other has hardly noticed it.
func TestNotReadyAfterAShortSplit(t *testing.T) {
	needs.Minutes(t)
	for length := 10; length < 18; length++ {
		for roundTrip := 150; roundTrip <= 400; roundTrip += 50 {
			p := plan{Members: 6, Seeds: []int{0}, Links: "any", RoundTrip: roundTrip, Steps: []step{
				{Act: "split in half", Who: 40, Many: 1}, // makes the next hold long
				{Act: "split in half", Who: length, Many: 3},
			}}
			for _, problem := range p.run(t) {
				t.Errorf("%+v: %s", p, problem)
			}
		}
	}
}

// Newcomers hold a flapping member back for less long than the others do. Healthy members then have different lists for
// a while, and must stay ready.
func TestReadyAfterTwoMinoritiesReturn(t *testing.T) {
	needs.Seconds(t)
	p := plan{Members: 12, Seeds: []int{0, 1}, Links: "none", Steps: []step{
		{Act: "join through silent seeds", Many: 4},
		{Act: "crash", Many: 5},
		{Act: "replace during a cut", Who: 54, Many: 12, Then: 30},
		{Act: "return in turn", Who: 55, Many: 4},
	}}
	for _, problem := range p.run(t) {
		t.Error(problem)
	}
}
