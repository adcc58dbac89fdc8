package process_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"gossiprpc/gossipnode/process"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// fetches returns the number of list fetches under way.
func (r *rig) fetches() int {
	n := 0
	for _, c := range r.calls {
		if _, ok := c.Request.(machine.Members); ok {
			n++
		}
	}
	return n
}

// At most one fetch of the list is under way. The next one may start when it has ended, whether it
// succeeded or failed.
func TestOneFetchOfTheListAtATime(t *testing.T) {
	r := joined(t, nil)
	r.pass(35 * time.Second) // three fetches are due
	if n := r.fetches(); n != 1 {
		t.Fatalf("%d fetches under way, want 1", n)
	}
	r.refuse(take[machine.Members](r))
	r.pass(15 * time.Second)
	if n := r.fetches(); n != 1 {
		t.Fatalf("after a failure %d fetches under way, want 1", n)
	}
	r.answer(take[machine.Members](r), machine.Answer{Addresses: []gossip.Address{self}})
	r.pass(15 * time.Second)
	if n := r.fetches(); n != 1 {
		t.Errorf("after an answer %d fetches under way, want 1", n)
	}
}

// If the list lacks the node, the node joins again. It keeps its protocol, and logs a warning if
// the provider has another one now.
func TestJoiningAgain(t *testing.T) {
	for number, want := range map[gossip.ProtocolNumber]string{
		2: "registered again", 3: "the node keeps its own",
	} {
		r := joined(t, nil)
		r.answer(take[machine.Members](r), machine.Answer{Addresses: []gossip.Address{peer}})
		again := take[machine.Join](r)
		if again.To != provider || again.Request != (machine.Join{Node: self}) {
			t.Errorf("joins again by %+v", again)
		}
		node := r.node.Node()
		r.answer(again, machine.Answer{Protocol: number})
		if r.said(want) != 1 || r.node.Node() != node {
			t.Errorf("protocol %d: want the same node and %q, said %v", number, want, r.out)
		}
	}
	r := joined(t, nil)
	r.answer(take[machine.Members](r), machine.Answer{Addresses: []gossip.Address{peer}})
	r.refuse(take[machine.Join](r))
	if r.said("registered again") != 0 || r.said("keeps its own") != 0 {
		t.Errorf("a failure is told of as success: %v", r.out)
	}
}

// Under rr, each list comes at least T_fail after the one before.
func TestListedAlone(t *testing.T) {
	r := joined(t, nil)
	for i, c := range []struct {
		list []gossip.Address
		want bool
	}{
		{[]gossip.Address{self}, false}, // the others may not have registered again yet
		{[]gossip.Address{self}, true},
		{[]gossip.Address{self, peer}, false},
		{[]gossip.Address{self, peer}, false},
		{[]gossip.Address{peer}, false},
		{[]gossip.Address{peer}, false},
		{[]gossip.Address{self}, false},
		{[]gossip.Address{self}, true},
		{nil, false},
	} {
		r.answer(await[machine.Members](r), machine.Answer{Addresses: c.list})
		if got := r.node.ListedAlone(); got != c.want {
			t.Errorf("list %d, %v: alone is %t", i+1, c.list, got)
		}
	}
}

// Users choose a protocol by its name, so the warning has both names. An unknown protocol has only its number.
func TestAnotherProtocolIsLoggedByName(t *testing.T) {
	for number, name := range map[gossip.ProtocolNumber]string{1: "random", 3: "scrr", 4: "brr", 5: "swim", 77: "77"} {
		r := joined(t, nil)
		r.answer(take[machine.Members](r), machine.Answer{Addresses: []gossip.Address{peer}})
		again := take[machine.Join](r)
		r.out = nil
		r.answer(again, machine.Answer{Protocol: number})
		var fields []machine.Field
		for _, e := range r.out {
			if l, ok := e.(machine.Log); ok {
				fields = append(fields, l.Fields...)
			}
		}
		want := []machine.Field{{Key: "node", Value: string(self)}, {Key: "own", Value: "rr"}, {Key: "provider", Value: name}}
		if !cmp.Equal(fields, want) {
			t.Errorf("logged %v, want %v", fields, want)
		}
	}
}

// The log says once that the provider is away, and once that it is back.
func TestTheProvidersAbsenceIsToldOfOnce(t *testing.T) {
	r := started(t, nil)
	for range 5 {
		r.refuse(await[machine.Join](r))
	}
	r.answer(await[machine.Join](r), machine.Answer{Protocol: 2})
	r.answer(take[machine.Members](r), machine.Answer{Addresses: []gossip.Address{self}})
	if away, back := r.said("the provider does not answer"), r.said("the provider answers again"); away != 1 || back != 1 {
		t.Errorf("said %d times that it is away and %d times that it is back, want once", away, back)
	}
}

// While a node joins, only its heartbeat is due.
func TestOnlyAHeartbeatIsDueWhileJoining(t *testing.T) {
	r := newRig(t, nil)
	r.step(machine.Start{})
	beat := r.now.Add(time.Second)
	if at, _ := r.node.Deadline(); !at.Equal(beat) {
		t.Errorf("due at %v while it registers, want the heartbeat at %v", at, beat)
	}
	r.answer(take[machine.Register](r), machine.Answer{})
	if at, _ := r.node.Deadline(); !at.Equal(beat) {
		t.Errorf("due at %v while it joins, want the heartbeat at %v", at, beat)
	}
	r.refuse(take[machine.Join](r))
	joining, _ := r.node.Deadline()
	if !joining.After(r.now) || !joining.Before(beat) {
		t.Fatalf("after a refusal due at %v, want later than %v and before the heartbeat", joining, r.now)
	}
	r.now = joining.Add(-time.Nanosecond)
	r.step(machine.Tick{})
	if len(r.calls) != 0 {
		t.Errorf("before it is due there are %s under way", r.under())
	}
	r.now = joining
	r.step(machine.Tick{})
	take[machine.Join](r)
	r.step(machine.Tick{})
	if at, _ := r.node.Deadline(); !at.Equal(beat) || len(r.calls) != 0 {
		t.Errorf("due at %v, under way %s; want joining once for each wait", at, r.under())
	}
	for _, e := range r.out {
		if _, ends := e.(machine.Exit); ends {
			t.Errorf("%+v: a provider that is away ends nothing", e)
		}
	}
}

// The deadline is the earliest one: that of the protocol, or the retry of a call to the monitor.
func TestTheEarliestDeadlineCounts(t *testing.T) {
	r := joined(t, nil)
	own := r.node.Node().Deadline()
	if at, due := r.node.Deadline(); !due || !at.Equal(own) {
		t.Errorf("due at %v, the node's own is %v", at, own)
	}
	r.refuse(await[machine.Heartbeat](r))
	if at, _ := r.node.Deadline(); !at.Before(r.now.Add(time.Second)) || at.After(r.node.Node().Deadline()) {
		t.Errorf("due at %v: not the earliest of the node's %v and a wait of half a second", at, r.node.Node().Deadline())
	}
}

// Nodes with equal seeds have different retry delays. Otherwise all of them would retry at the same
// time.
func TestNodesWaitDifferently(t *testing.T) {
	waits := map[time.Duration]bool{}
	for _, name := range []gossip.Address{"a:1", "b:1", "c:1", "d:1"} {
		r := started(t, func(c *process.Config) { c.Self = name })
		r.refuse(take[machine.Join](r))
		at, _ := r.node.Deadline()
		waits[at.Sub(r.now)] = true
	}
	if len(waits) != 4 {
		t.Errorf("four nodes wait %v", waits)
	}
}

// A node of a simulated cluster that has already joined knows the others from the start. It needs
// no handshake.
func TestKnownFromTheStart(t *testing.T) {
	const generation = 1_700_000_000
	r := joined(t, func(c *process.Config) {
		c.Known = protocol.NewAcquaintance(gossip.Digest{
			{Address: self, AppVersion: 1, Generation: generation}, {Address: peer, AppVersion: 1, Generation: 1},
		})
	})
	if g, _ := r.node.Node().Version(); g != generation || r.node.Node().Known() != 1 {
		t.Errorf("generation %d and %d others known, want %d and 1", g, r.node.Node().Known(), generation)
	}
	for _, c := range r.calls {
		if _, ok := c.Request.(machine.Message); ok {
			t.Errorf("calls %s at once, with nobody to join by", c.To)
		}
	}
}

// If two retries are due, the deadline is that of the earlier one.
func TestTheShorterWaitIsDueFirst(t *testing.T) {
	r := newRig(t, nil)
	start := r.now
	r.step(machine.Start{})
	r.refuse(take[machine.Register](r))
	for range 7 { // the provider's waits grow
		r.refuse(take[machine.Join](r))
		for !strings.Contains(r.under(), "Join") {
			r.now, _ = r.node.Deadline()
			r.step(machine.Tick{})
		}
	}
	r.refuse(take[machine.Join](r))
	r.pass(time.Second - r.now.Sub(start)%time.Second) // the next heartbeat is due in a second
	r.refuse(take[machine.Register](r))
	if at, _ := r.node.Deadline(); !at.Before(r.now.Add(time.Second)) {
		t.Errorf("due at %v, want the monitor's second wait, which ends within a second of %v", at, r.now)
	}
}

// If the protocol rejects the node's configuration, the process exits with the reason.
func TestANodeThatCannotBe(t *testing.T) {
	r := started(t, func(c *process.Config) {
		c.Known = protocol.NewAcquaintance(gossip.Digest{{Address: peer, AppVersion: 1, Generation: 1}})
	})
	r.answer(take[machine.Join](r), machine.Answer{Protocol: 2})
	exit, ok := r.out[len(r.out)-1].(machine.Exit)
	if !ok || exit.Error == "" || r.node.Node() != nil {
		t.Errorf("last effect %+v, want an exit that says why", r.out[len(r.out)-1])
	}
}

// The log contains the protocol's log effects, with their numbers.
func TestWhatTheProtocolSaysIsLogged(t *testing.T) {
	r := joined(t, nil)
	if r.said("joined the provider") != 1 {
		t.Errorf("said %+v, want once that it has joined", r.out)
	}
	generation, _ := r.node.Node().Version()
	r.step(machine.Called{Request: machine.Message{From: peer, Message: gossip.Gossip{Digest: gossip.Digest{
		{Address: self, AppVersion: 1, Generation: generation, Heartbeat: 4711},
	}}}})
	want := machine.Log{Level: machine.Info, Text: "skipped the version of an earlier incarnation", Fields: []machine.Field{
		{Key: "node", Value: string(self)}, {Key: "generation", Value: "1800000000"}, {Key: "heartbeat", Value: "4712"},
	}}
	logged := false
	for _, e := range r.out {
		logged = logged || cmp.Equal(e, machine.Effect(want))
	}
	if !logged {
		t.Errorf("said %+v, want %+v", r.out, want)
	}
	r.pass(20 * time.Second)
	if r.said("opinion changed") != 1 {
		t.Errorf("said %+v, want one changed opinion: the peer is silent", r.out)
	}
}

// A long retry delay for the monitor does not postpone the protocol's deadlines.
func TestTheNodesInstantsBeforeALongWait(t *testing.T) {
	r := joined(t, nil)
	c := await[machine.Heartbeat](r)
	for range 10 {
		r.refuse(c)
		c, _ = r.untilRetry(7 * time.Second)
	}
	r.refuse(c) // the delay is about five seconds now
	if at, _ := r.node.Deadline(); !at.Equal(r.node.Node().Deadline()) || at.After(r.now.Add(time.Second)) {
		t.Errorf("due in %v, want the node's next heartbeat", at.Sub(r.now))
	}
}

// Every call gets exactly one answer, in the same step.
func TestEveryCallHasOneAnswer(t *testing.T) {
	r := joined(t, nil)
	for _, request := range []machine.Request{
		machine.Message{From: peer, Message: gossip.Gossip{}},
		machine.Message{From: peer, Message: gossip.Syn{}},
		machine.Heartbeat{Node: peer},
	} {
		r.out = nil
		r.step(machine.Called{Request: request})
		var replies []machine.Reply
		for _, e := range r.out {
			if reply, ok := e.(machine.Reply); ok {
				replies = append(replies, reply)
			}
		}
		_, message := request.(machine.Message)
		if len(replies) != 1 || (replies[0].Fault == "") != message {
			t.Errorf("%+v is answered by %+v", request, replies)
		}
	}
}
