package protocol_test

import (
	"fmt"
	"log"
	"math/rand/v2"
	"time"

	"gossiprpc/gossipnode/door"
	"gossiprpc/gossipnode/protocol"
)

// The caller is a node's clock and network. Here node1 gets one message from node2, and suspects it T_fail later.
// Outside this module, the type of an address is [door.Address].
func Example() {
	rr, _ := protocol.ByName("rr")
	start := time.Date(2026, time.January, 1, 12, 0, 0, 0, time.UTC)
	newNode := func(self, seed door.Address) *protocol.Node {
		n, err := protocol.New(protocol.Config{
			Parameters: protocol.DefaultParameters(rr), Self: self, Seed: seed,
			Generation: int32(start.Unix()), Random: rand.New(rand.NewPCG(1, 2)),
		}, start)
		if err != nil {
			log.Fatal(err)
		}
		return n
	}
	node1, node2 := newNode("node1:5000", ""), newNode("node2:5000", "node1:5000")

	for _, effect := range node2.Step(start, protocol.Connect{}) {
		if send, ok := effect.(protocol.Send); ok {
			node1.Step(start, protocol.Receive{From: node2.Self(), Message: send.Message})
		}
	}
	now := start
	for !node1.Suspects(node2.Self()) && now.Sub(start) < time.Minute {
		now = node1.Deadline()
		node1.Step(now, protocol.Tick{}) // its messages are dropped
	}
	fmt.Println("node1 suspects node2 after", now.Sub(start))
	// Output: node1 suspects node2 after 10s
}
