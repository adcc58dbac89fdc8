package protocol_test

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"gossiprpc/gossipnode/internal/nodetest"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// A node that finds nobody tries the seed and the list once a round, even if all calls are refused
// at once.
func TestJoinBeginsAnewOnlyWithARound(t *testing.T) {
	for _, name := range protocol.Names() {
		w := nodetest.NewNetwork(t, name, protocol.DefaultTiming())
		w.Cluster(4)
		w.Run(time.Minute)
		for _, node := range w.Names() {
			w.Kill(node)
		}
		h := w.Start("node1")
		before := h.Sent["syn"]
		w.Run(30 * time.Second)
		// The seed, the two other nodes of the list, and the target of the round.
		if rounds, sent := 11, h.Sent["syn"]-before; sent > 6*rounds {
			t.Errorf("%s: %d SYNs in %d rounds with nobody there", name, sent, rounds)
		} else if sent < rounds {
			t.Errorf("%s: %d SYNs in %d rounds: it has given up", name, sent, rounds)
		}
	}
}

// A listed name that nobody has ever heard of must not keep a node from adopting a new list.
func TestAStrangerDoesNotFreezeTheRing(t *testing.T) {
	w := nodetest.NewNetwork(t, "brr", protocol.DefaultTiming())
	w.List = []gossip.Address{"typo:5000"}
	w.Cluster(4)
	w.Run(time.Minute)
	w.List = nil // the provider is restarted
	w.Run(time.Minute)
	w.Start("node5")
	w.Run(2 * time.Minute)
	for _, name := range w.Names() {
		if s := w.Suspects(name); len(s) > 0 {
			t.Errorf("%s suspects %v", name, s)
		}
	}
}

// A node that knows exactly as many names as it may is not full yet.
func TestAsManyAsThereIsRoomFor(t *testing.T) {
	const most = 1<<14 - 1 // one place is kept for a sender
	c := nodetest.NewLone(t, "rr", 3, nil, nil)
	var d gossip.Digest
	for i := range most - c.Node.Known() {
		d = append(d, gossip.DigestEntry{Address: gossip.Address(fmt.Sprintf("n%05d:1", i)), Generation: 1})
	}
	if full := nodetest.Only[protocol.Full](c.Gossips(2, d...)); len(full) > 0 || c.Node.Known() != most {
		t.Errorf("knows %d, says %v", c.Node.Known(), full)
	}
	if full := nodetest.Only[protocol.Full](c.Gossips(2, gossip.DigestEntry{Address: "one.more:1"})); len(full) != 1 {
		t.Errorf("says %v of one more", full)
	}
}

// A list that was fetched before anybody else had joined must not keep a node from gossiping to
// peers that it has met since, however late the next list comes.
func TestAListOfOneIsNoRing(t *testing.T) {
	for _, name := range []string{"brr", "scrr"} {
		spec, _ := protocol.ByName(name)
		start := time.Unix(1_800_000_000, 0)
		node, err := protocol.New(protocol.Config{
			Parameters: protocol.DefaultParameters(spec), Self: "node1:5000", Generation: int32(start.Unix()),
			Random: rand.New(rand.NewPCG(1, 1)),
		}, start)
		if err != nil {
			t.Fatal(err)
		}
		node.Step(start, protocol.Connect{})
		node.Step(start, protocol.Members{List: []gossip.Address{"node1:5000"}})
		now := start.Add(3 * time.Second)
		node.Step(now, protocol.Receive{From: "node2:5000", Message: gossip.Syn{
			ClusterID: gossip.ClusterID,
			Digest:    gossip.Digest{{Address: "node2:5000", AppVersion: 1, Generation: int32(start.Unix()), Heartbeat: 3}},
		}})
		sent := 0
		for range 4 {
			now = now.Add(3 * time.Second)
			for _, e := range node.Step(now, protocol.Tick{}) {
				if s, ok := e.(protocol.Send); ok && s.To == "node2:5000" {
					sent++
				}
			}
		}
		if sent < 3 {
			t.Errorf("%s: %d messages to the one known peer in four rounds", name, sent)
		}
	}
}
