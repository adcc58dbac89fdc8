package door_test

import (
	"slices"
	"sync"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/door"
	"gossiprpc/harness"
	"gossiprpc/harness/sim"
)

// trusting panics if it gets a tick without a peer, or hears of a failed call to a stranger.
type trusting struct {
	peers []door.Address
	next  time.Time
}

func (d *trusting) Deadline() time.Time { return d.next }

func (d *trusting) Step(now time.Time, e door.Event) []door.Effect {
	switch e := e.(type) {
	case door.Members:
		d.peers = e.Peers
	case door.CallFailed:
		return []door.Effect{door.Suspect{Peer: d.peers[slices.Index(d.peers, e.To)]}}
	case door.Tick:
		d.next = now.Add(time.Second)
		return []door.Effect{door.Send{To: d.peers[0]}}
	}
	return nil
}

var addTrusting = sync.OnceValue(func() error {
	return catalog.Add(door.Kind{
		Name: "trusting", New: func(n door.Node) door.Detector { return &trusting{next: n.Started.Add(time.Second)} },
	})
})

// node3 is a seed of the others. It reaches none of them in the first minute.
func TestDetectorsDoNotNoticeSilentSeeds(t *testing.T) {
	if err := addTrusting(); err != nil {
		t.Fatal(err)
	}
	spec, _ := catalog.ByName("trusting")
	c := sim.DefaultConfig(spec)
	c.Nodes, c.Judges = 3, harness.NodesAlone
	w, err := sim.New(c)
	if err != nil {
		t.Fatal(err)
	}
	for _, other := range []string{"node1", "node2"} {
		w.Cut("node3", other)
		w.Cut(other, "node3")
	}
	if w.Run(time.Minute); w.Err() != nil || w.Node("node1").Known() != 1 {
		t.Fatalf("%v, want node1 to know only node2", w.Err())
	}
	w.Heal()
	if w.Run(time.Minute); w.Err() != nil || w.Node("node3").Known() != 2 || w.Node("node3").Plugin.Ticks() == 0 {
		t.Errorf("%v, want node3 to know both others, and to run its detector", w.Err())
	}
}
