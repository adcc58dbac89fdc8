package voting

import (
	"math/rand/v2"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

var (
	began      = time.Unix(1_800_000_000, 0)
	library, _ = catalog.ByName("library")
)

// node is a node, and its strategy.
type node struct {
	*protocol.Node
	*Voter
}

func (n *node) Knows(a gossip.Address) bool { return n.Node.Knows(a) || n.Remembers(a) }

// deciding returns a node that votes, and has heard from the peers.
func deciding(t *testing.T, p catalog.Parameters, peers ...gossip.Address) *node {
	t.Helper()
	c := catalog.Config{Parameters: p.Parameters, Voting: p.Voting, Self: "a:1", Random: rand.New(rand.NewPCG(1, 2))}
	n := &node{}
	if p.Protocol.Decides() {
		c.Outage, c.Stall = p.Timeouts()
		c.Protocol, c.Recover = catalog.LibrarySchedule, p.Timing.Fail
		q := NewQuiet(protocol.NewCore(c.Config, began, began), c, began, began)
		n.Node, n.Voter = q.Node(q), q.Voter
	} else {
		n.Voter = New(protocol.NewCore(c.Config, began, began), c, began)
		n.Node = n.Voter.Node(n.Voter)
	}
	n.Step(began, protocol.Connect{})
	for _, a := range peers {
		n.receiveReached(began, probeOf(a))
	}
	return n
}

// dropCalls ends the pending calls, so that they say nothing about their targets.
func (n *node) dropCalls() {
	for _, c := range n.sortedCalls(anyCall) {
		n.Step(n.now, protocol.Failed{ID: c.id, Dropped: true})
	}
}
