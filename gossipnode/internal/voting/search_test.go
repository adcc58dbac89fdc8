package voting

import (
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// A summary tells no generation. The sender's first one would then look like a restart.
func TestNameWithoutAGenerationIsNoMember(t *testing.T) {
	n := deciding(t, catalog.DefaultParameters(library), "b:1")
	n.receiveReached(began, protocol.Receive{From: "c:1", Message: gossip.Summary{}})
	n.Step(began, protocol.Receive{From: "b:1", Message: gossip.Gossip{Digest: n.Digest()}})
	for id := range n.calls {
		n.Step(began, protocol.Delivered{ID: id})
	}
	if status, _ := n.quiet.state.Status("c:1"); status != agreement.Unknown {
		t.Errorf("the sender is %v, want unknown", status)
	}
}

func TestSummaryOfAForgottenMemberGetsAHandshake(t *testing.T) {
	n := deciding(t, catalog.DefaultParameters(library), "b:1")
	n.Step(began, protocol.Forget{Node: "b:1"})
	n.dropCalls()
	effects := n.receiveReached(began, protocol.Receive{From: "b:1", Message: gossip.Summary{}})
	if !slices.ContainsFunc(effects, func(e protocol.Effect) bool {
		send, _ := e.(protocol.Send)
		_, syn := send.Message.(gossip.Syn)
		return syn && send.To == "b:1"
	}) {
		t.Errorf("got %+v, want a SYN", effects)
	}
}

// A voter forgets a failed member after a day, and nobody while it is below its quorum. It calls them in both cases.
func TestVoterAfterDaysOfSilence(t *testing.T) {
	p := catalog.DefaultParameters(catalog.LibrarySchedule)
	p.Timing = protocol.Timing{Heartbeat: 2 * time.Minute, Gossip: 2 * time.Minute, Fail: 20 * time.Minute}
	for known, peers := range map[int][]gossip.Address{0: {"b:1"}, 2: {"b:1", "c:1"}} {
		p.Quorum = known
		n := deciding(t, p, peers...)
		var lastCall time.Duration
		for now := began; now.Sub(began) < 50*time.Hour; now = n.Deadline() {
			n.Step(now, protocol.Tick{})
			for id := range n.calls {
				lastCall = n.clock
				n.Step(now, protocol.Failed{ID: id, Refused: true})
			}
		}
		if n.Known() != known || lastCall < 49*time.Hour {
			t.Errorf("of %v the node knows %d, want %d; its last call was at %v", peers, n.Known(), known, lastCall)
		}
	}
}

// A member that answers calls is running, however long its gossip fails to arrive.
func TestVoterKeepsAMemberThatOnlyAnswers(t *testing.T) {
	p := catalog.DefaultParameters(catalog.LibrarySchedule)
	p.Timing = protocol.Timing{Heartbeat: 2 * time.Minute, Gossip: 2 * time.Minute, Fail: 20 * time.Minute}
	n := deciding(t, p, "b:1", "c:1")
	for now := began; now.Sub(began) < 50*time.Hour; now = n.Deadline() {
		n.Step(now, protocol.Tick{})
		n.receiveReached(now, probeOf("c:1")) // a node that nobody calls is isolated, and keeps all members anyway
		for id := range n.calls {
			n.Step(now, protocol.Delivered{ID: id})
		}
		if n.Known() != 2 || n.state.Isolated() {
			t.Fatalf("after %v the node knows %d members, want both; isolated: %t", now.Sub(began), n.Known(),
				n.state.Isolated())
		}
	}
}

// A congested node skips its rounds and probes, and would notice late that it is cut off.
func TestSearchesDoNotCongest(t *testing.T) {
	for _, searches := range []bool{false, true} {
		q := deciding(t, catalog.DefaultParameters(library)).quiet
		q.gossiper.CorrectLag(0, time.Second)
		q.overloadedUntil = q.stall
		for _, a := range []gossip.Address{"c:1", "d:1"} {
			q.track(q.sendOwnEntry(a), purpose{isSearch: searches})
		}
		if q.congested() == searches {
			t.Errorf("the calls are searches: %v; congested: %v", searches, q.congested())
		}
	}
}
