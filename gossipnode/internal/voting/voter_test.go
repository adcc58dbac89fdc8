package voting_test

import (
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/internal/nodetest"
	"gossiprpc/gossipnode/process"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// TestDroppedCallsAreNoSilence fails all calls of one of two nodes that decide by themselves. Only calls that
// were made say that the other node is silent.
func TestDroppedCallsAreNoSilence(t *testing.T) {
	for _, dropped := range []bool{false, true} {
		c := nodetest.NewLone(t, "rr", 2, nil, func(c *nodetest.Config) { c.Votes = process.VotesInRounds })
		c.Step(protocol.Connect{})
		c.Gossips(2, nodetest.Entry(2, 1))
		for range 30 {
			c.Pass(time.Second)
			for _, call := range c.Calls {
				c.Step(protocol.Failed{ID: call.ID, Dropped: dropped})
			}
		}
		verdicts, _ := c.Node.Verdicts()
		if m := verdicts.Members[1]; (m.Status == agreement.Dead) == dropped {
			t.Errorf("dropped %t: %s is considered %s", dropped, m.Node, m.Status)
		}
	}
}

// TestBacklogDelaysSuspicion gives a node one answer after some time, and then none. If that time shows a backlog, the
// node suspects its peer T_fail later than usual.
func TestBacklogDelaysSuspicion(t *testing.T) {
	for name, test := range map[string]struct {
		steps       int
		step        time.Duration
		least, most int // seconds from the answer to the suspicion
	}{
		"an answer within T_fail": {10, time.Second, 5, 8},
		"a later answer":          {11, time.Second, 10, 18},
		"a pause of the node":     {1, 11 * time.Second, 5, 8},
	} {
		c := nodetest.NewLone(t, "rr", 2, nil, func(c *nodetest.Config) { c.Votes = process.VotesInRounds })
		c.Step(protocol.Connect{})
		for c.Gossips(2, nodetest.Entry(2, 1)); len(c.Calls) == 0; {
			c.Pass(time.Second)
		}
		held := c.Calls[0].ID
		for range test.steps {
			c.Pass(test.step)
			for _, call := range c.Calls {
				c.Step(protocol.Delivered{ID: call.ID})
			}
		}
		c.Step(protocol.Delivered{ID: held})
		seconds := 0
		for ; seconds <= test.most; seconds++ {
			if verdicts, _ := c.Node.Verdicts(); verdicts.Members[1].Status != agreement.Running {
				break
			}
			c.Pass(time.Second)
			for _, call := range c.Calls {
				c.Step(protocol.Failed{ID: call.ID})
			}
		}
		if seconds < test.least || seconds > test.most {
			t.Errorf("%s: suspected after %d s, want %d to %d", name, seconds, test.least, test.most)
		}
	}
}

// TestNodeThatHasLeftIsQuiet lets a node leave while another one is silent. Peers that hear of a later heartbeat would
// not believe the farewell.
func TestNodeThatHasLeftIsQuiet(t *testing.T) {
	c := nodetest.NewLone(t, "rr", 2, nil, func(c *nodetest.Config) { c.Votes = process.VotesInRounds })
	c.Step(protocol.Connect{})
	c.Gossips(2, nodetest.Entry(2, 1))
	for range 5 {
		c.Pass(time.Second)
		for _, call := range c.Calls {
			c.Step(protocol.Failed{ID: call.ID})
		}
	}
	c.Step(protocol.Leave{})
	for range 3 {
		if c.Pass(time.Second); len(c.Calls) > 0 {
			t.Errorf("calls after the farewell: %+v", c.Calls)
		}
	}
}

// doubting returns a node of a cluster of n that decides by itself, with rounds of the given length. Node 2 has just
// told it that it doubts all members from 3 on up to the given one. They do not answer.
func doubting(t *testing.T, n, last int, rounds time.Duration) *nodetest.Caller {
	c := nodetest.NewLone(t, "rr", n, nil, func(c *nodetest.Config) { c.Votes, c.Timing.Gossip = process.VotesInRounds, rounds })
	c.Step(protocol.Connect{})
	m := gossip.Matrix{Rows: make([]gossip.Row, n-1)}
	m.Rows[0].Said, m.Rows[0].Suspected = gossip.NewBits(n), gossip.NewBits(n)
	for i := 2; i <= n; i++ {
		m.Digest, m.Columns = append(m.Digest, nodetest.Entry(i, 1)), append(m.Columns, nodetest.Numbered(i))
		m.Rows[0].Said.Add(i - 2)
		if i > 2 && i <= last {
			m.Rows[0].Suspected.Add(i - 2)
			m.Rows[i-2].Age = 5 * time.Second
		}
	}
	c.Step(protocol.Receive{From: nodetest.Numbered(2), Message: gossip.Gossip{Digest: m.Digest}})
	for i := range m.Digest {
		m.Digest[i].Heartbeat++
		m.Digest[i].AppVersion = gossip.AppVersionDeciding
	}
	c.Pass(time.Second)
	c.Step(protocol.Receive{From: nodetest.Numbered(2), Message: m})
	return c
}

// beat lets a heartbeat pass and returns whom the node calls. Only members up to the given one do not answer.
func beat(c *nodetest.Caller, silent int) []gossip.Address {
	c.Pass(time.Second)
	var to []gossip.Address
	for _, call := range c.Calls {
		to = append(to, call.To)
		if call.To > nodetest.Numbered(2) && call.To <= nodetest.Numbered(silent) {
			c.Node.Step(c.Now, protocol.Failed{ID: call.ID})
		} else {
			c.Node.Step(c.Now, protocol.Delivered{ID: call.ID})
		}
	}
	return to
}

// TestSilentMembersAreCalledInTurn lets a peer doubt fifteen members at once. The node calls three of them at each
// heartbeat, and so all of them within five. A random choice left some out for many seconds.
func TestSilentMembersAreCalledInTurn(t *testing.T) {
	const all = 17
	c := doubting(t, all, all, 9*time.Second)
	called := map[gossip.Address]bool{}
	for range 5 {
		for _, to := range beat(c, all) {
			called[to] = true
		}
	}
	delete(called, nodetest.Numbered(2))
	if len(called) != all-2 {
		t.Errorf("called %d of %d silent members within 5 heartbeats: %v", len(called), all-2, called)
	}
}

// TestDoubtsAreToldAtOnce lets a member be silent. Between two rounds the node tells three others of its doubt, unless
// there is a round at each heartbeat.
func TestDoubtsAreToldAtOnce(t *testing.T) {
	for rounds, want := range map[time.Duration]int{time.Second: 1, 9 * time.Second: 3} {
		c := doubting(t, 8, 3, rounds)
		beat(c, 3)
		others := slices.DeleteFunc(beat(c, 3), func(a gossip.Address) bool { return a == nodetest.Numbered(3) })
		if len(others) != want {
			t.Errorf("rounds of %v: gossiped with %v, want %d of them", rounds, others, want)
		}
	}
}

// Node 2 stalls for 5 s while node 3 answers at once. Afterwards a quiet node must not take all answers for slow.
func TestOneStalledPeerDelaysNoSuspicion(t *testing.T) {
	c := nodetest.NewLone(t, "brr", 3, nil, func(c *nodetest.Config) {
		c.Votes, c.Timing, c.Stall = process.VotesQuietly, protocol.LANTiming(), 6*time.Second
	})
	meets(c, 2)
	meets(c, 3)
	var held []uint64
	for range 25 {
		c.Pass(c.Rounds)
		for _, call := range c.Calls {
			if call.To == nodetest.Numbered(2) {
				held = append(held, call.ID)
			} else {
				c.Step(protocol.Delivered{ID: call.ID})
			}
		}
	}
	for _, id := range slices.Backward(held) {
		c.Step(protocol.Delivered{ID: id})
	}
	for range 15 {
		c.Pass(c.Rounds) // nobody answers
	}
	if verdicts, _ := c.Node.Verdicts(); verdicts.Members[2].Status != agreement.Suspicion {
		t.Errorf("node 3 is %s after 3 s of silence", verdicts.Members[2].Status)
	}
}

// Answers that have waited while the node stood still do not make later calls seem in time.
func TestOwnPauseDelaysNoSuspicion(t *testing.T) {
	for rounds := range 10 { // a node at rest has no open call in most rounds
		pauseAfter(t, rounds)
	}
}

func pauseAfter(t *testing.T, rounds int) {
	t.Helper()
	c := nodetest.NewLone(t, "brr", 3, nil, func(c *nodetest.Config) {
		c.Votes, c.Timing, c.Stall = process.VotesQuietly, protocol.LANTiming(), 6*time.Second
	})
	meets(c, 2)
	meets(c, 3)
	for _, took := range append(make([]time.Duration, rounds), 3*time.Second) {
		c.Pass(c.Rounds)
		c.Now = c.Now.Add(took)
		for _, call := range c.Calls {
			c.Step(protocol.Delivered{ID: call.ID})
		}
	}
	for range 15 {
		c.Pass(c.Rounds) // nobody answers
	}
	if verdicts, _ := c.Node.Verdicts(); verdicts.Members[2].Status != agreement.Suspicion {
		t.Errorf("node 3 is %s after 3 s of silence", verdicts.Members[2].Status)
	}
}

// meets delivers the first gossip of a node, and answers all calls that follow from it.
func meets(c *nodetest.Caller, i int) {
	for calls := nodetest.Only[protocol.Send](c.Gossips(i, nodetest.Entry(i, 1))); len(calls) > 0; {
		calls = append(calls[1:], nodetest.Only[protocol.Send](c.Effects(protocol.Delivered{ID: calls[0].ID}))...)
	}
}

// No quick answer may follow the late ones, so the node would seem busy for ever.
func TestQuietNodeCallsItsSeedAfterLateAnswers(t *testing.T) {
	c := nodetest.NewLone(t, "brr", 2, nil, func(c *nodetest.Config) { c.Votes, c.Timing = process.VotesQuietly, protocol.LANTiming() })
	seed := nodetest.Numbered(9)
	meets(c, 2)
	c.Step(protocol.Members{List: []gossip.Address{nodetest.Numbered(1), seed}})
	for round, late := 0, false; !late; round++ {
		c.Pass(c.Rounds)
		for _, call := range c.Calls {
			if call.To == seed {
				continue
			}
			if late = round > 15; late { // by then the rounds no longer go to the seed
				c.Now = c.Now.Add(2 * c.Rounds)
			}
			c.Step(protocol.Delivered{ID: call.ID})
		}
	}
	for range 25 {
		c.Pass(c.Rounds) // nobody answers
		if slices.ContainsFunc(c.Calls, func(call protocol.Send) bool { return call.To == seed }) {
			return
		}
	}
	t.Error("the node has not called its seed for 5 s")
}

// A calm node has no rounds, which would call the seed otherwise.
func TestCalmNodeKeepsCallingAnAbsentSeed(t *testing.T) {
	c := nodetest.NewLone(t, "brr", 2, nil, func(c *nodetest.Config) { c.Votes, c.Timing = process.VotesQuietly, protocol.LANTiming() })
	seed, called := nodetest.Numbered(9), 0
	meets(c, 2)
	c.Step(protocol.Members{List: []gossip.Address{nodetest.Numbered(1), seed}})
	for round := range 300 {
		c.Pass(c.Rounds)
		for _, call := range c.Calls {
			if call.To != seed {
				c.Step(protocol.Delivered{ID: call.ID})
			} else if c.Step(protocol.Failed{ID: call.ID, Refused: true}); round >= 200 {
				called++
			}
		}
	}
	if called < 3 {
		t.Errorf("the node has called its seed %d times in 20 s", called)
	}
}
