package process_test

import (
	"slices"
	"strings"
	"testing"

	"gossiprpc/gossipnode/process"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// exited reports whether the process has ended.
func (r *rig) exited() bool {
	for _, e := range r.out {
		if _, ok := e.(machine.Exit); ok {
			return true
		}
	}
	return false
}

// TestLeave checks that a node that leaves ends when its farewells have ended.
func TestLeave(t *testing.T) {
	r := newRig(t, func(c *process.Config) {
		c.Agree, c.Protocol, c.Monitor, c.Provider = true, "brr", "", ""
	})
	r.step(machine.Start{})
	entry := gossip.DigestEntry{Address: peer, AppVersion: gossip.AppVersionDeciding, Generation: 100_000}
	r.step(machine.Called{Request: machine.Message{From: peer, Message: gossip.Gossip{Digest: gossip.Digest{entry}}}})
	r.calls = nil // earlier calls never end
	r.step(machine.Line{Text: "leave"})
	if r.exited() {
		t.Error("the node has ended while its farewell is under way")
	}
	r.answer(take[machine.Message](r), machine.Answer{})
	if !r.exited() {
		t.Error("the node has not ended")
	}
}

// TestLeaveOfTheLibrary checks that a member that leaves refuses calls, and goes on if its farewell is lost.
func TestLeaveOfTheLibrary(t *testing.T) {
	r := newRig(t, func(c *process.Config) { c.Protocol, c.Monitor, c.Provider, c.Seed = "library", "", "", "" })
	r.step(machine.Start{})
	entry := gossip.DigestEntry{Address: peer, AppVersion: gossip.AppVersionDeciding, Generation: 100_000}
	call := machine.Called{Request: machine.Message{From: peer, Message: gossip.Gossip{Digest: gossip.Digest{entry}}}}
	r.step(call)
	r.answer(take[machine.Message](r), machine.Answer{}) // the call back
	r.calls = nil                                        // earlier calls never end
	r.step(machine.Line{Text: "leave"})
	r.step(machine.Ended{ID: take[machine.Message](r).ID, Error: &machine.CallError{Text: "no answer"}})
	r.step(call)
	refuses := slices.ContainsFunc(r.out, func(e machine.Effect) bool {
		reply, ok := e.(machine.Reply)
		return ok && strings.Contains(reply.Fault, "is leaving")
	})
	if r.exited() || !refuses {
		t.Errorf("ended: %v, refuses calls: %v; want a node that goes on and refuses", r.exited(), refuses)
	}
}

// TestLeaveAlone checks that a node without calls leaves at once, and that leaving needs agreement or SWIM.
func TestLeaveAlone(t *testing.T) {
	for _, c := range []struct {
		protocol     string
		agree, leave bool
	}{{"brr", true, true}, {"brr", false, false}, {"swim", false, true}, {"swim", true, true}} {
		r := newRig(t, func(s *process.Config) { s.Protocol, s.Agree, s.Monitor, s.Seed = c.protocol, c.agree, "", "" })
		r.step(machine.Start{})
		r.step(machine.Line{Text: "leave"})
		if r.exited() != c.leave {
			t.Errorf("%+v: ended %v; out %v", c, r.exited(), r.out)
		}
	}
}
