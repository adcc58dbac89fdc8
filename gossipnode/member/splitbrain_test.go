package member_test

import (
	"testing"
	"time"

	"gossiprpc/gossipnode/member"
)

// hasMajority is the way in which programs without a Quorum avoid split brain, as the manual of 1.2.0 advised.
func hasMajority(cluster *member.Cluster, replicas int) bool {
	alive := 0
	for _, m := range cluster.Members() {
		if m.Alive() {
			alive++
		}
	}
	return alive > replicas/2
}

// TestCountingAliveMembersAvoidsSplitBrain splits eight members, and restarts one on each side. Only a side of five may
// act, also after the small side has stopped waiting.
func TestCountingAliveMembersAvoidsSplitBrain(t *testing.T) {
	const replicas = 8
	for _, small := range []int{3, 4} {
		problems := inWorld(t, replicas, []int{0, 7}, near, func(w *world) {
			w.excuse(time.Hour, w.running()...) // equal halves declare each other failed
			var side []string
			for i := range small {
				side = append(side, numbered(i))
			}
			w.Cut(side...)
			pass(15 * fail)
			for _, i := range []int{1, 6} {
				w.crash(i)
				w.start(i)
				w.excuse(time.Hour, i)
			}
			pass(40 * fail)
			for i, s := range w.slots {
				if got, want := hasMajority(s.cluster, replicas), small == 3 && i >= small; got != want {
					w.errorf("%s may act: %v, want %v", numbered(i), got, want)
				}
			}
			for _, i := range []int{1, 6} { // the reason why the count must come from the configuration
				if c := w.slots[i].cluster; small == 4 && !hasMajority(c, len(c.Members())) {
					w.errorf("%s lists the other half: %v", numbered(i), c.Members())
				}
			}
		})
		for _, problem := range problems {
			t.Errorf("%d and %d members: %s", small, replicas-small, problem)
		}
	}
}
