package agreement_test

import (
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// TestVoteOfARecoveringMember declares f failed, and in one case g. Then f comes back, and c, d and e fall silent.
// The members a, b and f are one half only if g does not exist. Otherwise g may run beside c, d and e.
func TestVoteOfARecoveringMember(t *testing.T) {
	for _, c := range []struct {
		failed []gossip.Address
		want   agreement.Status // of c
	}{
		{[]gossip.Address{"f:1"}, agreement.Dead},
		{[]gossip.Address{"f:1", "g:1"}, agreement.Suspicion},
	} {
		s := agreement.New(agreement.Config{Self: "a:1", Heartbeat: time.Second, Fail: fail, Recover: time.Hour})
		now, heartbeat := time.Unix(1000, 0), int32(0)
		play := func(speaking, silent []gossip.Address) { // those that speak accuse the silent ones
			all := gossip.NewBits(len(silent))
			for i := range silent {
				all.Add(i)
			}
			for range 2 * fail / time.Second {
				now, heartbeat = now.Add(time.Second), heartbeat+1
				s.Step(now, agreement.Beat{Generation: 1, Heartbeat: heartbeat})
				for _, a := range silent {
					s.Step(now, agreement.Unanswered{Node: a, Called: now, Cause: agreement.Refused})
				}
				for _, a := range speaking {
					rows := []gossip.Row{{Said: all, Suspected: all}}
					s.Step(now, agreement.Heard{From: a, Digest: entryOf(a, heartbeat), Columns: silent, Rows: rows})
				}
			}
		}
		healthy := []gossip.Address{"b:1", "c:1", "d:1", "e:1"}
		play(slices.Concat(healthy, c.failed), nil)
		play(healthy, c.failed)
		play([]gossip.Address{"b:1", "f:1"}, healthy[1:])
		if held, _ := s.Status("f:1"); held != agreement.Dead {
			t.Fatalf("after %v have failed, f is %v, want it held", c.failed, held)
		}
		if got, _ := s.Status("c:1"); got != c.want {
			t.Errorf("after %v have failed, c is %v, want %v", c.failed, got, c.want)
		}
	}
}
