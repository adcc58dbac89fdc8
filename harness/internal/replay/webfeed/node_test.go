package webfeed

import (
	"testing"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// TestForgottenEndpoints checks that an endpoint is still found behind one that the node has forgotten.
func TestForgottenEndpoints(t *testing.T) {
	known := []protocol.Endpoint{{Address: "a:1"}, {Address: "b:1"}, {Address: "c:1"}}
	for a, want := range map[gossip.Address]int{"a:1": 3, "b:1": 2, "bb:1": 1, "c:1": 1, "d:1": 0} {
		if got := len(startingAt(known, a)); got != want {
			t.Errorf("%d endpoints from %s on, want %d", got, a, want)
		}
	}
}
