package adapters

import (
	"math/rand/v2"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/gossipnode/swim"
	"gossiprpc/internal/gossip"
)

// The node has long known b:1 and c:1. Then b:1 ends, returns an hour later, and accuses c:1.
func TestAReturnedMemberIsDoubtedHoweverItHasEnded(t *testing.T) {
	spec, _ := catalog.ByName("swim")
	p, now := catalog.DefaultParameters(spec), time.Unix(1_000_000, 0)
	known := protocol.NewAcquaintance(gossip.Digest{
		{Address: "a:1", Generation: 1}, {Address: "b:1", Generation: 1}, {Address: "c:1", Generation: 1},
	})
	for _, end := range []swim.Status{swim.Dead, swim.Left} {
		c := catalog.Config{Parameters: p.Parameters, Self: "a:1", Random: rand.New(rand.NewPCG(1, 2)), Known: known}
		n, err := NewSWIM(protocol.NewCore(c.Config, now, now), c, now)
		if err != nil {
			t.Fatal(err)
		}
		believes := func() bool { return len(n.credible("b:1", []swim.Update{{Member: "c:1", Status: swim.Dead}})) > 0 }
		n.applyChange(swim.Changed{Peer: "b:1", Now: end})
		n.clock += time.Hour
		if n.applyChange(swim.Changed{Peer: "b:1", Now: swim.Alive}); believes() {
			t.Errorf("%v: the node believes the member at its return", end)
		}
		if n.clock += n.doubtFor(swim.Dead); !believes() {
			t.Errorf("%v: the doubt does not end", end)
		}
	}
}
