package voting

import (
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// The member list has c:1, which has given no sign of life for long. Only a refusal proves that it does not run.
func TestJoiningAwaitsNoMemberThatRefuses(t *testing.T) {
	for _, refuses := range []bool{false, true} {
		n := deciding(t, catalog.DefaultParameters(library))
		list := gossip.Matrix{Rows: []gossip.Row{{}, {}, {Age: time.Minute}}}
		for _, a := range []gossip.Address{"a:1", "b:1", "c:1"} {
			entry := gossip.DigestEntry{Address: a, AppVersion: gossip.AppVersionDeciding, Generation: 1_000_000}
			list.Digest = append(list.Digest, entry)
		}
		n.receiveReached(began, protocol.Receive{From: "b:1", Message: list})
		if !n.quiet.listAwaits("c:1") {
			t.Fatalf("the node does not wait for c:1, which is %v", n.statusOfMember("c:1"))
		}
		for _, c := range n.sortedCalls(func(c call) bool { return c.To == "c:1" }) {
			n.Step(began, protocol.Failed{ID: c.id, Refused: refuses})
		}
		if _, joined := n.quiet.JoinedAt(); joined != refuses {
			t.Errorf("c:1 refuses: %t; the node has joined: %t", refuses, joined)
		}
	}
}
