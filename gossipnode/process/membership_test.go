package process_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/process"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// eachVoter runs a test with a started node of each kind that votes. Its seed is peer.
func eachVoter(t *testing.T, test func(*testing.T, *rig)) {
	for _, name := range []string{"random", "rr", "scrr", "brr", "library"} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, func(c *process.Config) {
				c.Protocol, c.Agree, c.Talk, c.Monitor, c.Provider = name, true, true, "", ""
			})
			r.step(machine.Start{})
			test(t, r)
		})
	}
}

func voting(a gossip.Address, heartbeat int32) gossip.DigestEntry {
	return gossip.DigestEntry{
		Address: a, AppVersion: gossip.AppVersionDeciding, Generation: 1_800_000_000, Heartbeat: heartbeat,
	}
}

// answerPeers answers all calls to peers, also those that follow from the answers.
func (r *rig) answerPeers() {
	isMessage := func(c machine.Call) bool { _, ok := c.Request.(machine.Message); return ok }
	for slices.ContainsFunc(r.calls, isMessage) {
		r.answer(take[machine.Message](r), machine.Answer{})
	}
}

// tell delivers a message, and returns the fault with which the node has refused it, or "".
func (r *rig) tell(from gossip.Address, m gossip.Message) (fault string) {
	before := len(r.out)
	r.step(machine.Called{Request: machine.Message{From: from, Message: m}})
	for _, e := range r.out[before:] {
		if reply, ok := e.(machine.Reply); ok {
			fault = reply.Fault
		}
	}
	r.answerPeers()
	return fault
}

func (r *rig) tellJoin(a gossip.Address) (fault string) {
	return r.tell(a, gossip.Gossip{Digest: gossip.Digest{voting(a, 1)}})
}

func (r *rig) tellFarewell(a gossip.Address) {
	r.tell(a, gossip.Matrix{Digest: gossip.Digest{voting(a, 2)}, Rows: []gossip.Row{{Left: true}}})
}

// statusOf returns the status with which the node's metrics and getVerdicts list a member.
func (r *rig) statusOf(a gossip.Address) agreement.Status {
	for _, m := range r.node.Vitals().Verdicts.Members {
		if m.Node == a {
			return m.Status
		}
	}
	return agreement.Unknown
}

func TestNothingIsPrintedAboutAMemberThatHasLeft(t *testing.T) {
	test := func(t *testing.T, r *rig) {
		r.tellJoin(member(1))
		r.tellJoin(member(2))
		r.tellFarewell(member(1))
		for range 60 {
			r.pass(time.Second)
			r.answerPeers()
		}
		_, after, left := strings.Cut(r.printed(), string(member(1))+" has left")
		if !left || strings.Contains(after, string(member(1))) {
			t.Errorf("want nothing about %s after it has left, got:\n%s", member(1), r.printed())
		}
	}
	eachVoter(t, test)
	t.Run("with a monitor", func(t *testing.T) {
		r := joined(t, func(c *process.Config) { c.Agree, c.Talk = true, true })
		r.answer(await[machine.Members](r), machine.Answer{Addresses: []gossip.Address{self}}) // it then keeps who leaves
		test(t, r)
	})
}

// departuresTo returns the members that the pending calls to a peer report as having left.
func (r *rig) departuresTo(to gossip.Address) (left []gossip.Address) {
	for _, c := range r.calls {
		message, _ := c.Request.(machine.Message)
		m, _ := message.Message.(gossip.Matrix)
		for i, row := range m.Rows {
			if c.To == to && row.Left {
				left = append(left, m.Digest[i].Address)
			}
		}
	}
	return left
}

// Under random gossip, a node often suspects healthy peers merely because no round has brought their heartbeats.
func TestFarewellGoesToPeersWhoseHeartbeatsAreLate(t *testing.T) {
	eachVoter(t, func(t *testing.T, r *rig) {
		r.tellJoin(peer)
		for range 150 {
			r.pass(100 * time.Millisecond)
			r.answerPeers()
		}
		if r.step(machine.Line{Text: "leave"}); !slices.Contains(r.departuresTo(peer), self) {
			t.Error("a peer that answers all calls is not told that the node leaves")
		}
	})
}

func TestAccuserIsToldOfADeparture(t *testing.T) {
	eachVoter(t, func(t *testing.T, r *rig) {
		r.tellJoin(member(1))
		r.tellJoin(member(2))
		r.tellFarewell(member(1))
		for _, accuses := range []bool{false, true} {
			row := gossip.Row{Said: gossip.NewBits(1), Suspected: gossip.NewBits(1)}
			if row.Said.Add(0); accuses {
				row.Suspected.Add(0)
			}
			m := gossip.Matrix{
				Digest:  gossip.Digest{voting(member(1), 1), voting(member(2), 2)},
				Columns: []gossip.Address{member(1)}, Rows: []gossip.Row{{}, row},
			}
			r.tell(member(2), gossip.Gossip{Digest: m.Digest[1:]}) // the greetings are over
			r.step(machine.Called{Request: machine.Message{From: member(2), Message: m}})
			if told := slices.Contains(r.departuresTo(member(2)), member(1)); told != accuses {
				t.Errorf("the peer accuses the member: %t; it is told of the departure: %t", accuses, told)
			}
		}
	})
}

func TestMemberThatHasLeftIsListedForADay(t *testing.T) {
	eachVoter(t, func(t *testing.T, r *rig) {
		r.tellJoin(member(1))
		r.tellFarewell(member(1))
		for _, want := range []agreement.Status{agreement.Gone, agreement.Unknown} {
			r.now = r.now.Add(13 * time.Hour)
			if r.step(machine.Tick{}); r.statusOf(member(1)) != want {
				t.Errorf("at %v the member is listed as %s, want %s", r.now, r.statusOf(member(1)), want)
			}
		}
	})
}

func TestDeparturesTakeNoRoom(t *testing.T) {
	eachVoter(t, func(t *testing.T, r *rig) {
		for i := range agreement.MaxMembers + 1 {
			r.tellJoin(member(i))
			r.tellFarewell(member(i))
		}
		r.tellJoin(peer)
		for range 60 {
			r.pass(time.Second)
			for len(r.calls) > 0 {
				r.refuse(take[machine.Message](r))
			}
		}
		if status := r.statusOf(peer); status != agreement.Dead {
			t.Errorf("a member that joined after %d departures and crashed is %s", agreement.MaxMembers+1, status)
		}
	})
}

func TestFullClusterRefusesAJoin(t *testing.T) {
	var reason string
	eachVoter(t, func(t *testing.T, r *rig) {
		r.pass(time.Second) // the node counts itself from its first heartbeat
		all := []gossip.DigestEntry{voting(peer, 1)}
		for i := range agreement.MaxMembers - 3 {
			all = append(all, voting(member(i), 1))
		}
		r.tell(peer, gossip.Gossip{Digest: gossip.NewDigest(all)})
		if fault := r.tellJoin("last:5000"); fault != "" {
			t.Errorf("the last member that fits is refused: %s", fault)
		}
		if reason = r.tellJoin("extra:5000"); !strings.Contains(reason, "at most 1024 members") {
			t.Errorf("one more member gets the fault %q, want the limit", reason)
		}
		if r.node.Node().Knows("extra:5000") {
			t.Error("the refused member is known")
		}
		r.tellFarewell("last:5000")
		if fault := r.tellJoin("extra:5000"); fault != "" || r.statusOf("extra:5000") != agreement.Running {
			t.Errorf("after a departure the new member is %s, with the fault %q", r.statusOf("extra:5000"), fault)
		}
	})
	eachVoter(t, func(t *testing.T, r *rig) {
		for range 30 {
			r.pass(time.Second)
			for len(r.calls) > 0 {
				refusal := &machine.CallError{Fault: true, Text: reason}
				r.step(machine.Ended{ID: take[machine.Message](r).ID, Error: refusal})
			}
		}
		if said := r.warnings("the join was refused"); len(said) != 1 || !strings.Contains(said[0], "1024") {
			t.Errorf("the refused node warns %q, want the reason once", said)
		}
	})
}
