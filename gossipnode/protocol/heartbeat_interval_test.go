package protocol_test

import (
	"testing"
	"time"

	"gossiprpc/gossipnode/internal/nodetest"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// A peer with another heartbeat interval is reported once, after three measurements. A peer with
// about the same interval as the node is not reported.
func TestAnotherPaceIsToldOfOnce(t *testing.T) {
	for interval, times := range map[time.Duration]int{
		500 * time.Millisecond: 1, 800 * time.Millisecond: 0, time.Second: 0, 1300 * time.Millisecond: 0, 2 * time.Second: 1,
	} {
		c := nodetest.NewLone(t, "rr", 2, nil, nil)
		told := 0
		for after := time.Duration(0); after < 10*time.Minute; after += 4 * time.Second {
			c.At(after)
			said := nodetest.Only[protocol.PaceMismatch](c.Gossips(2, nodetest.Entry(2, int32(after/interval))))
			told += len(said)
			for _, s := range said {
				if s.Peer != nodetest.Numbered(2) || s.Observed < interval*9/10 || s.Observed > interval*11/10 {
					t.Errorf("says %+v of a peer that beats every %v", s, interval)
				}
				if after < time.Minute {
					t.Errorf("says so after only %v: it may have been a pause", after)
				}
			}
		}
		if told != times {
			t.Errorf("a heartbeat every %v is told of %d times, want %d", interval, told, times)
		}
	}
}

// An interval of exactly 3/2 or 2/3 of the node's own is not reported.
func TestTheEdgesOfThePace(t *testing.T) {
	for interval, told := range map[time.Duration]int{
		1500 * time.Millisecond: 0, 1501 * time.Millisecond: 1, time.Second * 2 / 3: 0, 666 * time.Millisecond: 1,
	} {
		c := nodetest.NewLone(t, "rr", 2, nil, nil)
		n := 0
		for beats := int32(0); beats <= 180; beats += 60 {
			c.At(time.Duration(beats) * interval)
			n += len(nodetest.Only[protocol.PaceMismatch](c.Gossips(2, nodetest.Entry(2, beats))))
		}
		if n != told {
			t.Errorf("a heartbeat every %v is told of %d times, want %d", interval, n, told)
		}
	}
}

// A Python node keeps its generation when it restarts, and counts its heartbeat from 0. The node measures its new
// interval, although it keeps the old heartbeat as the latest one.
func TestPaceOfARestartedPythonNode(t *testing.T) {
	for _, life := range []time.Duration{10 * time.Second, 5 * time.Minute} {
		for interval, want := range map[time.Duration]int{time.Second: 0, 2 * time.Second: 1} {
			c := nodetest.NewLone(t, "rr", 2, map[int]int32{2: 57_600}, nil)
			var said []protocol.PaceMismatch
			for after := time.Duration(0); after < 2*life+2*time.Minute; after += 4 * time.Second {
				own := gossip.DigestEntry{Address: nodetest.Numbered(2), AppVersion: 1, Generation: 57_600}
				if own.Heartbeat = 100 + int32(after/time.Second); after >= life {
					own.Heartbeat = int32((after - life) / interval)
				}
				c.At(after)
				said = append(said, nodetest.Only[protocol.PaceMismatch](c.Gossips(2, own))...)
			}
			if len(said) != want || want == 1 && said[0].Observed != interval {
				t.Errorf("a heartbeat every %v after a life of %v: warnings %+v, want %d", interval, life, said, want)
			}
		}
	}
}

// A pause of the node itself makes one measurement too long, and the next one too short.
func TestOwnPausesAreNoOtherInterval(t *testing.T) {
	c := nodetest.NewLone(t, "rr", 2, nil, nil)
	for i := range 10 {
		sent := time.Duration(i) * 45 * time.Second
		c.At(sent + time.Duration(i%2)*25*time.Second)
		if said := nodetest.Only[protocol.PaceMismatch](c.Gossips(2, nodetest.Entry(2, int32(sent/time.Second)))); len(said) > 0 {
			t.Errorf("measurement %d: %+v", i, said)
		}
	}
}

// In a large cluster state maps are sent less often than vectors, so that they stay below 64 KiB a
// second.
func TestStateMapsAreLimited(t *testing.T) {
	for n, want := range map[int]int{8: 20, 1000: 5} { // 1000 states take 12.5 s
		c := nodetest.NewLone(t, "rr", n, nil, nil)
		states, vectors := 0, 0
		for end := nodetest.Began.Add(time.Minute); c.Now.Before(end); c.Now = c.Node.Deadline() {
			effects := c.Effects(protocol.Tick{})
			states += len(nodetest.Only[protocol.ReportStates](effects))
			vectors += len(nodetest.Only[protocol.ReportVector](effects))
			for _, call := range nodetest.Only[protocol.Send](effects) {
				c.Effects(protocol.Delivered{ID: call.ID})
			}
		}
		if states < want-1 || states > want+1 || vectors < 19 {
			t.Errorf("%d nodes: %d state maps and %d vectors in a minute, want about %d and 20", n, states, vectors, want)
		}
	}
}

// A wall clock that is set back across a round boundary does not repeat a round.
func TestAClockThatSlipsBack(t *testing.T) {
	c := nodetest.NewLone(t, "rr", 4, nil, nil)
	c.Pass(c.Rounds/2 + 10*time.Millisecond)
	if len(c.Calls) != 1 {
		t.Fatalf("%d calls in the round, want 1", len(c.Calls))
	}
	c.AnswerAll()
	for _, slip := range []time.Duration{-50 * time.Millisecond, 60 * time.Millisecond} {
		c.Pass(slip)
		if len(c.Calls) > 0 {
			t.Errorf("the clock is set by %v, and %v are called again", slip, c.Targets())
		}
	}
	c.Step(protocol.Receive{From: nodetest.Numbered(2), Message: gossip.Gossip{}})
	c.Pass(c.Rounds)
	if len(c.Calls) != 1 {
		t.Errorf("%d calls in the next round, want 1", len(c.Calls))
	}
}
