package protocol_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/internal/nodetest"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

func emission(c *nodetest.Config) { c.Freshness = protocol.Emission }

// Under emission, news of a heartbeat that was sent T_fail ago does not end a suspicion. News of a
// later heartbeat does.
func TestOldNewsDoesNotEndASuspicion(t *testing.T) {
	c := nodetest.NewLone(t, "brr", 3, nil, emission)
	c.Gossips(2, nodetest.Entry(3, 1)) // sent now, as far as the node can tell
	c.At(12 * time.Second)
	c.Effects(protocol.Tick{})
	c.At(25 * time.Second)
	for _, changed := range nodetest.Only[protocol.OpinionChanged](c.Gossips(2, nodetest.Entry(3, 12))) {
		if changed.Peer == nodetest.Numbered(3) {
			t.Errorf("news of 14 s ago changes an opinion: %+v", changed)
		}
	}
	c.At(26 * time.Second)
	c.Gossips(2, nodetest.Entry(3, 20))
	if got, _ := c.Node.FaultVector().Get(nodetest.Numbered(3)); got {
		t.Error("news of 7 s ago does not end the suspicion")
	}
}

// Under emission, a message from a paused peer itself resets the estimate of its clock. Its later
// heartbeats, relayed by others, count from when they were sent.
func TestThePausedAreTimedAnew(t *testing.T) {
	c := nodetest.NewLone(t, "brr", 3, nil, emission)
	c.Gossips(3, nodetest.Entry(3, 1))
	c.At(21 * time.Second) // 3 was paused for 20 s
	c.Gossips(3, nodetest.Entry(3, 2))
	c.At(30 * time.Second)
	c.Gossips(2, nodetest.Entry(2, 30), nodetest.Entry(3, 10)) // sent at 29 s
	c.At(35 * time.Second)
	c.Effects(protocol.Tick{})
	if suspected, _ := c.Node.FaultVector().Get(nodetest.Numbered(3)); suspected {
		t.Error("suspected, though a heartbeat of 6 s ago was told of")
	}
	c.At(40 * time.Second)
	c.Effects(protocol.Tick{})
	if suspected, _ := c.Node.FaultVector().Get(nodetest.Numbered(3)); !suspected {
		t.Error("not suspected, though its last heartbeat was sent 11 s ago")
	}
}

// A vector has the node itself as alive, and leaves out nodes that were only learnt of.
func TestNoOpinionOfTheUnheard(t *testing.T) {
	c := nodetest.NewLone(t, "random", 2, nil, nil)
	const unheard gossip.Address = "unheard:1"
	c.Gossips(2, gossip.DigestEntry{Address: unheard, AppVersion: 1, Generation: 9, Heartbeat: 1})
	v := c.Node.FaultVector()
	if _, has := v.Get(unheard); has {
		t.Errorf("%v has an opinion of %s", v, unheard)
	}
	for i := 1; i <= 2; i++ {
		if suspected, has := v.Get(nodetest.Numbered(i)); suspected || !has {
			t.Errorf("%v, want %d alive", v, i)
		}
	}
	c.At(11 * time.Second)
	c.Effects(protocol.Tick{})
	if suspected, has := c.Node.FaultVector().Get(unheard); !suspected || !has {
		t.Errorf("%v: not suspected T_fail after it was learnt of", c.Node.FaultVector())
	}
}

// A changed opinion is reported in the same step, and one vector reports all changes of a step.
func TestAChangedOpinionIsReportedAtOnce(t *testing.T) {
	c := nodetest.NewLone(t, "rr", 4, nil, nil)
	c.At(9500 * time.Millisecond)
	c.Effects(protocol.Tick{})
	c.At(10 * time.Second)
	reports := nodetest.Only[protocol.ReportVector](c.Effects(protocol.Tick{}))
	if len(reports) != 1 {
		t.Fatalf("%d vectors as three fall silent, want 1", len(reports))
	}
	for i := 2; i <= 4; i++ {
		if suspected, _ := reports[0].Vector.Get(nodetest.Numbered(i)); !suspected {
			t.Errorf("%v: %d is not suspected", reports[0].Vector, i)
		}
	}
	c.At(10*time.Second + time.Millisecond)
	reports = nodetest.Only[protocol.ReportVector](c.Gossips(3, nodetest.Entry(3, 1)))
	if len(reports) != 1 {
		t.Fatalf("%d vectors as one is heard, want 1", len(reports))
	}
	if suspected, _ := reports[0].Vector.Get(nodetest.Numbered(3)); suspected {
		t.Error("still suspected as it is heard")
	}
}

// In crowded clusters vectors are sent with heartbeats, however often opinions change, and the last
// change is always reported. In clusters of up to 64 nodes vectors are sent at once.
func TestVectorsOfCrowdedClusters(t *testing.T) {
	for _, c := range []struct {
		nodes   int
		beat    time.Duration
		vectors int // sent in the second in which all nodes fall silent
		last    time.Duration
	}{
		{64, time.Second, 63, 0},
		{65, time.Second, 1, time.Second},
		{65, 100 * time.Millisecond, 10, 100 * time.Millisecond},
		{999, 100 * time.Millisecond, 10, 100 * time.Millisecond},
		{999, time.Second, 1, time.Second},
	} {
		l := nodetest.NewLone(t, "random", c.nodes, nil, func(config *nodetest.Config) { config.Timing.Heartbeat = c.beat })
		between := time.Second / time.Duration(c.nodes)
		heard := 9 * time.Second
		for i := 2; i <= c.nodes; i++ {
			l.At(heard + time.Duration(i)*between)
			l.Step(protocol.Receive{From: nodetest.Numbered(i), Message: gossip.Gossip{}})
		}
		// The nodes fall silent at different instants of the same second.
		silent := heard + protocol.DefaultTiming().Fail
		vectors, last := 0, gossip.FaultVector(nil)
		var latest time.Duration
		for l.Now = nodetest.Began.Add(silent - time.Millisecond); l.Now.Before(nodetest.Began.Add(silent + 3*time.Second)); l.Now = l.Node.Deadline() {
			effects := l.Effects(protocol.Tick{})
			told := nodetest.Only[protocol.ReportVector](effects)
			if c.nodes > 64 && len(told) > 0 && len(nodetest.Only[protocol.ReportHeartbeat](effects)) == 0 {
				t.Fatalf("%d nodes: a vector without a heartbeat", c.nodes)
			}
			for _, v := range told {
				if !l.Now.After(nodetest.Began.Add(silent + time.Second)) {
					vectors++
				}
				if !slices.Equal(last, v.Vector) {
					latest = l.Now.Sub(nodetest.Began) - silent - time.Second
				}
				last = v.Vector
			}
		}
		if latest > c.last {
			t.Errorf("%d nodes, %v: the last change is told of after %v, want %v at most", c.nodes, c.beat, latest, c.last)
		}
		if vectors < c.vectors || vectors > c.vectors+1 { // one more may be periodic
			t.Errorf("%d nodes, %v: %d vectors in a second, want about %d", c.nodes, c.beat, vectors, c.vectors)
		}
		if !slices.Equal(last, l.Node.FaultVector()) {
			t.Errorf("%d nodes: the last vector told is not the last there is", c.nodes)
		}
	}
}

// In crowded clusters a vector about other nodes than the last one is sent at most once in a gossip
// interval, and no faster than 48 KiB a second.
func TestVectorsAboutOthers(t *testing.T) {
	for _, c := range []struct{ nodes, least, most int }{{65, 10, 11}, {6000, 10, 11}, {12_000, 5, 6}} {
		l := nodetest.NewLone(t, "random", 3, nil, nil)
		fresh := func(n int) (d gossip.Digest) {
			for i := range n {
				d = append(d, gossip.DigestEntry{Address: gossip.Address(fmt.Sprintf("new%05d:1", i)), AppVersion: 1, Generation: 1_700_000_000})
			}
			return d
		}
		l.Gossips(2, fresh(c.nodes)...)
		vectors := 0
		for l.Now.Before(nodetest.Began.Add(30 * time.Second)) {
			l.Now = l.Node.Deadline()
			more := gossip.DigestEntry{Address: gossip.Address(fmt.Sprintf("new%05d:1", c.nodes)), AppVersion: 1, Generation: 1_700_000_000}
			c.nodes++
			vectors += len(nodetest.Only[protocol.ReportVector](l.Gossips(2, more)))
			vectors += len(nodetest.Only[protocol.ReportVector](l.Effects(protocol.Tick{})))
		}
		if vectors < c.least || vectors > c.most {
			t.Errorf("%d nodes: %d vectors in 30 s, want %d to %d", c.nodes, vectors, c.least, c.most)
		}
	}
}

// State maps of crowded clusters are sent with heartbeats, too.
func TestStatesOfCrowdedClusters(t *testing.T) {
	for _, nodes := range []int{64, 65} {
		l := nodetest.NewLone(t, "random", nodes, nil, nil)
		alone, all := 0, 0
		for range 2000 {
			l.Now = l.Node.Deadline()
			effects := l.Effects(protocol.Tick{})
			if n := len(nodetest.Only[protocol.ReportStates](effects)); n > 0 {
				all += n
				if len(nodetest.Only[protocol.ReportHeartbeat](effects)) == 0 {
					alone++
				}
			}
		}
		if all < 10 || (alone > 0) != (nodes == 64) {
			t.Errorf("%d nodes: %d state maps, %d of them without a heartbeat", nodes, all, alone)
		}
	}
}
