package voting

import (
	"testing"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/internal/gossip"
)

// The suspicions that have caused the doubt end with the verdict. The stranger at the member's address answers on.
func TestADoubtLastsUntilTheHeartbeatRises(t *testing.T) {
	n := deciding(t, catalog.DefaultParameters(library), "b:1", "c:1")
	doubted := n.Peer("b:1").Entry()
	doubted.Address = "b:1"
	n.quiet.identities.peers["b:1"] = peerIdentity{doubted: doubted}
	for range 3 {
		if n.quiet.checkIdentity(call{To: "b:1"}, answered) != refused {
			t.Fatal("an anonymous answer counts, although the heartbeat has not risen")
		}
	}
	probe := probeOf("b:1")
	doubted.Heartbeat++
	probe.Message = gossip.Gossip{Digest: gossip.Digest{doubted}}
	if n.receiveReached(began, probe); n.quiet.checkIdentity(call{To: "b:1"}, answered) != answered {
		t.Error("an anonymous answer does not count, although the heartbeat has risen")
	}
}
