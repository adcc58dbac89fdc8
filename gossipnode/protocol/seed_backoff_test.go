package protocol_test

import (
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// Each call to a DNS name for several nodes takes a lookup and a new connection, and may start a handshake. The node
// must still call that seed now and then, in case it leads to another part of the cluster.
func TestJoinedNodeSeldomCallsAnAlias(t *testing.T) {
	const alias = "peers:5000"
	for _, name := range protocol.Choices() {
		for answers, want := range map[bool][2]int{true: {4, 6}, false: {140, 180}} {
			var fail time.Duration
			c := newLone(t, name, 2, nil, func(c *protocol.Config) { c.Seeds, fail = []gossip.Address{alias}, c.Timing.Fail })
			if spec, _ := protocol.ByName(name); !spec.Decides() {
				c.step(protocol.Members{List: []gossip.Address{numbered(1), numbered(2), alias}})
			}
			calls := 0
			for ; c.now.Sub(began) < 220*fail; c.now = c.node.Deadline() {
				for _, call := range only[protocol.Send](c.effects(protocol.Tick{})) {
					if call.To == alias && c.now.Sub(began) > 40*fail {
						calls++
					}
					if call.To != alias || answers {
						c.effects(protocol.Delivered{ID: call.ID})
					} else {
						c.effects(protocol.Failed{ID: call.ID})
					}
				}
			}
			if calls < want[0] || calls > want[1] {
				t.Errorf("%s: the seed answers: %v, and gets %d calls in 180 T_fail, want %v", name, answers, calls, want)
			}
		}
	}
}
