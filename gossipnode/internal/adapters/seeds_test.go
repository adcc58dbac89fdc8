package adapters_test

import (
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/internal/nodetest"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// refuseSeeds lets time pass, and refuses all calls to the seeds. It returns the targets of these calls.
func refuseSeeds(c *nodetest.Caller, seeds []gossip.Address, d time.Duration) (called []gossip.Address) {
	for end := c.Now.Add(d); c.Now.Before(end); c.Pass(c.Node.Deadline().Sub(c.Now)) {
		for _, call := range c.Calls {
			if slices.Contains(seeds, call.To) {
				called = append(called, call.To)
				c.Effects(protocol.Failed{ID: call.ID, Refused: true})
			}
		}
	}
	return called
}

func TestSeedsAreCalledButAreNoMembers(t *testing.T) {
	var seeds []gossip.Address
	for i := range 40 {
		seeds = append(seeds, nodetest.Numbered(100+i))
	}
	for _, name := range []string{"swim", "all-to-all"} {
		for peers, perFail := range []int{len(seeds), 1} {
			c := nodetest.NewLone(t, name, 1+peers, nil, func(c *nodetest.Config) { c.Seeds = seeds })
			if first := refuseSeeds(c, seeds, 2*time.Second); !slices.Equal(first, seeds) {
				t.Errorf("%s, %d peers: the first calls go to %v, want each seed once", name, peers, first)
			}
			refuseSeeds(c, seeds, time.Minute)
			if later := refuseSeeds(c, seeds, 100*time.Second); len(later) != 10*perFail {
				t.Errorf("%s, %d peers: %d calls in 10 T_fail, want %d", name, peers, len(later), 10*perFail)
			}
			if c.Node.Known() != peers {
				t.Errorf("%s: the node knows %d others, want %d", name, c.Node.Known(), peers)
			}
			c.Step(protocol.Leave{})
			refuseSeeds(c, seeds, time.Millisecond) // its farewells
			if late := refuseSeeds(c, seeds, time.Minute); len(late) > 0 {
				t.Errorf("%s: calls to %v after the node has left", name, late)
			}
		}
	}
}

// A seed lists a node from its first ping on, even if the node has not got the reply yet.
func TestSwimTellsItsSeedsIfItLeavesWhileJoining(t *testing.T) {
	seeds := []gossip.Address{nodetest.Numbered(100), nodetest.Numbered(101)}
	c := nodetest.NewLone(t, "swim", 1, nil, func(c *nodetest.Config) { c.Seeds = seeds })
	var told []gossip.Address
	for _, effect := range c.Effects(protocol.Leave{}) {
		if call, ok := effect.(protocol.Send); ok && call.Message.(gossip.Probe).Updates[0].Status == gossip.Left {
			told = append(told, call.To)
		}
	}
	if !slices.Equal(told, seeds) {
		t.Errorf("it has told %v, want %v", told, seeds)
	}
}

func TestSwimCallsASeedThatHasLeft(t *testing.T) {
	seeds := []gossip.Address{nodetest.Numbered(2)}
	c := nodetest.NewLone(t, "swim", 2, nil, func(c *nodetest.Config) { c.Seeds = seeds })
	left := gossip.Update{Member: seeds[0], Status: gossip.Left, Incarnation: uint64(nodetest.Began.Unix()) << 32}
	c.Step(protocol.Receive{From: seeds[0], Message: gossip.Probe{Type: gossip.PingAck, Updates: []gossip.Update{left}}})
	if len(refuseSeeds(c, seeds, time.Minute)) == 0 {
		t.Error("the seed gets no call, so it would stay alone after a restart")
	}
}
