package rules

import (
	"strings"
	"testing"
	"time"

	"gossiprpc/internal/gossip"
)

// These tests write out the steps of the node a by hand. Rounds take one second, and T_fail is 10 s. At the time 0,
// the cycles of all protocols begin for a ring of four.
const epoch = 600_000

type list = []gossip.Address

func at(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// message returns a step in which a message brings new heartbeats of its sender and of further nodes.
func message(s float64, nodes ...gossip.Address) Step {
	return Step{At: at(s), From: nodes[0], Message: gossip.Gossip{Digest: digestOf(int32(10*s), nodes...)}}
}

func digestOf(heartbeat int32, nodes ...gossip.Address) (d gossip.Digest) {
	for _, a := range nodes {
		d = append(d, gossip.DigestEntry{Address: a, Generation: epoch, Heartbeat: heartbeat})
	}
	return d
}

// tick returns a step that sends gossip. The ID of each call is the letter of its target.
func tick(s float64, targets ...gossip.Address) Step {
	step := Step{At: at(s)}
	for _, a := range targets {
		step.Calls = append(step.Calls, Call{ID: uint64(a[0]), To: a, Message: gossip.Gossip{}})
	}
	return step
}

func (s Step) and(opinions ...Opinion) Step {
	s.Opinions = opinions
	return s
}

func suspects(a gossip.Address) Opinion { return Opinion{Peer: a, Suspected: true} }
func misses(a gossip.Address) Opinion   { return Opinion{Peer: a, Suspected: true, MissedTurn: true} }
func clears(a gossip.Address) Opinion   { return Opinion{Peer: a} }

// live checks one process of the node a.
func live(c *Checker, steps ...Step) *Node {
	n := c.Node(Settings{Self: "a", Seed: "b", Heartbeat: time.Second, Gossip: time.Second, Fail: 10 * time.Second, Aligned: true})
	for _, s := range steps {
		s.Wall = time.Unix(epoch, 0).Add(s.At)
		n.Step(s)
	}
	return n
}

// joined checks the steps of the node a after it has met the peers at the time 0. The provider lists them after a.
func joined(protocol string, peers list, steps ...Step) *Checker {
	c, first := New(protocol, nil), message(0, peers...)
	first.Connects, first.List = true, append(list{"a"}, peers...)
	live(c, append([]Step{first}, steps...)...)
	return c
}

// want fails unless the rule's violation has the text. An empty text means that the rule must have held.
func want(t *testing.T, r rule, text string, c *Checker) {
	t.Helper()
	for _, got := range c.Results() {
		if got.Rule == r.name && got.Skipped == "" && strings.Contains(got.Broken, text) && (got.Broken == "") == (text == "") {
			return
		}
	}
	t.Errorf("%s: want the violation %q, got %+v", r.name, text, c.Results())
}

func TestTargets(t *testing.T) {
	peers := list{"d", "b", "c"}
	want(t, targets, "", joined("rr", peers, tick(1, "c"), tick(2, "d"), tick(3, "b")))
	want(t, targets, "", joined("scrr", peers, tick(1, "b"), tick(2, "c"), tick(3, "d")))
	want(t, targets, "", joined("brr", peers, tick(1, "b"), tick(1.5), tick(4.9, "d")))
	want(t, targets, "at 2.0 s, a called c, but in this round brr prescribes d",
		joined("brr", peers, tick(1, "b"), tick(2, "c"), tick(3, "d")))
	want(t, targets, "a called nobody", joined("rr", peers, tick(1)))
	want(t, targets, "", joined("brr", peers, tick(1, "b"), message(1.5, "unlisted"), tick(2, "c")))
	want(t, targets, "a drew b again after 1 s", joined("random", peers, tick(11, "b"), tick(12, "b")))
	want(t, targets, "", joined("random", peers, tick(11, "b"), tick(12, "c"), tick(13, "d"), tick(14, "d")))
}

func TestRandomness(t *testing.T) {
	drawing := func(targets string) *Checker {
		var steps []Step
		for i, target := range targets {
			steps = append(steps, tick(11*float64(i+1), gossip.Address(target)))
		}
		return joined("random", list{"b", "c", "d"}, steps...)
	}
	want(t, randomness, "repeat their order", drawing(strings.Repeat("bdc", 12)))
	want(t, randomness, "", drawing(strings.Repeat("bdc", 6)))
	want(t, randomness, "", drawing("bdcbbdcdccbdbcddbcbdccdbbcdcbdbbcddcbcbd"))
}

func TestTimeout(t *testing.T) {
	b, both := list{"b"}, list{"b", "c"}
	want(t, timeout, "", joined("rr", b, tick(10).and(suspects("b"))))
	want(t, timeout, "", joined("rr", b, tick(25).and(suspects("b")))) // the machine has stalled
	want(t, timeout, "", joined("rr", b, message(25, "b")))
	want(t, timeout, "a suspected b only 9.9 s after", joined("rr", b, tick(9.9).and(suspects("b"))))
	want(t, timeout, "a suspected b only 5 s after", joined("rr", b, tick(5).and(misses("b"))))
	want(t, timeout, "trust b for at least 10.1 s", joined("rr", b, tick(10.1)))
	want(t, timeout, "trust b for at least 11 s", joined("rr", b, Step{At: at(9), Wakes: at(11)}))
	want(t, timeout, "", joined("rr", both, message(5, "b", "c"), tick(12)))
	want(t, timeout, "trust c", joined("random", both, message(5, "b", "c"), tick(12)))
	old := message(0, "b", "c")
	old.At = at(5)
	want(t, timeout, "trust c", joined("rr", both, old, tick(12)))
}

func TestClearing(t *testing.T) {
	peers, silent, relayed := list{"b", "c"}, tick(10).and(suspects("c")), message(11, "b", "c")
	want(t, clearing, "", joined("rr", peers, silent, relayed.and(clears("c"))))
	want(t, clearing, "a still suspected c after a sign of life in a message from b", joined("rr", peers, silent, relayed))
	want(t, clearing, "", joined("scrr", peers, silent, relayed, message(12, "c").and(clears("c"))))
	want(t, clearing, "a stopped suspecting c without", joined("scrr", peers, silent, relayed.and(clears("c"))))
}

func TestSequence(t *testing.T) {
	// In a ring of two, each round is the turn of b. Its message in round 1 also counts for round 2.
	after := func(last ...Step) *Checker {
		return joined("scrr", list{"b"}, append([]Step{message(1, "b"), tick(2), tick(3)}, last...)...)
	}
	want(t, sequence, "", after(tick(4), tick(5).and(misses("b"))))
	want(t, sequence, "at 5.0 s, a did not suspect b", after(tick(4), tick(5)))
	want(t, sequence, "no call of b was overdue", after(tick(4).and(misses("b"))))
	want(t, sequence, "", after(tick(5), tick(6), tick(7))) // a itself has missed a round
}

func TestReports(t *testing.T) {
	b := list{"b"}
	report := func(of gossip.Address, suspected bool) Step {
		return Step{At: at(10), Vector: gossip.FaultVector{{Address: of, Suspected: suspected}}}
	}
	want(t, reports, "", joined("rr", b, report("b", false), report("b", true).and(suspects("b"))))
	want(t, reports, "a reported b as suspected", joined("rr", b, report("b", true)))
	want(t, reports, "a reported b as alive", joined("rr", b, report("b", false).and(suspects("b"))))
	want(t, reports, "a left b out", joined("rr", b, report("a", false)))
}

func TestRestart(t *testing.T) {
	restarted := func(s float64, generation int32) *Checker {
		c := New("rr", nil)
		live(c, Step{Generation: 7})
		live(c, Step{At: at(s), Generation: generation})
		return c
	}
	want(t, restart, "", restarted(1, 8))
	want(t, restart, "", restarted(0.9, 7))
	want(t, restart, "a restarted with generation 7", restarted(1, 7))
}

func TestConsensus(t *testing.T) {
	// The last heartbeat of c comes at the time 0.
	declared := func(s float64, steps ...MonitorStep) *Checker {
		c := New("rr", nil)
		m := c.Monitor(10 * time.Second)
		m.Step(MonitorStep{From: "c", Beats: true})
		for _, step := range steps {
			m.Step(MonitorStep{At: step.At, From: step.From, Beats: true})
			m.Step(step)
		}
		m.Step(MonitorStep{At: at(s)}.changes(Declared))
		return c
	}
	want(t, consensus, "", declared(10, says(7, "b", false), says(8, "a", true), says(9, "b", true)))
	want(t, consensus, "only 9 s after its last heartbeat", declared(9, says(8, "a", true)))
	want(t, consensus, "but b did not suspect it", declared(10, says(7, "b", false), says(8, "a", true)))
	want(t, consensus, "", declared(17, says(7, "b", false), says(16, "a", true))) // b has died too
	want(t, consensus, "", declared(10, says(7, "b", false), says(8, "a", true), registers(9, "b")))
	want(t, consensus, "no node had reported a suspicion", declared(10))
	want(t, consensus, "", declared(43))
}
