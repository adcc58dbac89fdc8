package judge

import (
	"fmt"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// vector returns the last fault vector that the program has sent after a time.
func (t Transcript) vector(after time.Duration) (v timestamped[gossip.FaultVector], ok bool) {
	for _, s := range sent[machine.Suspects](t, Monitor, after) {
		v, ok = timestamped[gossip.FaultVector]{s.time, s.what.Vector}, true
	}
	return v, ok
}

// suspects returns the names that a vector suspects.
func (t Transcript) suspects(v gossip.FaultVector) (names []gossip.Address) {
	for _, s := range v {
		if s.Suspected {
			names = append(names, s.Address)
		}
	}
	return names
}

// heard returns when the program last got a sign of life of a peer before a time: its own message or,
// if the protocol counts them, news of a risen heartbeat. It leaves out calls that had not ended.
func (t Transcript) heard(of string, before time.Duration) (last time.Duration) {
	var newest Version
	for _, m := range t.Messages {
		r, ok := m.Request.(machine.Message)
		if !ok || m.To != Node || m.Open || m.At >= before {
			continue
		}
		e, told := gossip.DigestIn(r.Message).Get(t.Addresses[of])
		risen := told && newest.older(Version{e.Generation, e.Heartbeat})
		if risen {
			newest = Version{e.Generation, e.Heartbeat}
		}
		if m.From == of || risen && t.Protocol.Hearsay(false) {
			last = m.At
		}
	}
	return last
}

// whole is the hint for a fault vector that lacks a node.
const whole = "The vector has each node that the program knows: 1 if it suspects the node, 0 if not."

// Suspects judges whether the program suspects a peer that has fallen silent, and nobody else. since is when the
// peer fell silent.
func Suspects(silent string, since time.Duration) Judge {
	return func(t Transcript) *Complaint {
		c := &Complaint{
			Expected: fmt.Sprintf("updateSuspectMatrix with %s: 1, and 0 for all others, T_fail (%v) after the last sign of life of %s",
				silent, t.Timing.Fail, silent),
			Came: "no call of updateSuspectMatrix", About: []string{"updateSuspectMatrix"},
			Hint: "In each round a node looks for nodes that it has not heard of for {fail} seconds, and tells the monitor.",
		}
		if !t.Protocol.Hearsay(false) {
			c.Hint += " Under " + t.Protocol.Name + " only a node's own messages are signs of its life: " +
				"higher heartbeats that others relay do not count."
		}
		v, ok := t.vector(since)
		if !ok {
			return c
		}
		names := t.suspects(v.what)
		c.Came = "the last vector suspects " + t.list(names)
		suspected, known := v.what.Get(t.Addresses[silent])
		switch {
		case !known:
			c.Came, c.Hint = "a vector without "+silent, whole
		case !suspected:
		case t.early(silent, v.time):
			c.Came = fmt.Sprintf("%s is suspected %.1f s after its last sign of life", silent, (v.time - t.heard(silent, v.time)).Seconds())
			c.Hint, c.Final = "Only a silence of {fail} seconds is a reason, and not a call that fails. "+t.signsOfLife(), true
		case t.late(silent, v.time):
			c.Came = fmt.Sprintf("%s is first suspected %.1f s after its last sign of life", silent, (v.time - t.heard(silent, v.time)).Seconds())
			c.Final = true
		case len(names) > 1:
			c.Hint = t.signsOfLife()
		default:
			return nil
		}
		return c
	}
}

// early reports whether a suspicion came clearly before T_fail. The sequence check may suspect a node
// sooner.
func (t Transcript) early(of string, when time.Duration) bool {
	return catalog.StyleOf(t.Protocol) != catalog.SequenceCheck && when-t.heard(of, when) < t.Timing.Fail*3/4
}

// late reports whether the program still reported a peer as alive after nearly three times T_fail. A correct node can
// do so for more than twice T_fail, if it counts whole seconds and looks only once in T_fail. The wait for its next
// report does not count. Nor do long pauses between its heartbeats, because the machine may be busy.
func (t Transcript) late(of string, when time.Duration) bool {
	last, silence := t.heard(of, when), time.Duration(0)
	aliveUntil := last
	for _, s := range sent[machine.Suspects](t, Monitor, last) {
		if suspected, _ := s.what.Vector.Get(t.Addresses[of]); suspected {
			break
		}
		aliveUntil = s.time
	}
	for _, beat := range sent[machine.Heartbeat](t, Monitor, last) {
		if beat.time <= aliveUntil {
			last, silence = beat.time, silence+min(beat.time-last, 2*t.Timing.Heartbeat)
		}
	}
	return silence > t.Timing.Fail*11/4
}

func (t Transcript) signsOfLife() string {
	if t.Protocol.Hearsay(false) {
		return "Each higher heartbeat in a digest is a sign of life of that node, whoever sends the digest."
	}
	return "Each message of a node is a sign of its life. Keep the time of the last one."
}

// Clears judges whether the program withdraws a suspicion after the peer has spoken again.
func Clears(back string, since time.Duration) Judge {
	return func(t Transcript) *Complaint {
		c := &Complaint{
			Expected: fmt.Sprintf("updateSuspectMatrix with %s: 0, after %s has gossiped again", back, back),
			Came:     "no call of updateSuspectMatrix since then", About: []string{"updateSuspectMatrix"},
			Hint: "A node that hears of a suspected one tells the monitor at once, also if it suspects nobody else.",
		}
		v, ok := t.vector(since)
		if !ok {
			return c
		}
		suspected, known := v.what.Get(t.Addresses[back])
		switch {
		case !known:
			c.Came, c.Hint = "a vector without "+back, whole
		case suspected:
			c.Came = "the last vector suspects " + t.list(t.suspects(v.what))
		default:
			return nil
		}
		return c
	}
}

// Hears judges whether each peer has given the program a sign of life, and has been told of by it.
func Hears(t Transcript) *Complaint {
	for _, name := range t.Ring {
		if name == Node {
			continue
		}
		if t.heard(name, t.Now) == 0 || len(t.versions(name, 0)) == 0 {
			return &Complaint{
				Expected: "the node's digests have all others, which gossip to it", Came: "no digest with " + name,
				Hint: "A node learns each name in a digest that it does not know yet.", About: []string{"acceptSyn", "receiveGossip"},
			}
		}
	}
	return nil
}
