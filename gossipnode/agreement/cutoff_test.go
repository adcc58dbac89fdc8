package agreement_test

import (
	"fmt"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// The member b is cut off, and misses d. A new process counts d too, unless it also hears an older member that is
// not cut off. So does an old process that has been alone so far.
func TestWhoInheritsMissedMembers(t *testing.T) {
	const old = 1000
	for _, c := range []struct {
		own, third int32 // first heartbeats of the node and of c
		alone      time.Duration
		want       agreement.Status
	}{
		{0, 0, 0, agreement.Suspicion},
		{0, old, 0, agreement.Unknown},
		{old, 0, 0, agreement.Unknown},
		{old, old, 20 * fail, agreement.Suspicion},
	} {
		s := agreement.New(agreement.Config{Self: "a:1", Heartbeat: time.Second, Fail: fail})
		now, columns := time.Unix(1000, 0), []gossip.Address{"b:1", "c:1", "d:1"}
		s.Step(now.Add(-c.alone), agreement.Tick{})
		s.Step(now, agreement.Heard{From: "b:1", Digest: entryOf("d:1", 1)})
		for beat := range int32(2 * fail / time.Second) {
			now = now.Add(time.Second)
			s.Step(now, agreement.Beat{Generation: 1, Heartbeat: c.own + beat})
			s.Step(now, agreement.Heard{
				From: "b:1", Digest: entryOf("b:1", old+beat), Columns: columns,
				Rows: []gossip.Row{{Said: gossip.Bits{0b110}, Suspected: gossip.Bits{0b100}}},
			})
			s.Step(now, agreement.Heard{
				From: "c:1", Digest: entryOf("c:1", c.third+beat), Columns: columns,
				Rows: []gossip.Row{{Said: gossip.Bits{0b011}, Suspected: gossip.Bits{0}}},
			})
		}
		if got, _ := s.Status("d:1"); got != c.want {
			t.Errorf("%+v: d is %v", c, got)
		}
	}
}

// The node reaches none of d to g, so it is cut off. The peers that it reaches are not, and have no opinion of those
// four.
func TestWhoTellsOfAMissedVerdict(t *testing.T) {
	const same, restarted = 1, 2 // generations
	all := []gossip.Address{"b:1", "c:1", "d:1", "e:1", "f:1", "g:1"}
	for _, c := range []struct {
		peers      int
		generation int32
		cause      agreement.Cause
		want       agreement.Status
	}{
		{1, same, agreement.Unexplained, agreement.Dead},
		{1, restarted, agreement.Refused, agreement.Suspicion},
		{2, restarted, agreement.Refused, agreement.Dead},
		{2, restarted, agreement.Unreachable, agreement.Suspicion},
		{2, restarted, agreement.Unexplained, agreement.Suspicion},
	} {
		s, now := agreement.New(agreement.Config{Self: "a:1", Heartbeat: time.Second, Fail: fail}), time.Unix(1000, 0)
		for _, a := range all {
			now = now.Add(time.Second)
			s.Step(now, agreement.Heard{From: a, Digest: entryOf(a, 1)})
		}
		for beat := range int32(10 * fail / time.Second) {
			now = now.Add(time.Second)
			s.Step(now, agreement.Beat{Generation: 1, Heartbeat: beat})
			for _, a := range all[:c.peers] {
				d := entryOf(a, 1000+beat)
				d[0].Generation = c.generation
				s.Step(now, agreement.Heard{
					From: a, Digest: d, Columns: all[:2], Rows: []gossip.Row{{Said: gossip.Bits{0b11}, Suspected: gossip.Bits{0}}},
				})
			}
			for _, a := range all[c.peers:] {
				s.Step(now, agreement.Unanswered{Node: a, Called: now, Cause: c.cause})
			}
		}
		if got, _ := s.Status("d:1"); got != c.want {
			t.Errorf("%+v: d is %v", c, got)
		}
	}
}

func TestBuriedMembersTakeNoRoom(t *testing.T) {
	s, now := agreement.New(agreement.Config{Self: "a:1", Heartbeat: time.Second, Fail: fail}), time.Unix(1000, 0)
	for i := range 3 * agreement.MaxMembers {
		name := gossip.Address(fmt.Sprintf("n%d:1", i))
		s.Step(now, agreement.Heard{From: "b:1", Digest: entryOf(name, 1)})
		s.Step(now, agreement.Forget{Node: name, Bury: true})
	}
	s.Step(now, agreement.Heard{From: "b:1", Digest: entryOf("b:1", 1)})
	for _, want := range []int{2 + 2*agreement.MaxMembers, 2} {
		s.Step(now, agreement.Beat{Generation: 1, Heartbeat: 1})
		if columns, kept := s.Matrix(now, nil).Columns, len(s.Verdicts().Members); len(columns) != 2 || kept != want {
			t.Errorf("%d columns and %d names, want 2 and %d", len(columns), kept, want)
		}
		now = now.Add(25 * time.Hour)
	}
}
