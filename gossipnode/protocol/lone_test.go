package protocol_test

import (
	"testing"
	"time"

	"gossiprpc/gossipnode/internal/nodetest"
	"gossiprpc/gossipnode/protocol"
)

// A target is drawn again after T_fail, not later. With three peers and a T_fail of three rounds,
// the targets repeat.
func TestADrawComesBackAfterTFail(t *testing.T) {
	c := nodetest.NewLone(t, "random", 4, nil, func(c *nodetest.Config) { c.Timing.Fail = 3 * c.Timing.Gossip })
	c.Pass(c.Rounds / 2)
	var to []string
	for range 30 {
		to = append(to, c.Targets()...)
		c.AnswerAll()
		for i := 2; i <= 4; i++ {
			c.Hear(i)
		}
		c.Pass(c.Rounds)
	}
	for i := 3; i < len(to); i++ {
		if to[i] != to[i-3] {
			t.Fatalf("rounds of three peers go to %v, want always the same three in turn", to)
		}
	}
	if len(to) != 30 {
		t.Errorf("%d calls in 30 rounds", len(to))
	}
}

// An original that sends a message after it has refused a call can be called again. It is drawn
// first once it has been quiet for a while.
func TestAnOriginalThatSpeaksAgainIsGreeted(t *testing.T) {
	c := nodetest.NewLone(t, "random", 8, map[int]int32{8: 57_600}, nil)
	c.At(c.Rounds/2 - time.Second)
	var rounds []int // rounds that go to the original
	for round := range 30 {
		for i := 2; i <= 7; i++ {
			c.Hear(i)
		}
		c.Pass(time.Second)
		for _, call := range c.Calls {
			if call.To != nodetest.Numbered(8) {
				c.Effects(protocol.Delivered{ID: call.ID})
				continue
			}
			c.Effects(protocol.Failed{ID: call.ID})
			c.Hear(8)
			rounds = append(rounds, round)
		}
		c.Now = c.Now.Add(c.Rounds - time.Second)
	}
	for i := 1; i < len(rounds); i++ {
		if rounds[i]-rounds[i-1] != 3 {
			t.Fatalf("rounds %v go to it, want one in three: it is quiet for longer than T_fail less a round then", rounds)
		}
	}
	if len(rounds) < 9 {
		t.Errorf("rounds %v go to it", rounds)
	}
}

// In a ring a quiet original gets a SYN out of turn, before it is suspected. A quiet node of ours gets none.
func TestAFadingOriginalGetsASynOutOfTurn(t *testing.T) {
	for generation, want := range map[int32]bool{57_600: true, int32(nodetest.Began.Unix()): false} {
		c := nodetest.NewLone(t, "rr", 16, map[int]int32{16: generation}, nil)
		c.Hear(16)
		syns := 0
		for range 3 { // the last round is the only one between T_fail less a round, and T_fail
			c.Pass(c.Rounds - time.Second/2)
			c.AnswerAll()
			for _, call := range c.Calls {
				if call.To == nodetest.Numbered(16) && call.Message.Kind() == "syn" {
					syns++
				}
			}
		}
		if syns > 1 || (syns == 1) != want {
			t.Errorf("generation %d: %d SYNs within T_fail, want one: %v", generation, syns, want)
		}
	}
}
