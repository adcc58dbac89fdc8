package voting

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// callBacksIn returns the IDs of the calls back among the effects.
func (n *node) callBacksIn(effects []protocol.Effect) (ids []uint64) {
	for _, e := range effects {
		if send, ok := e.(protocol.Send); ok && n.purposes[send.ID].callsBack {
			ids = append(ids, send.ID)
		}
	}
	return ids
}

// receiveReached delivers the message of a peer that answers a call back at once. It returns all effects.
func (n *node) receiveReached(now time.Time, r protocol.Receive) []protocol.Effect {
	effects := n.Step(now, r)
	for _, id := range n.callBacksIn(effects) {
		effects = append(effects, n.Step(now, protocol.Delivered{ID: id})...)
	}
	return effects
}

func (n *node) statusOfMember(a gossip.Address) agreement.Status {
	status, _ := n.quiet.state.Status(a)
	return status
}

func TestStrangerCountsOnceItHasAnswered(t *testing.T) {
	for name, c := range map[string]struct {
		end   func(id uint64) protocol.Event
		joins bool
	}{
		"answered": {func(id uint64) protocol.Event { return protocol.Delivered{ID: id} }, true},
		"refused":  {func(id uint64) protocol.Event { return protocol.Failed{ID: id, Refused: true} }, false},
		"failed":   {func(id uint64) protocol.Event { return protocol.Failed{ID: id} }, false},
	} {
		n := deciding(t, catalog.DefaultParameters(library), "b:1")
		ids := n.callBacksIn(append(n.Step(began, probeOf("c:1")), n.Step(began, probeOf("c:1"))...))
		if len(ids) != 1 || n.Knows("c:1") {
			t.Fatalf("%s: %d calls back, and the sender is known: %v; want one call first", name, len(ids), n.Knows("c:1"))
		}
		n.Step(began, c.end(ids[0]))
		if n.Knows("c:1") != c.joins || (n.statusOfMember("c:1") == agreement.Running) != c.joins {
			t.Errorf("%s: the sender is %v, want running: %v", name, n.statusOfMember("c:1"), c.joins)
		}
	}
}

func TestWhichMessagesNeedACallBack(t *testing.T) {
	restart := probeOf("b:1")
	restart.Message.(gossip.Gossip).Digest[0].Generation++
	farewell := gossip.Matrix{Digest: gossip.DigestIn(probeOf("c:1").Message), Rows: []gossip.Row{{Left: true}}}
	for name, c := range map[string]struct {
		protocol.Receive
		calls int
	}{
		"a member's gossip":      {probeOf("b:1"), 0},
		"a member's summary":     {protocol.Receive{From: "b:1", Message: gossip.Summary{}}, 0},
		"a member's new process": {restart, 1},
		"a stranger's summary":   {protocol.Receive{From: "c:1", Message: gossip.Summary{}}, 1},
		"a stranger's call back": {protocol.Receive{From: "c:1", Message: gossip.Gossip{}}, 0},
		"a stranger's farewell":  {protocol.Receive{From: "c:1", Message: farewell}, 0},
	} {
		n := deciding(t, catalog.DefaultParameters(library), "b:1")
		n.dropCalls()
		if got := len(n.callBacksIn(n.Step(began, c.Receive))); got != c.calls || n.Knows("c:1") {
			t.Errorf("%s: %d calls back, want %d; the stranger is known: %v", name, got, c.calls, n.Knows("c:1"))
		}
	}
}

// A seed that has just answered the SYN needs no call back for its ACK, which saves a round trip.
func TestAnAnswerSparesTheCallBack(t *testing.T) {
	for after, want := range map[time.Duration]int{900 * time.Millisecond: 0, time.Second: 1} {
		n := deciding(t, catalog.DefaultParameters(library))
		n.Step(began, protocol.Delivered{ID: n.Send("b:1", gossip.Syn{})})
		if got := len(n.callBacksIn(n.Step(began.Add(after), probeOf("b:1")))); got != want {
			t.Errorf("%v after the answer: %d calls back, want %d", after, got, want)
		}
	}
}

func TestHeartbeatsAgeWhileTheyWait(t *testing.T) {
	n, list := deciding(t, catalog.DefaultParameters(library)), listOf("b:1", 1, false)
	m := list.Message.(gossip.Matrix)
	m.Digest[2].Generation, m.Rows[2].Age = 1_000_000, math.MaxInt64
	ids := n.callBacksIn(n.Step(began, list))
	n.Step(began.Add(300*time.Millisecond), protocol.Delivered{ID: ids[0]})
	verdicts := n.Verdicts()
	if b, c := verdicts.Members[1], verdicts.Members[2]; !b.Heard.Equal(began) || c.Heard.After(began) {
		t.Errorf("got %+v and %+v, want b:1 with a heartbeat from %v, and c:1 with an older one", b, c, began)
	}
}

// A peer sends its member list only once, and its calls may arrive in any order.
func TestAWaitingMemberListIsNotReplacedByPartialGossip(t *testing.T) {
	list, probe := listOf("b:1", 1, false), probeOf("b:1")
	gossip.DigestIn(list.Message)[2].Generation = 1_000_000
	for at := range 4 {
		n := deciding(t, catalog.DefaultParameters(library))
		var ids []uint64
		for _, r := range slices.Insert([]protocol.Receive{probe, probe, probe}, at, list) {
			ids = append(ids, n.callBacksIn(n.Step(began, r))...)
		}
		if n.Step(began, protocol.Delivered{ID: ids[0]}); !n.Knows("c:1") {
			t.Errorf("the list is lost if it is message %d of 4", at+1)
		}
	}
}

// If two nodes call each other at once, the messages of their handshakes are interleaved.
func TestASynGetsTheMemberListWhateverFollowsIt(t *testing.T) {
	probe := probeOf("b:1").Message
	syn := gossip.Syn{Digest: gossip.DigestIn(probe)}
	for _, next := range []gossip.Message{syn, gossip.Ack{}, gossip.Ack2{}, probe} {
		n, listed := deciding(t, catalog.DefaultParameters(library), "b:1"), false
		effects := slices.Clone(n.Step(began, protocol.Receive{From: "b:1", Message: syn}))
		effects = append(effects, n.Step(began, protocol.Receive{From: "b:1", Message: next})...)
		for i := 0; i < len(effects); i++ {
			if send, ok := effects[i].(protocol.Send); ok {
				list, _ := send.Message.(gossip.Matrix)
				listed = listed || len(list.Digest) == 2
				effects = append(effects, n.Step(began, protocol.Delivered{ID: send.ID})...)
			}
		}
		if !listed {
			t.Errorf("after a SYN and %T, the peer gets no member list", next)
		}
	}
}

func TestWaitingMessagesAreLimited(t *testing.T) {
	n := deciding(t, catalog.DefaultParameters(library))
	for i := range 10 * maxCallBacks {
		n.Step(began, probeOf(gossip.Address(fmt.Sprintf("m%d:1", i/5))))
	}
	messages := 0
	for _, waiting := range n.quiet.callBacks.waiting {
		messages += len(waiting)
	}
	if messages != 2*maxCallBacks || n.countCalls(anyCall) != maxCallBacks {
		t.Errorf("%d messages and %d calls wait, want two and one for %d senders", messages, n.countCalls(anyCall), maxCallBacks)
	}
}

// Senders whose calls back have failed make room for others.
func TestFailedCallsBackBlockNobody(t *testing.T) {
	n := deciding(t, catalog.DefaultParameters(library))
	for i := range 2 * maxCallBacks {
		ids := n.callBacksIn(n.Step(began, probeOf(gossip.Address(fmt.Sprintf("m%d:1", i)))))
		if len(ids) != 1 {
			t.Fatalf("sender %d gets %d calls back, want 1", i, len(ids))
		}
		n.Step(began, protocol.Failed{ID: ids[0]})
	}
}

// The node cannot call c:1, but b:1 has reached it, or its earlier process.
func TestGossipIntroducesAWaitingSender(t *testing.T) {
	for name, c := range map[string]struct {
		generation int32
		after      time.Duration
		want       agreement.Status
	}{
		"this process":       {1_000_000, time.Second, agreement.Running},
		"an earlier process": {999_999, time.Second, agreement.Unknown},
		"too late":           {1_000_000, 6 * time.Second, agreement.Unknown},
	} {
		n, list := deciding(t, catalog.DefaultParameters(library), "b:1"), listOf("b:1", 1, false)
		n.Step(began, protocol.Failed{ID: n.callBacksIn(n.Step(began, probeOf("c:1")))[0]})
		list.Message.(gossip.Matrix).Digest[2].Generation = c.generation
		if n.Step(began.Add(c.after), list); n.statusOfMember("c:1") != c.want {
			t.Errorf("%s: the sender is %v, want %v", name, n.statusOfMember("c:1"), c.want)
		}
	}
}
