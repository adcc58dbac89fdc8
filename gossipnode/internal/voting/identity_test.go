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

// A process that restarts within a second has the generation of its predecessor, and only its nonce differs.
func TestASecondProcessInAGenerationIsToldToTakeTheNext(t *testing.T) {
	n := deciding(t, catalog.DefaultParameters(library), "b:1", "c:1")
	n.dropCalls()
	answerOf := func(nonce uint16) callOutcome {
		by := gossip.Responder{Identity: gossip.NewIdentity("b:1", n.Peer("b:1").Entry().Generation, nonce)}
		return n.quiet.checkIdentity(call{To: "b:1", by: by}, answered)
	}
	for range 2 {
		if answerOf(1) != answered || len(n.sortedCalls(anyCall)) > 0 {
			t.Fatalf("the first process does not count, or gets calls: %v", n.sortedCalls(anyCall))
		}
	}
	if got := answerOf(2); got != refused || len(n.sortedCalls(func(c call) bool { return c.isHint })) != 1 {
		t.Errorf("the second answer is %v, and causes %v; want a refusal and a hint", got, n.sortedCalls(anyCall))
	}
}
