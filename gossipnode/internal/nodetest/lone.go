package nodetest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/process"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// Began is half an interval after a round boundary.
var Began = time.Unix(1_800_000_001, 5e8)

// Caller holds one node. The test answers its calls.
type Caller struct {
	T      testing.TB
	Node   *process.Node
	Now    time.Time
	Rounds time.Duration
	Calls  []protocol.Send // of the last step
}

// Config holds the settings of a node.
type Config struct {
	catalog.Config
	Votes process.Votes
}

// NewLone returns one of n nodes that know each other. The test plays the others. generations can
// set the generations of some nodes; 57,600 is an original's. The node has started its rounds, and
// the next one is half an interval away.
func NewLone(t testing.TB, name string, n int, generations map[int]int32, change func(*Config)) *Caller {
	t.Helper()
	spec, ok := catalog.ByName(name)
	if !ok {
		t.Fatalf("no protocol %s", name)
	}
	var known gossip.Digest
	for i := 1; i <= n; i++ {
		generation, given := generations[i]
		if !given {
			generation = int32(Began.Unix())
		}
		known = append(known, gossip.DigestEntry{Address: Numbered(i), AppVersion: 1, Generation: generation})
	}
	c := Config{
		Self: Numbered(1), Parameters: catalog.DefaultParameters(spec).Parameters, Generation: int32(Began.Unix()),
		Random: rand.New(rand.NewPCG(1, 1)), Known: protocol.NewAcquaintance(gossip.NewDigest(known)),
	}
	if change != nil {
		change(&c)
	}
	node, err := process.NewNode(c.Config, c.Votes, Began, Began)
	if err != nil {
		t.Fatal(err)
	}
	l := &Caller{T: t, Node: node, Now: Began, Rounds: c.Timing.Gossip}
	l.Step(protocol.Connect{})
	return l
}

// Numbered returns the address of node i. Addresses sort like their numbers.
func Numbered(i int) gossip.Address { return gossip.Address(fmt.Sprintf("node%03d:5000", i)) }

func (c *Caller) Step(ev protocol.Event) {
	c.Calls = nil
	effects := c.Node.Step(c.Now, ev)
	if due := c.Node.Deadline(); !due.After(c.Now) {
		c.T.Errorf("after %T at %v the next tick is due at %v", ev, c.Now, due)
	}
	for _, e := range effects {
		if s, ok := e.(protocol.Send); ok {
			c.Calls = append(c.Calls, s)
		}
	}
}

func (c *Caller) Pass(d time.Duration) {
	c.Now = c.Now.Add(d)
	c.Step(protocol.Tick{})
}

// Targets returns the numbers of the nodes that the last step has called.
func (c *Caller) Targets() []string {
	var to []string
	for _, s := range c.Calls {
		to = append(to, s.To.Name()[len("node"):])
	}
	return to
}

func (c *Caller) Want(what string, targets ...string) {
	c.T.Helper()
	if got := c.Targets(); !slices.Equal(got, targets) {
		c.T.Errorf("%s: called %v, want %v", what, got, targets)
	}
}

// Hear delivers a message from node i.
func (c *Caller) Hear(i int) {
	c.Step(protocol.Receive{From: Numbered(i), Message: gossip.Gossip{}})
}

// Effects passes an event to the node and returns its effects.
func (c *Caller) Effects(ev protocol.Event) []protocol.Effect { return c.Node.Step(c.Now, ev) }

// Only returns the effects of one type.
func Only[T protocol.Effect](effects []protocol.Effect) []T {
	var some []T
	for _, e := range effects {
		if e, ok := e.(T); ok {
			some = append(some, e)
		}
	}
	return some
}

// AnswerAll answers all calls of the last step.
func (c *Caller) AnswerAll() {
	for _, call := range c.Calls {
		c.Node.Step(c.Now, protocol.Delivered{ID: call.ID})
	}
}

// Entry returns the digest entry of node i in its first incarnation.
func Entry(i int, heartbeat int32) gossip.DigestEntry {
	return gossip.DigestEntry{Address: Numbered(i), AppVersion: 1, Generation: int32(Began.Unix()), Heartbeat: heartbeat}
}

// Gossips delivers a digest from a node.
func (c *Caller) Gossips(from int, news ...gossip.DigestEntry) []protocol.Effect {
	return c.Effects(protocol.Receive{From: Numbered(from), Message: gossip.Gossip{Digest: gossip.NewDigest(news)}})
}

// At sets the clock to d after the node's start.
func (c *Caller) At(d time.Duration) { c.Now = Began.Add(d) }
