package rules

import (
	"fmt"
	"testing"

	"gossiprpc/internal/gossip"
)

func alone(steps ...Step) *Checker {
	c := New("rr", nil)
	live(c, steps...)
	return c
}

func TestHeartbeat(t *testing.T) {
	beating := func(times ...float64) []Step {
		steps := []Step{{Generation: epoch}}
		for i, s := range times {
			steps = append(steps, Step{At: at(s), Beats: 1, Counter: int32(i + 1)})
		}
		return steps
	}
	want(t, heartbeat, "", alone(beating(0.1, 1.1, 2.1)...))
	want(t, heartbeat, "", alone(beating(0.1, 7.09, 7.1, 8.1)...)) // the machine has stalled
	want(t, heartbeat, "more than one heartbeat", alone(beating(0.1, 0.6, 1.0)...))
	want(t, heartbeat, "more than one heartbeat", alone(beating(0.8, 1.6, 2.4, 3.2, 4, 4.8, 5.6)...))
	want(t, heartbeat, "no heartbeat for at least 1.1 s", alone(append(beating(1), Step{At: at(2.1), Counter: 1})...))
	want(t, heartbeat, "no heartbeat for at least 3 s", alone(Step{Generation: epoch, Wakes: at(3)}))
	want(t, heartbeat, "from 1 to 3", alone(append(beating(1), Step{At: at(2), Beats: 1, Counter: 3})...))
	want(t, heartbeat, "from 1 to 1", alone(append(beating(1), Step{At: at(2), Beats: 1, Counter: 1})...))
	want(t, heartbeat, "", alone(append(beating(1), Step{At: at(1.5), Counter: 9, SteppedOver: true})...))
	want(t, heartbeat, "began with generation 7", alone(Step{Generation: 7}))
}

// ends returns a step in which the call to a peer ends, and the node calls further targets.
func ends(s float64, of gossip.Address, answered bool, further ...gossip.Address) Step {
	step := tick(s, further...)
	step.Ended, step.Answered = uint64(of[0]), answered
	return step
}

func TestRetries(t *testing.T) {
	round := func(steps ...Step) *Checker {
		return joined("rr", list{"b", "c", "d"}, append([]Step{tick(1, "c")}, steps...)...)
	}
	want(t, retries, "", round(ends(1.01, "c", true), tick(1.5), tick(2, "d")))
	want(t, retries, "a called d although c had answered", round(ends(1.01, "c", true), tick(1.25, "d")))
	want(t, retries, "", round(ends(1.01, "c", false, "d"), ends(1.02, "d", false, "b"), ends(1.03, "b", false)))
	want(t, retries, "no other peer after its call to c", round(ends(1.01, "c", false)))
	want(t, retries, "", round(tick(1.25, "d", "b"), tick(1.9)))
	want(t, retries, "a called d only 0.2 s after", round(tick(1.2, "d")))
	want(t, retries, "wait at least 0.3 s", round(tick(1.3)))
	want(t, retries, "", round(ends(1.2, "c", true), tick(2, "d"), tick(2.3))) // answers are slow
	want(t, retries, "began a round with 2 calls", round(ends(1.01, "c", true), tick(2, "d", "b")))
	want(t, retries, "", round(tick(1.25, "d", "b"), tick(2, "d", "c"))) // d has timed out
	greeting := message(1.5, "b")
	greeting.Calls = tick(0, "b").Calls
	want(t, retries, "", round(ends(1.01, "c", true), greeting))
}

func sends(s Step, to gossip.Address, m gossip.Message) Step {
	s.Calls = append(s.Calls, Call{ID: uint64(to[0]), To: to, Message: m})
	return s
}

func TestDigest(t *testing.T) {
	sending := func(d gossip.Digest, opinions ...Opinion) *Checker {
		step := sends(Step{At: at(0.5), Generation: epoch, Counter: 1}, "b", gossip.Gossip{Digest: d})
		return joined("rr", list{"b", "c"}, message(0.1, "b", "c"), step.and(opinions...))
	}
	want(t, digest, "", sending(digestOf(1, "a", "b", "c")))
	want(t, digest, "a left c out", sending(digestOf(1, "a", "b"), suspects("c")))
	want(t, digest, "a left c out", sending(digestOf(1, "a", "b")))
	want(t, digest, "a left b out", sending(digestOf(1, "a")))
	want(t, digest, "without its own newest", sending(digestOf(0, "a", "b", "c")))
	want(t, digest, "heartbeat 0 of c, but the newest", sending(append(digestOf(1, "a", "b"), digestOf(0, "c")...)))
	want(t, digest, "heartbeat 2 of c, but the newest", sending(append(digestOf(1, "a", "b"), digestOf(2, "c")...)))
	want(t, digest, "of which it had not heard", sending(digestOf(1, "a", "b", "c", "d")))
}

func TestADigestLeavesOutOnlyPeersToBeForgotten(t *testing.T) {
	withoutC := func(s float64, first Step) *Checker {
		step := sends(Step{At: at(s), Generation: epoch, Counter: 1}, "b", gossip.Gossip{Digest: digestOf(1, "a", "b")})
		return joined("rr", list{"b", "c"}, first, step.and(suspects("c")))
	}
	want(t, digest, "", withoutC(11, message(0.1, "b"))) // c has never given a sign of life
	want(t, digest, "a left c out", withoutC(11, message(0.1, "b", "c")))
	want(t, digest, "a left c out", withoutC(3600, message(0.1, "c", "b")))
	want(t, digest, "", withoutC(12*3600, message(0.1, "b", "c")))
}

func TestJoining(t *testing.T) {
	connect, syn, ack := Step{Connects: true}, Step{From: "b", Message: gossip.Syn{}}, Step{From: "b", Message: gossip.Ack{}}
	want(t, joining, "", alone(sends(connect, "b", gossip.Syn{}), sends(ack, "b", gossip.Ack2{})))
	want(t, joining, "no SYN to its seed b", alone(connect))
	want(t, joining, "did not answer the SYN of b", alone(syn))
	want(t, joining, "did not answer the ACK of b", alone(sends(ack, "c", gossip.Ack2{})))
	want(t, joining, "an ACK that answers no SYN", alone(sends(sends(syn, "b", gossip.Ack{}), "b", gossip.Ack{})))
	brief := sends(syn, "b", gossip.Ack{States: gossip.StateMap{{Address: "a"}}})
	want(t, joining, "", alone(brief, ends(0, "b", true))) // a knows no other node
	want(t, joining, "", alone(message(0, "c"), brief, ends(0, "b", true, "b")))
	want(t, joining, "did not send b the other nodes' heartbeats", alone(message(0, "c"), brief, ends(0, "b", true)))
}

func TestReportTimes(t *testing.T) {
	b := list{"b"}
	report := func(s float64, suspected bool) Step {
		return Step{At: at(s), Vector: gossip.FaultVector{{Address: "b", Suspected: suspected}}}
	}
	want(t, reports, "", joined("rr", b, report(1, false), report(1.1, true).and(suspects("b")), report(2, true)))
	want(t, reports, "did not report that at once", joined("rr", b, tick(0.5).and(suspects("b"))))
	want(t, reports, "no report for at least 1.5 s", joined("rr", b, report(1, false), tick(2.5)))
	want(t, reports, "more than one unchanged", joined("rr", b, report(0.1, false), report(0.2, false), report(1, false)))
	for size, violation := range map[int]string{64: "at once", 65: ""} {
		many := Step{Vector: report(0, false).Vector, List: list{}}
		for i := range size {
			many.List = append(many.List, gossip.Address(fmt.Sprint(i)))
		}
		want(t, reports, violation, joined("rr", b, many, tick(0.5).and(suspects("b"))))
	}
}

func TestExchanges(t *testing.T) {
	vector := gossip.FaultVector{{Address: "a"}}
	after := func(exchanges ...ServerCalls) *Checker {
		c := New("rr", nil)
		n := live(c, sends(Step{Connects: true, Generation: epoch, Beats: 1, Counter: 1, Vector: vector}, "b", gossip.Syn{}))
		for _, e := range exchanges {
			n.Exchange(e)
		}
		return c
	}
	beat, done := ServerCalls{Calls: 1, Heartbeat: true}, ServerCalls{Ended: true}
	want(t, reports, "", after(beat, ServerCalls{Ended: true, Calls: 1, Vector: vector}, done))
	want(t, reports, "held back its report", after(beat, done))
	want(t, reports, "", after(beat, ServerCalls{Ended: true, Failed: true}))
	want(t, heartbeat, "held back its heartbeat", after(ServerCalls{Calls: 1, Vector: vector}, done))
	want(t, joining, "", after(beat, ServerCalls{Ended: true, Joins: true}))
	want(t, joining, "with the provider before the monitor", after(ServerCalls{Calls: 1, Joins: true}))
}

func TestARuleThatAppliesAndExaminesNothingIsIdle(t *testing.T) {
	idle := map[string]bool{}
	for _, r := range alone(message(0, "b"), tick(1, "b")).Results() { // a has no list
		idle[r.Rule] = r.Idle
	}
	if !idle["targets"] || idle["restart"] || idle["consensus"] {
		t.Errorf("idle: %v, want targets, but no rule that waits for an event or has no record", idle)
	}
}
