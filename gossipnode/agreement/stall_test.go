package agreement_test

import (
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// TestStall lets a call c in vain once a second. T_fail is 10 s and Stall is 30 s. The verdict needs the vote of b.
func TestStall(t *testing.T) {
	const never = 100
	for name, c := range map[string]struct {
		refused, votes [2]int32 // the first and the last second in which c refuses calls, and in which b votes
		want           int32    // the second of the verdict
	}{
		"refusals":                     {[2]int32{0, never}, [2]int32{0, never}, 10},
		"timeouts":                     {[2]int32{never, never}, [2]int32{0, never}, 30},
		"a crash during a stall":       {[2]int32{15, never}, [2]int32{0, never}, 15},
		"refusals and then timeouts":   {[2]int32{0, 8}, [2]int32{0, never}, 30},
		"b suspects c only later":      {[2]int32{never, never}, [2]int32{18, never}, 38},
		"a is cut off during the wait": {[2]int32{never, never}, [2]int32{0, 24}, never},
	} {
		s, began := amongBAndC(agreement.Config{Self: "a:1", Heartbeat: time.Second, Fail: fail, Stall: 3 * fail})
		second := int32(0)
		for ; second < never; second++ {
			now := began.Add(time.Duration(second) * time.Second)
			during := func(span [2]int32) bool { return span[0] <= second && second <= span[1] }
			cause := agreement.Unexplained
			if during(c.refused) {
				cause = agreement.Refused
			}
			s.Step(now, agreement.Unanswered{Node: "c:1", Called: now, Cause: cause})
			if during(c.votes) {
				s.Step(now, voteAgainstC(2+second))
			}
			if status, _ := s.Status("c:1"); status == agreement.Dead {
				break
			}
		}
		if second != c.want {
			t.Errorf("%s: verdict in second %d, want %d", name, second, c.want)
		}
	}
}

// TestOutage lets knocks at c get no connection. Outage is 15 s.
func TestOutage(t *testing.T) {
	for name, c := range map[string]struct{ accepted, votes, want int32 }{
		"no knock is accepted":  {-1, 0, 15},
		"one knock is accepted": {7, 0, 30},
		"b votes much later":    {-1, 50, 55},
	} {
		s, began := amongBAndC(agreement.Config{
			Self: "a:1", Heartbeat: time.Second, Fail: fail, Outage: 15 * time.Second, Stall: 3 * fail,
		})
		second := int32(0)
		for ; second < 100; second++ {
			now := began.Add(time.Duration(second) * time.Second)
			s.Step(now, agreement.Unanswered{Node: "c:1", Called: now, Cause: agreement.Unreachable})
			if second == c.accepted {
				s.Step(now, agreement.Accepted{Node: "c:1"})
			}
			if second >= c.votes {
				s.Step(now, voteAgainstC(2+second))
			}
			if status, _ := s.Status("c:1"); status == agreement.Dead {
				break
			}
		}
		if second != c.want {
			t.Errorf("%s: verdict in second %d, want %d", name, second, c.want)
		}
	}
}

// TestOwnStall stalls node a for 6 s while c hangs. Without that, the verdict would come in second 30. T_fail is 10 s.
func TestOwnStall(t *testing.T) {
	// last is the last step before the stall, and calls the first call after it.
	for name, c := range map[string]struct{ last, calls, want int32 }{
		"a short silence begins anew":      {9, 15, 45},
		"a long silence goes on":           {10, 16, 36},
		"the wait would end in the stall":  {29, 35, 36},
		"no call has failed since a stall": {29, 39, 39},
	} {
		s, began := amongBAndC(agreement.Config{Self: "a:1", Heartbeat: time.Second, Fail: fail, Stall: 3 * fail})
		second := int32(0)
		for ; second < 100; second++ {
			if second == c.last+1 {
				second = c.last + 6
			}
			now := began.Add(time.Duration(second) * time.Second)
			if second <= c.last || second >= c.calls {
				s.Step(now, agreement.Unanswered{Node: "c:1", Called: now})
			}
			s.Step(now, voteAgainstC(2+second))
			if status, _ := s.Status("c:1"); status == agreement.Dead {
				break
			}
		}
		if second != c.want {
			t.Errorf("%s: verdict in second %d, want %d", name, second, c.want)
		}
	}
}

// TestVotesFromBeforeAStall stalls node a just before its verdict about c. The next vote of b comes late.
func TestVotesFromBeforeAStall(t *testing.T) {
	s, began := amongBAndC(agreement.Config{Self: "a:1", Heartbeat: time.Second, Fail: fail})
	at := func(second int32) time.Time { return began.Add(time.Duration(second) * time.Second) }
	for second := int32(1); second <= 10; second++ {
		s.Step(at(second), agreement.Unanswered{Node: "c:1", Called: at(second)})
	}
	s.Step(at(11), voteAgainstC(2))
	s.Step(at(60), agreement.Tick{})
	s.Step(at(61), agreement.Unanswered{Node: "c:1", Called: at(61)})
	if status, _ := s.Status("c:1"); status == agreement.Dead {
		t.Error("a has given a verdict on votes from before its stall")
	}
	s.Step(at(62), voteAgainstC(3))
	if status, _ := s.Status("c:1"); status != agreement.Dead {
		t.Errorf("after a new vote c is %v, want a verdict", status)
	}
}

// TestAgeAfterAPause pauses node a for a minute. The gossip that a reads next may have waited for all that time.
func TestAgeAfterAPause(t *testing.T) {
	s := agreement.New(agreement.Config{Self: "a:1", Heartbeat: time.Second, Fail: fail})
	began := time.Unix(1000, 0)
	s.Step(began, agreement.Beat{Generation: 1, Heartbeat: 1})
	for i, c := range []struct{ readAt, wantAge time.Duration }{
		{time.Second, 0},
		{61 * time.Second, time.Minute},
		{62 * time.Second, 0}, // all that has waited is read by now
	} {
		now, news := began.Add(c.readAt), entryOf("b:1", int32(i+1))
		s.Step(now, agreement.Heard{From: "b:1", Digest: news})
		if age := s.Matrix(now, news).Rows[0].Age; age != c.wantAge {
			t.Errorf("news that is read after %v is passed on with the age %v, want %v", c.readAt, age, c.wantAge)
		}
	}
}

// amongBAndC returns a node that has just heard of b and c, and the time of that. b suspects c.
func amongBAndC(c agreement.Config) (*agreement.State, time.Time) {
	s, began := agreement.New(c), time.Unix(1000, 0)
	s.Step(began, agreement.Beat{Generation: 1, Heartbeat: 1})
	s.Step(began, agreement.Heard{From: "c:1", Digest: entryOf("c:1", 1)})
	s.Step(began, voteAgainstC(1))
	return s, began
}

func entryOf(a gossip.Address, heartbeat int32) gossip.Digest {
	return gossip.Digest{{Address: a, AppVersion: gossip.AppVersionDeciding, Generation: 1, Heartbeat: heartbeat}}
}

// voteAgainstC returns gossip in which b suspects c.
func voteAgainstC(heartbeat int32) agreement.Heard {
	c := gossip.NewBits(1)
	c.Add(0)
	return agreement.Heard{
		From: "b:1", Digest: entryOf("b:1", heartbeat),
		Columns: []gossip.Address{"c:1"}, Rows: []gossip.Row{{Said: c, Suspected: c}},
	}
}
