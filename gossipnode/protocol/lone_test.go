package protocol_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// began is half an interval after a round boundary.
var began = time.Unix(1_800_000_001, 5e8)

// newLone returns one of n nodes that know each other. The test plays the others. generations can
// set the generations of some nodes; 57,600 is an original's. The node has started its rounds, and
// the next one is half an interval away.
func newLone(t testing.TB, name string, n int, generations map[int]int32, change func(*protocol.Config)) *caller {
	t.Helper()
	spec, ok := protocol.ByName(name)
	if !ok {
		t.Fatalf("no protocol %s", name)
	}
	var known gossip.Digest
	for i := 1; i <= n; i++ {
		generation, given := generations[i]
		if !given {
			generation = int32(began.Unix())
		}
		known = append(known, gossip.DigestEntry{Address: numbered(i), AppVersion: 1, Generation: generation})
	}
	c := protocol.Config{
		Self: numbered(1), Parameters: protocol.DefaultParameters(spec), Generation: int32(began.Unix()),
		Random: rand.New(rand.NewPCG(1, 1)), Known: protocol.NewAcquaintance(gossip.NewDigest(known)),
	}
	if change != nil {
		change(&c)
	}
	node, err := protocol.New(c, began)
	if err != nil {
		t.Fatal(err)
	}
	l := &caller{t: t, node: node, now: began, rounds: c.Timing.Gossip}
	l.step(protocol.Connect{})
	return l
}

// effects passes an event to the node and returns its effects.
func (c *caller) effects(ev protocol.Event) []protocol.Effect { return c.node.Step(c.now, ev) }

// only returns the effects of one type.
func only[T protocol.Effect](effects []protocol.Effect) []T {
	var some []T
	for _, e := range effects {
		if e, ok := e.(T); ok {
			some = append(some, e)
		}
	}
	return some
}

// answerAll answers all calls of the last step.
func (c *caller) answerAll() {
	for _, call := range c.calls {
		c.node.Step(c.now, protocol.Delivered{ID: call.ID})
	}
}

// entry returns the digest entry of node i in its first incarnation.
func entry(i int, heartbeat int32) gossip.DigestEntry {
	return gossip.DigestEntry{Address: numbered(i), AppVersion: 1, Generation: int32(began.Unix()), Heartbeat: heartbeat}
}

// gossips delivers a digest from a node.
func (c *caller) gossips(from int, news ...gossip.DigestEntry) []protocol.Effect {
	return c.effects(protocol.Receive{From: numbered(from), Message: gossip.Gossip{Digest: gossip.NewDigest(news)}})
}

// at sets the clock to d after the node's start.
func (c *caller) at(d time.Duration) { c.now = began.Add(d) }

// A target is drawn again after T_fail, not later. With three peers and a T_fail of three rounds,
// the targets repeat.
func TestADrawComesBackAfterTFail(t *testing.T) {
	c := newLone(t, "random", 4, nil, func(c *protocol.Config) { c.Timing.Fail = 3 * c.Timing.Gossip })
	c.pass(c.rounds / 2)
	var to []string
	for range 30 {
		to = append(to, c.targets()...)
		c.answerAll()
		for i := 2; i <= 4; i++ {
			c.hear(i)
		}
		c.pass(c.rounds)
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
	c := newLone(t, "random", 8, map[int]int32{8: 57_600}, nil)
	c.at(c.rounds/2 - time.Second)
	var rounds []int // rounds that go to the original
	for round := range 30 {
		for i := 2; i <= 7; i++ {
			c.hear(i)
		}
		c.pass(time.Second)
		for _, call := range c.calls {
			if call.To != numbered(8) {
				c.effects(protocol.Delivered{ID: call.ID})
				continue
			}
			c.effects(protocol.Failed{ID: call.ID})
			c.hear(8)
			rounds = append(rounds, round)
		}
		c.now = c.now.Add(c.rounds - time.Second)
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
	for generation, want := range map[int32]bool{57_600: true, int32(began.Unix()): false} {
		c := newLone(t, "rr", 16, map[int]int32{16: generation}, nil)
		c.hear(16)
		syns := 0
		for range 3 { // the last round is the only one between T_fail less a round, and T_fail
			c.pass(c.rounds - time.Second/2)
			c.answerAll()
			for _, call := range c.calls {
				if call.To == numbered(16) && call.Message.Kind() == "syn" {
					syns++
				}
			}
		}
		if syns > 1 || (syns == 1) != want {
			t.Errorf("generation %d: %d SYNs within T_fail, want one: %v", generation, syns, want)
		}
	}
}
