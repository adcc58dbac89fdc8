package protocol_test

import (
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/internal/nodetest"
	"gossiprpc/gossipnode/protocol"
)

func phi(c *nodetest.Config) {
	c.Detector = detector.Settings{Rule: detector.Phi, Threshold: 2}
}

// With phi a node that is heard of often is suspected after a shorter silence than one that is heard
// of seldom. Under random gossip hearsay counts too.
func TestPhiLearnsHowOftenANodeIsHeardOf(t *testing.T) {
	c := nodetest.NewLone(t, "random", 4, nil, phi)
	for second := 1; second <= 120; second++ {
		c.At(time.Duration(second) * time.Second)
		if second%3 == 0 {
			c.Gossips(2, nodetest.Entry(2, int32(second)))
		}
		if second%12 == 0 {
			c.Gossips(2, nodetest.Entry(2, int32(second)), nodetest.Entry(3, int32(second)))
		}
	}
	suspectedAfter := map[string]time.Duration{}
	for silence := time.Second; silence <= 50*time.Second; silence += time.Second {
		c.At(120*time.Second + silence)
		for _, changed := range nodetest.Only[protocol.OpinionChanged](c.Effects(protocol.Tick{})) {
			suspectedAfter[shortName(changed.Peer)] = silence
		}
	}
	often, seldom := suspectedAfter["2"], suspectedAfter["3"]
	if often < 4*time.Second || often > 10*time.Second || seldom < 13*time.Second || seldom > 30*time.Second {
		t.Errorf("news every 3 s: suspected after %v; every 12 s: after %v", often, seldom)
	}
}

// A shorter patience after regular news may make a suspicion due earlier than all others.
func TestPhiWakesTheNodeInTime(t *testing.T) {
	c := nodetest.NewLone(t, "rr", 3, nil, phi)
	for second := 3; second <= 90; second += 3 {
		c.At(time.Duration(second) * time.Second)
		c.Gossips(2, nodetest.Entry(2, int32(second)))
	}
	var due time.Time
	for e := range c.Node.Endpoints() {
		if e.Address == nodetest.Numbered(2) {
			due = e.Due
		}
	}
	for !c.Now.After(due) {
		c.Now = c.Node.Deadline()
		if c.Now.After(due) {
			t.Fatalf("the next tick is at %v, after the suspicion that is due at %v", c.Now.Sub(nodetest.Began), due.Sub(nodetest.Began))
		}
		for _, changed := range nodetest.Only[protocol.OpinionChanged](c.Effects(protocol.Tick{})) {
			if changed.Peer == nodetest.Numbered(2) {
				return
			}
		}
	}
	t.Error("not suspected when due")
}

// A low threshold can make the suspicion of a newcomer due before T_fail has passed, while the node is more
// patient with all others.
func TestPhiSuspectsANewcomerInTime(t *testing.T) {
	c := nodetest.NewLone(t, "rr", 2, nil, func(c *nodetest.Config) {
		c.Detector = detector.Settings{Rule: detector.Phi, Threshold: detector.LeastThreshold}
	})
	for second := 30; second <= 120; second += 30 {
		c.At(time.Duration(second) * time.Second)
		c.Gossips(2, nodetest.Entry(2, int32(second)))
	}
	c.At(150 * time.Second)
	c.Gossips(2, nodetest.Entry(2, 150), nodetest.Entry(3, 1))
	for e := range c.Node.Endpoints() {
		if e.Address == nodetest.Numbered(3) {
			c.Now = e.Due
		}
	}
	for _, changed := range nodetest.Only[protocol.OpinionChanged](c.Effects(protocol.Tick{})) {
		if changed.Peer == nodetest.Numbered(3) && changed.Suspected {
			return
		}
	}
	t.Errorf("the newcomer is not suspected when due, after %v", c.Now.Sub(nodetest.Began)-150*time.Second)
}

func TestSequenceCheckRefusesPhi(t *testing.T) {
	scrr, _ := protocol.ByName("scrr")
	p := protocol.DefaultParameters(scrr)
	p.Detector = detector.Settings{Rule: detector.Phi, Threshold: 2}
	const want = "detector phi: scrr suspects nodes by their slots, want one of random, rr, brr"
	if err := p.Validate(); err == nil || !strings.HasPrefix(err.Error(), want) || strings.Count(err.Error(), "scrr") > 1 {
		t.Errorf("%v, want %s", err, want)
	}
	p.Detector.Threshold = 99
	if p.Protocol, _ = protocol.ByName("rr"); p.Validate() == nil || !strings.Contains(p.Validate().Error(), "0.5 to 16") {
		t.Errorf("%v, want the limits of the threshold", p.Validate())
	}
}
