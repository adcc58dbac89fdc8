package protocol_test

import (
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// refuseSeeds lets time pass, and refuses all calls to the seeds. It returns the targets of these calls.
func (c *caller) refuseSeeds(seeds []gossip.Address, d time.Duration) (called []gossip.Address) {
	for end := c.now.Add(d); c.now.Before(end); c.pass(c.node.Deadline().Sub(c.now)) {
		for _, call := range c.calls {
			if slices.Contains(seeds, call.To) {
				called = append(called, call.To)
				c.effects(protocol.Failed{ID: call.ID, Refused: true})
			}
		}
	}
	return called
}

func TestSeedsAreCalledButAreNoMembers(t *testing.T) {
	var seeds []gossip.Address
	for i := range 40 {
		seeds = append(seeds, numbered(100+i))
	}
	for _, name := range []string{"swim", "all-to-all"} {
		for peers, perFail := range []int{len(seeds), 1} {
			c := newLone(t, name, 1+peers, nil, func(c *protocol.Config) { c.Seeds = seeds })
			if first := c.refuseSeeds(seeds, 2*time.Second); !slices.Equal(first, seeds) {
				t.Errorf("%s, %d peers: the first calls go to %v, want each seed once", name, peers, first)
			}
			c.refuseSeeds(seeds, time.Minute)
			if later := c.refuseSeeds(seeds, 100*time.Second); len(later) != 10*perFail {
				t.Errorf("%s, %d peers: %d calls in 10 T_fail, want %d", name, peers, len(later), 10*perFail)
			}
			if c.node.Known() != peers {
				t.Errorf("%s: the node knows %d others, want %d", name, c.node.Known(), peers)
			}
			c.step(protocol.Leave{})
			c.refuseSeeds(seeds, time.Millisecond) // its farewells
			if late := c.refuseSeeds(seeds, time.Minute); len(late) > 0 {
				t.Errorf("%s: calls to %v after the node has left", name, late)
			}
		}
	}
}

// A seed lists a node from its first ping on, even if the node has not got the reply yet.
func TestSwimTellsItsSeedsIfItLeavesWhileJoining(t *testing.T) {
	seeds := []gossip.Address{numbered(100), numbered(101)}
	c := newLone(t, "swim", 1, nil, func(c *protocol.Config) { c.Seeds = seeds })
	var told []gossip.Address
	for _, effect := range c.effects(protocol.Leave{}) {
		if call, ok := effect.(protocol.Send); ok && call.Message.(gossip.Probe).Updates[0].Status == gossip.Left {
			told = append(told, call.To)
		}
	}
	if !slices.Equal(told, seeds) {
		t.Errorf("it has told %v, want %v", told, seeds)
	}
}

func TestSwimCallsASeedThatHasLeft(t *testing.T) {
	seeds := []gossip.Address{numbered(2)}
	c := newLone(t, "swim", 2, nil, func(c *protocol.Config) { c.Seeds = seeds })
	left := gossip.Update{Member: seeds[0], Status: gossip.Left, Incarnation: uint64(began.Unix()) << 32}
	c.step(protocol.Receive{From: seeds[0], Message: gossip.Probe{Type: gossip.PingAck, Updates: []gossip.Update{left}}})
	if len(c.refuseSeeds(seeds, time.Minute)) == 0 {
		t.Error("the seed gets no call, so it would stay alone after a restart")
	}
}
