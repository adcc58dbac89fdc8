package process_test

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"gossiprpc/gossipnode/process"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

func named(c *process.Config) { c.Process, c.Connect = "process 7 on a", false }

// settingsWithin returns the settings that the node reports within d. The monitor and the provider
// answer all calls. rival returns the monitor's answer to settings.
func (r *rig) settingsWithin(d time.Duration, rival func(machine.Settings) machine.Rival) (told []machine.Settings) {
	for end := r.now.Add(d); r.now.Before(end); r.pass(50 * time.Millisecond) {
		for len(r.calls) > 0 {
			c := r.calls[0]
			r.calls = r.calls[1:]
			switch request := c.Request.(type) {
			case machine.Settings:
				told = append(told, request)
				r.answer(c, machine.Answer{Rival: rival(request)})
			case machine.Join:
				r.answer(c, machine.Answer{Protocol: 2})
			case machine.Message:
				r.refuse(c)
			default:
				r.answer(c, machine.Answer{})
			}
		}
	}
	return told
}

func alone(machine.Settings) machine.Rival { return machine.Rival{} }

func TestSettingsAreToldWhenTheyChange(t *testing.T) {
	r := newRig(t, named)
	r.step(machine.Start{})
	want := machine.Settings{
		Node: self, Heartbeat: time.Second, Gossip: 3 * time.Second, Fail: 10 * time.Second, Process: "process 7 on a",
	}
	expect := func(when string, got []machine.Settings, change func()) {
		t.Helper()
		change()
		if len(got) == 0 || got[len(got)-1] != want {
			t.Errorf("%s: told %+v, want %+v", when, got, want)
		}
		if len(got) > 2 {
			t.Errorf("%s: told %d times", when, len(got))
		}
	}
	expect("after joining", r.settingsWithin(5*time.Second, alone), func() { want.Protocol = 2 })
	if again := r.settingsWithin(4*time.Second, alone); len(again) > 0 {
		t.Errorf("told again, unchanged: %+v", again)
	}
	r.step(machine.Line{Text: "connect"})
	expect("after connect", r.settingsWithin(3*time.Second, alone), func() { want.Connected = true })
	r.hear(peer) // the node calls the peer, which answers
	r.answer(await[machine.Message](r), machine.Answer{})
	expect("after a peer's answer", r.settingsWithin(3*time.Second, alone), func() { want.Answered = true })
	if again := r.settingsWithin(30*time.Second, alone); len(again) != 3 {
		t.Errorf("told %d times in three times T_fail, want 3", len(again))
	}
}

// If the monitor has forgotten the node, the node reports its settings right after registering
// again.
func TestSettingsFollowEachRegistration(t *testing.T) {
	r := newRig(t, named)
	r.step(machine.Start{})
	r.settingsWithin(5*time.Second, alone)
	r.refuse(await[machine.Heartbeat](r))
	r.answer(await[machine.Mapping](r), machine.Answer{}) // it does not know the node
	r.answer(take[machine.Register](r), machine.Answer{})
	if got := r.settingsWithin(time.Second, alone); len(got) != 1 {
		t.Errorf("told %+v, want the settings once", got)
	}
}

// An original monitor refuses the settings, and the node goes on without them. A node whose process
// has no name, as in records of earlier versions, reports no settings.
func TestSettingsAreNotNeeded(t *testing.T) {
	r := newRig(t, named)
	r.step(machine.Start{})
	r.fault(await[machine.Settings](r))
	r.refuse(await[machine.Heartbeat](r)) // a monitor of ours takes its place, and does not know the node
	r.answer(await[machine.Mapping](r), machine.Answer{})
	if got := r.settingsWithin(time.Second, alone); len(got) != 1 {
		t.Errorf("another monitor was told %+v, want the settings once", got)
	}
	r = newRig(t, nil)
	r.step(machine.Start{})
	if got := r.settingsWithin(time.Minute, alone); len(got) != 0 {
		t.Errorf("a process without a name told %+v", got)
	}
}

// The node reports back the process that the monitor names. If both processes run, it logs one
// warning.
func TestAConflictIsSaidOnce(t *testing.T) {
	r := newRig(t, named)
	r.step(machine.Start{})
	const other = "process 8 on b"
	runs := false
	told := r.settingsWithin(15*time.Second, func(machine.Settings) machine.Rival { return machine.Rival{Process: other, Runs: runs} })
	if !slices.ContainsFunc(told, func(s machine.Settings) bool { return s.Rival == other }) {
		t.Errorf("told %+v, want the rival among it", told)
	}
	if n := r.said("another process"); n != 0 {
		t.Errorf("a restart is called a conflict %d times", n)
	}
	runs = true
	r.settingsWithin(time.Minute, func(machine.Settings) machine.Rival { return machine.Rival{Process: other, Runs: runs} })
	var fields []machine.Field
	for _, e := range r.out {
		if l, ok := e.(machine.Log); ok && l.Level == machine.Warn {
			fields = append(fields, l.Fields...)
		}
	}
	want := []machine.Field{{Key: "node", Value: string(self)}, {Key: "this", Value: "process 7 on a"}, {Key: "other", Value: other}}
	if !cmp.Equal(fields, want) {
		t.Errorf("warned with %v, want %v once", fields, want)
	}
}

// The original's README never types connect, so any message starts the rounds of a node with a config file. After a
// restart the node gets no handshake, because its peers know it already.
func TestANodeReportsItselfConnectedExactlyIfItGossips(t *testing.T) {
	from := func(m gossip.Message) machine.Event {
		return machine.Called{Request: machine.Message{From: peer, Message: m}}
	}
	for name, c := range map[string]struct {
		event   machine.Event
		gossips bool
	}{
		"nothing":       {machine.Tick{}, false},
		"connect":       {machine.Line{Text: "connect"}, true},
		"a peer's SYN":  {from(gossip.Syn{ClusterID: 1}), true},
		"gossip":        {from(gossip.Gossip{}), true},
		"a matrix":      {from(gossip.Matrix{}), true},
		"a peer's ACK":  {from(gossip.Ack{}), true},
		"a peer's ACK2": {from(gossip.Ack2{}), true},
	} {
		r := newRig(t, named)
		r.step(machine.Start{})
		r.settingsWithin(2*time.Second, alone)
		r.step(c.event)
		told := r.settingsWithin(15*time.Second, alone)
		_, gossips := r.node.Node().NextRound()
		if len(told) == 0 || told[len(told)-1].Connected != c.gossips || gossips != c.gossips {
			t.Errorf("after %s: gossips: %t, told %+v; want %t for both", name, gossips, told, c.gossips)
		}
	}
}
