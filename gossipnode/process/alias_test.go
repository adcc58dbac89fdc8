package process_test

import (
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/internal/nodetest"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// Each call to a DNS name for several nodes takes a lookup and a new connection, and may start a handshake. The node
// must still call that seed now and then, in case it leads to another part of the cluster.
func TestJoinedNodeSeldomCallsAnAlias(t *testing.T) {
	const alias = "peers:5000"
	for _, name := range catalog.Choices() {
		for answers, want := range map[bool][2]int{true: {4, 6}, false: {140, 180}} {
			var fail time.Duration
			c := nodetest.NewLone(t, name, 2, nil, func(c *nodetest.Config) { c.Seeds, fail = []gossip.Address{alias}, c.Timing.Fail })
			if spec, _ := catalog.ByName(name); !spec.Decides() {
				c.Step(protocol.Members{List: []gossip.Address{nodetest.Numbered(1), nodetest.Numbered(2), alias}})
			}
			calls := 0
			for ; c.Now.Sub(nodetest.Began) < 220*fail; c.Now = c.Node.Deadline() {
				for _, call := range nodetest.Only[protocol.Send](c.Effects(protocol.Tick{})) {
					if call.To == alias && c.Now.Sub(nodetest.Began) > 40*fail {
						calls++
					}
					if call.To != alias || answers {
						c.Effects(protocol.Delivered{ID: call.ID})
					} else {
						c.Effects(protocol.Failed{ID: call.ID})
					}
				}
			}
			if calls < want[0] || calls > want[1] {
				t.Errorf("%s: the seed answers: %v, and gets %d calls in 180 T_fail, want %v", name, answers, calls, want)
			}
		}
	}
}
