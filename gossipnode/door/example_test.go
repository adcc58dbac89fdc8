package door_test

import (
	"fmt"
	"time"

	"gossiprpc/gossipnode/door"
)

// pinger calls every peer once per heartbeat interval, and declares a peer failed if a call to it fails.
type pinger struct {
	door.Node
	peers []door.Address
	next  time.Time
}

func (p *pinger) Deadline() time.Time { return p.next }

func (p *pinger) Step(now time.Time, event door.Event) (effects []door.Effect) {
	switch e := event.(type) {
	case door.Members:
		p.peers = e.Peers
	case door.Tick:
		p.next = now.Add(p.Heartbeat)
		for _, peer := range p.peers {
			effects = append(effects, door.Send{To: peer})
		}
	case door.Received:
		effects = append(effects, door.Clear{Peer: e.From})
	case door.CallFailed:
		effects = append(effects, door.Declare{Peer: e.To})
	}
	return effects
}

// A detector has no clock and no network, so a test can pass it any events. To run it in a cluster, give the Kind to
// Main of package harness/program.
func Example() {
	kind := door.Kind{Name: "pinger", New: func(n door.Node) door.Detector { return &pinger{Node: n, next: n.Started} }}

	now := time.Now()
	d := kind.New(door.Node{Heartbeat: time.Second, Self: "node1:5000", Started: now})
	for _, event := range []door.Event{
		door.Members{Peers: []door.Address{"node2:5000"}},
		door.Tick{},
		door.CallFailed{To: "node2:5000"},
		door.Received{From: "node2:5000"},
	} {
		for _, effect := range d.Step(now, event) {
			fmt.Printf("%T causes %T%+[2]v\n", event, effect)
		}
	}
	// Output:
	// door.Tick causes door.Send{To:node2:5000 Body:[]}
	// door.CallFailed causes door.Declare{Peer:node2:5000}
	// door.Received causes door.Clear{Peer:node2:5000}
}
