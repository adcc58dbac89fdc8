package agreement_test

import (
	"math"
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// pair returns a node of a cluster of two, which has heard of the other node, b.
func pair(now time.Time, heartbeat time.Duration) *agreement.State {
	s := agreement.New(agreement.Config{Self: "a:1", Heartbeat: heartbeat, Fail: fail})
	s.Step(now, agreement.Beat{Generation: 1, Heartbeat: 1})
	s.Step(now, agreement.Heard{From: "b:1", Digest: gossip.Digest{
		{Address: "b:1", AppVersion: gossip.AppVersionDeciding, Generation: 1, Heartbeat: 1},
	}})
	return s
}

func isFailed(events []agreement.Event) bool {
	for _, e := range events {
		if e.Kind == agreement.Failed {
			return true
		}
	}
	return false
}

// TestCallFromBeforeAPause lets a node stand still while a call is under way. The call fails as soon as the node
// goes on, and says nothing about the other node.
func TestCallFromBeforeAPause(t *testing.T) {
	now := time.Unix(1000, 0)
	s := pair(now, time.Second)
	called := now.Add(time.Second)
	s.Step(called, agreement.Beat{Generation: 1, Heartbeat: 2})
	if isFailed(s.Step(called.Add(time.Minute), agreement.Unanswered{Node: "b:1", Called: called})) {
		t.Error("a call from before the pause has led to a verdict")
	}
}

// TestRareHeartbeats checks that a node whose heartbeats are further apart than half of T_fail keeps its doubts.
func TestRareHeartbeats(t *testing.T) {
	const heartbeat = fail * 3 / 4
	now := time.Unix(1000, 0)
	s := pair(now, heartbeat)
	for i := range int32(4) {
		now = now.Add(heartbeat)
		if isFailed(s.Step(now, agreement.Beat{Generation: 1, Heartbeat: 2 + i})) {
			return
		}
		s.Step(now, agreement.Unanswered{Node: "b:1", Called: now})
		if due, ok := s.Deadline(); ok && due.Before(now.Add(heartbeat)) {
			late := due.Add(time.Millisecond) // as all timers are
			if isFailed(s.Step(late, agreement.Tick{})) {
				return
			}
		}
	}
	t.Error("no verdict about a node that never answers")
}

// TestRowFromBeforeTheFirstHeartbeat sends a row that cannot exist. Its number would wrap around, and all true rows
// would look older.
func TestRowFromBeforeTheFirstHeartbeat(t *testing.T) {
	now := time.Unix(1000, 0)
	s := pair(now, time.Second)
	b := gossip.DigestEntry{Address: "b:1", AppVersion: gossip.AppVersionDeciding, Generation: 1}
	tell := func(heartbeat, behind int32) {
		b.Heartbeat = heartbeat
		s.Step(now, agreement.Heard{
			From: "b:1", Digest: gossip.Digest{b}, Columns: []gossip.Address{"a:1", "b:1"},
			Rows: []gossip.Row{{Behind: behind, Said: gossip.Bits{3}, Suspected: gossip.Bits{0}}},
		})
	}
	tell(math.MinInt32, 1)
	tell(2, 0)
	if row := s.Matrix(now, gossip.Digest{b}).Rows[0]; row.Said == nil {
		t.Error("the true row is not passed on")
	}
}

// TestTheUnnoticedAreCalled lets two members be silent. Nobody's rounds lead to the second one, and the node alone
// cannot declare the first one failed. Nevertheless the second one gets its call.
func TestTheUnnoticedAreCalled(t *testing.T) {
	now := time.Unix(1000, 0)
	s := pair(now, time.Second)
	s.Step(now, agreement.Heard{From: "c:1", Digest: gossip.Digest{
		{Address: "c:1", AppVersion: gossip.AppVersionDeciding, Generation: 1, Heartbeat: 1},
	}})
	called := false
	for i := range int32(3 * fail / time.Second) {
		now = now.Add(time.Second)
		s.Step(now, agreement.Beat{Generation: 1, Heartbeat: 2 + i})
		s.Step(now, agreement.Unanswered{Node: "b:1", Called: now})
		doubtful, _ := s.ToProbe()
		called = called || slices.Contains(doubtful, "c:1")
	}
	if !called {
		t.Error("the node has not called c, which it has not heard for three T_fail")
	}
}

// The node may miss that b has cleared c and accuses it anew. So it calls c again if the accusation lasts for T_fail.
func TestLastingAccusation(t *testing.T) {
	s := agreement.New(agreement.Config{Self: "a:1", Heartbeat: time.Second, Fail: fail})
	began := time.Unix(1000, 0)
	s.Step(began, agreement.Heard{From: "c:1", Digest: entryOf("c:1", 1)})
	s.Step(began, voteAgainstC(1))
	s.Step(began, agreement.Answered{Node: "c:1"})
	for second := range int32(13) {
		passed := time.Duration(second) * time.Second
		s.Step(began.Add(passed), voteAgainstC(2+second))
		if called, _ := s.ToProbe(); (len(called) > 0) != (passed > fail) {
			t.Errorf("%v after c has answered, the node calls %v", passed, called)
		}
	}
}
