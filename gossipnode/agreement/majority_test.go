package agreement_test

import (
	"fmt"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// The member b relays a heartbeat of c, which the node has never heard of.
func TestFirstSight(t *testing.T) {
	for _, c := range []struct {
		age       time.Duration
		suspected byte
		want      agreement.Status
	}{
		{0, 0, agreement.Running},
		{fail - time.Second, 0, agreement.Running},
		{fail, 0, agreement.Unknown},
		{0, 0b10, agreement.Unknown},
	} {
		s := agreement.New(agreement.Config{Self: "a:1", Heartbeat: time.Second, Fail: fail})
		s.Step(time.Unix(1000, 0), agreement.Heard{
			From: "b:1", Digest: append(entryOf("b:1", 5), entryOf("c:1", 5)...), Columns: []gossip.Address{"b:1", "c:1"},
			Rows: []gossip.Row{{Said: gossip.Bits{0b11}, Suspected: gossip.Bits{c.suspected}}, {Age: c.age}},
		})
		if got, _ := s.Status("c:1"); got != c.want {
			t.Errorf("%+v: c is %v", c, got)
		}
	}
}

// A new process hears only b, which suspects three mere names. Unless b is isolated, they have just failed.
func TestOnlyAnIsolatedPeerMakesANewProcessMissNames(t *testing.T) {
	all := []gossip.Address{"a:1", "b:1", "c:1", "d:1", "e:1"}
	for said, isolated := range map[byte]bool{0b11111: false, 0b11101: true} { // an isolated peer leaves itself out
		s, now := agreement.New(agreement.Config{Self: "a:1", Heartbeat: time.Second, Fail: fail}), time.Unix(1000, 0)
		for beat := range int32(2 * fail / time.Second) {
			now = now.Add(time.Second)
			heard := agreement.Heard{From: "b:1", Digest: entryOf("b:1", 2+beat), Columns: all}
			heard.Rows = []gossip.Row{{Said: gossip.Bits{said}, Suspected: gossip.Bits{0b11100}}}
			for _, a := range all[2:] {
				heard.Digest, heard.Rows = append(heard.Digest, entryOf(a, 1)...), append(heard.Rows, gossip.Row{Age: time.Hour})
			}
			s.Step(now, heard)
			s.Step(now, agreement.Beat{Generation: 1, Heartbeat: beat})
		}
		if s.Isolated() != isolated {
			t.Errorf("b is isolated: %t, but the node: %t", isolated, s.Isolated())
		}
	}
}

// A partition leaves the node with b, and both accuse c. The node has not called d yet, and still counts it as heard.
func TestAVerdictNeedsNewSignsOfLifeFromAQuorum(t *testing.T) {
	all := []gossip.Address{"a:1", "b:1", "c:1", "d:1"}
	for quorum, want := range map[int]agreement.Status{2: agreement.Dead, 3: agreement.Suspicion} {
		s := agreement.New(agreement.Config{Self: "a:1", Heartbeat: time.Second, Fail: fail, Quorum: quorum})
		now := time.Unix(1000, 0)
		for _, a := range all[1:] {
			s.Step(now, agreement.Heard{From: a, Digest: entryOf(a, 1)})
		}
		for beat := range int32(2 * fail / time.Second) {
			now = now.Add(time.Second)
			s.Step(now, agreement.Beat{Generation: 1, Heartbeat: beat})
			s.Step(now, agreement.Unanswered{Node: "c:1", Called: now, Cause: agreement.Refused})
			s.Step(now, agreement.Heard{
				From: "b:1", Digest: entryOf("b:1", 2+beat), Columns: all,
				Rows: []gossip.Row{{Said: gossip.Bits{0b1111}, Suspected: gossip.Bits{0b0100}}},
			})
		}
		if got, _ := s.Status("c:1"); got != want {
			t.Errorf("quorum %d: c is %v, want %v", quorum, got, want)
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
