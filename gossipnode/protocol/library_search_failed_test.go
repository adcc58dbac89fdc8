package protocol

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// deciding returns a node that decides by itself, and has heard from the peers.
func deciding(t *testing.T, p Parameters, peers ...gossip.Address) *Node {
	t.Helper()
	n, err := New(Config{Parameters: p, Self: "a:1", Agree: true, Random: rand.New(rand.NewPCG(1, 2))}.Resolved(), began)
	if err != nil {
		t.Fatal(err)
	}
	n.Step(began, Connect{})
	for _, a := range peers {
		own := gossip.DigestEntry{Address: a, AppVersion: gossip.AppVersionDeciding, Generation: 1_000_000}
		n.receiveReached(began, Receive{From: a, Message: gossip.Gossip{Digest: gossip.Digest{own}}})
	}
	return n
}

// A summary tells no generation. The sender's first one would then look like a restart.
func TestNameWithoutAGenerationIsNoMember(t *testing.T) {
	n := deciding(t, DefaultParameters(library), "b:1")
	n.receiveReached(began, Receive{From: "c:1", Message: gossip.Summary{}})
	n.Step(began, Receive{From: "b:1", Message: gossip.Gossip{Digest: n.Digest()}})
	for id := range n.calls {
		n.Step(began, Delivered{ID: id})
	}
	if status, _ := n.strategy.(*quiet).state.Status("c:1"); status != agreement.Unknown {
		t.Errorf("the sender is %v, want unknown", status)
	}
}

func TestSummaryOfAForgottenMemberGetsAHandshake(t *testing.T) {
	n := deciding(t, DefaultParameters(library), "b:1")
	n.Step(began, Forget{Node: "b:1"})
	clear(n.calls)
	effects := n.receiveReached(began, Receive{From: "b:1", Message: gossip.Summary{}})
	if !slices.ContainsFunc(effects, func(e Effect) bool {
		send, _ := e.(Send)
		_, syn := send.Message.(gossip.Syn)
		return syn && send.To == "b:1"
	}) {
		t.Errorf("got %+v, want a SYN", effects)
	}
}

// A voter forgets a failed member after a day, and nobody while it is below its quorum. It calls them in both cases.
func TestVoterAfterDaysOfSilence(t *testing.T) {
	p := DefaultParameters(binaryRoundRobin)
	p.Timing = Timing{Heartbeat: 2 * time.Minute, Gossip: 2 * time.Minute, Fail: 20 * time.Minute}
	for known, peers := range map[int][]gossip.Address{0: {"b:1"}, 2: {"b:1", "c:1"}} {
		p.Quorum = known
		n := deciding(t, p, peers...)
		var lastCall time.Duration
		for now := began; now.Sub(began) < 50*time.Hour; now = n.Deadline() {
			n.Step(now, Tick{})
			for id := range n.calls {
				lastCall = n.clock
				n.Step(now, Failed{ID: id, Refused: true})
			}
		}
		if n.Known() != known || lastCall < 49*time.Hour {
			t.Errorf("of %v the node knows %d, want %d; its last call was at %v", peers, n.Known(), known, lastCall)
		}
	}
}

// A member that answers calls is running, however long its gossip fails to arrive.
func TestVoterKeepsAMemberThatOnlyAnswers(t *testing.T) {
	p := DefaultParameters(binaryRoundRobin)
	p.Timing = Timing{Heartbeat: 2 * time.Minute, Gossip: 2 * time.Minute, Fail: 20 * time.Minute}
	n := deciding(t, p, "b:1", "c:1")
	for now := began; now.Sub(began) < 50*time.Hour; now = n.Deadline() {
		n.Step(now, Tick{})
		for id := range n.calls {
			n.Step(now, Delivered{ID: id})
		}
		if n.Known() != 2 {
			t.Fatalf("after %v the node knows %d members, want both", now.Sub(began), n.Known())
		}
	}
}

// SWIM forgets a failed member after a day. The node still calls it, because it may be behind a partition.
func TestSwimCallsAMemberThatItHasForgotten(t *testing.T) {
	p := DefaultParameters(pinging)
	p.Timing = Timing{Heartbeat: 2 * time.Minute, Gossip: 2 * time.Minute, Fail: 20 * time.Minute}
	n, err := New(Config{Parameters: p, Self: "a:1", Random: rand.New(rand.NewPCG(1, 2))}.Resolved(), began)
	if err != nil {
		t.Fatal(err)
	}
	n.Step(began, Receive{From: "b:1", Message: gossip.Probe{Type: gossip.Ping, Number: 1, Generation: 1_000_000}})
	var lastCall time.Duration
	for now := began; now.Sub(began) < 50*time.Hour; now = n.Deadline() {
		for _, e := range n.Step(now, Tick{}) {
			if call, ok := e.(Send); ok && call.To == "b:1" {
				lastCall = n.clock
			}
		}
		for id := range n.calls {
			n.Step(now, Failed{ID: id, Refused: true})
		}
	}
	if n.Known() != 0 || lastCall < 49*time.Hour {
		t.Errorf("the node knows %d members, want none; its last call was at %v", n.Known(), lastCall)
	}
}

// A congested node skips its rounds and probes, and would notice late that it is cut off.
func TestSearchesDoNotCongest(t *testing.T) {
	for _, searches := range []bool{false, true} {
		q := deciding(t, DefaultParameters(library), "b:1").strategy.(*quiet)
		q.lag = time.Second
		purpose := verdictCall{isSearch: searches}
		q.calls = map[uint64]call{1: {to: "c:1", verdictCall: purpose}, 2: {to: "d:1", verdictCall: purpose}}
		if q.congested() == searches {
			t.Errorf("the calls are searches: %v; congested: %v", searches, q.congested())
		}
	}
}
