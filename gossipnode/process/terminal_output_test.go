package process_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/process"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// printed returns what the node has printed so far.
func (r *rig) printed() string {
	var all strings.Builder
	for _, e := range r.out {
		if p, ok := e.(machine.Print); ok {
			all.WriteString(p.Text)
		}
	}
	return all.String()
}

func talks(c *process.Config) { c.Talk = true }

func TestANodeTellsPeopleWhatHappens(t *testing.T) {
	r := started(t, talks)
	r.refuse(take[machine.Join](r))
	r.answer(await[machine.Join](r), machine.Answer{Protocol: 2})
	r.hear(peer)
	r.pass(12 * time.Second)
	r.hear(peer)
	want := "waits for the provider at provider-node:9000\n" +
		"node1:5000 runs rr\n" +
		"joined: knows 1 other\n" +
		"suspects node2:5000: silent for 10s\n" +
		"clears node2:5000: heard of again\n"
	if got := r.printed(); got != want {
		t.Errorf("printed\n%swant\n%s", got, want)
	}
}

// With phi the time after which a node is suspected is not T_fail.
func TestANodeWithPhiNamesNoTime(t *testing.T) {
	r := joined(t, func(c *process.Config) {
		c.Talk, c.Detector = true, detector.Settings{Rule: detector.Phi, Threshold: 2}
	})
	r.hear(peer)
	r.pass(40 * time.Second)
	if got := r.printed(); !strings.Contains(got, "suspects node2:5000: silent for longer than usual\n") {
		t.Errorf("printed %q", got)
	}
}

// A node says that it has joined once it knows a peer. If its seed cannot be reached, it says so once.
func TestANodeWithoutItsSeedHasNotJoined(t *testing.T) {
	r := joined(t, talks)
	for range 5 {
		syn := await[machine.Message](r)
		r.step(machine.Ended{ID: syn.ID, Error: &machine.CallError{
			Text: "call acceptSyn on node2:5000: lookup node2 on 127.0.0.11:53: no such host",
		}})
	}
	const missing = "node1:5000 runs rr\n" +
		"has not joined yet: the seed node2:5000 cannot be reached (no such host), trying again\n"
	if got := r.printed(); got != missing {
		t.Errorf("printed\n%swant\n%s", got, missing)
	}
	r.hear(peer)
	r.pass(4 * time.Second)
	if got, want := r.printed(), missing+"joined: knows 1 other\n"; got != want {
		t.Errorf("printed\n%swant\n%s", got, want)
	}
}

// If --monitor and --provider are swapped, the node says so once, no matter how often it tries.
func TestSwappedServersAreNamed(t *testing.T) {
	r := newRig(t, talks)
	r.step(machine.Start{})
	for range 5 {
		r.answer(await[machine.Register](r), machine.Answer{Protocol: 2})
		r.answer(await[machine.Join](r), machine.Answer{})
	}
	lines := []string{
		"monitor-node:8000 is a provider, not a monitor: see --monitor",
		"provider-node:9000 is a monitor, not a provider: see --provider",
	}
	if got, want := r.printed(), strings.Join(lines, "\n")+"\n"; got != want {
		t.Errorf("printed\n%swant\n%s", got, want)
	}
	for _, line := range lines {
		if n := r.said(line); n != 1 {
			t.Errorf("the log has %q %d times, want once", line, n)
		}
	}
	if n := r.said("answer"); n != 0 {
		t.Errorf("the log says %d times who answers, want nothing of it: %v", n, r.out)
	}
	r.answer(await[machine.Register](r), machine.Answer{})
	r.answer(await[machine.Join](r), machine.Answer{Protocol: 2})
	if r.node.Node() == nil {
		t.Error("the node does not join once the addresses lead to the right processes")
	}
}

// A node that gossips only after connect says so, for people who run it as a service.
func TestANodeSaysThatItWaitsForConnect(t *testing.T) {
	for connect, want := range map[bool]string{
		false: "node1:5000 runs rr\ndoes not gossip yet: type connect, or start the node with --connect\n",
		true:  "node1:5000 runs rr\n",
	} {
		r := joined(t, func(c *process.Config) { c.Talk, c.Connect = true, connect })
		if got := r.printed(); got != want {
			t.Errorf("connect %t: printed %q, want %q", connect, got, want)
		}
	}
}

func TestANodeNamesTheDetectorThatWasChosen(t *testing.T) {
	for _, name := range append(catalog.Choices(), "library") {
		r := newRig(t, func(c *process.Config) { c.Talk, c.Protocol, c.Monitor = true, name, "" })
		r.step(machine.Start{})
		if got := r.printed(); !strings.Contains(got, " runs "+name+"\n") {
			t.Errorf("%s: printed %q", name, got)
		}
	}
}

func TestAQuietNodeTellsPeopleNothing(t *testing.T) {
	r := joined(t, nil)
	r.hear(peer)
	r.pass(12 * time.Second)
	if got := r.printed(); got != "" {
		t.Errorf("printed %q", got)
	}
}

// The number of known nodes is printed once in an interval, and the last number is always printed.
func TestACrowdIsToldOfOnceInAnInterval(t *testing.T) {
	r := joined(t, talks)
	r.hear(peer)
	for i := range 5 {
		r.hear(gossip.Address(fmt.Sprintf("node3:500%d", i)))
	}
	r.pass(5 * time.Second)
	if got := r.printed(); strings.Count(got, "knows ") != 2 || !strings.Contains(got, "knows 6 others\n") {
		t.Errorf("printed %q", got)
	}
}

// Messages for people begin on a new line, not behind the prompt.
func TestWhatIsToldBeginsALine(t *testing.T) {
	r := joined(t, func(c *process.Config) { c.Talk, c.Console = true, true })
	if got := r.printed(); !strings.HasSuffix(got, "3.collect\nnode1:5000 runs rr\n") {
		t.Errorf("printed %q", got)
	}
	r.out = nil
	r.step(machine.Line{Text: "nonsense"})
	r.hear(peer)
	r.pass(3 * time.Second)
	r.hear("node3:5000")
	if got := r.printed(); strings.HasPrefix(got, "\n") ||
		!strings.HasSuffix(got, "3.collect\njoined: knows 1 other\nknows 2 others\n") {
		t.Errorf("printed %q", got)
	}
	// The newline of a typed line has ended the prompt.
	r.step(machine.Line{})
	r.out = nil
	r.now = r.now.Add(20 * time.Second)
	r.step(machine.Line{Text: "connect"})
	if got := r.printed(); !strings.HasPrefix(got, "suspects node2:5000: silent for 10s\nsuspects ") {
		t.Errorf("printed %q", got)
	}
}

// A peer may call the node before the node's own call to its seed fails.
func TestANodeThatHasJoinedDoesNotDenyIt(t *testing.T) {
	for _, caller := range []gossip.Address{peer, "node3:5000"} {
		r := joined(t, talks)
		syn := await[machine.Message](r)
		r.hear(caller)
		r.step(machine.Ended{ID: syn.ID, Error: &machine.CallError{Text: "no such host"}})
		got := r.printed()
		if !strings.Contains(got, "joined: knows 1") || strings.Contains(got, "not joined") ||
			!strings.Contains(got, "the seed node2:5000 cannot be reached (no such host)") {
			t.Errorf("after a call from %s, printed\n%s", caller, got)
		}
	}
}

// A timeout does not explain why a call fails. With a slow name server, it would hide a mistyped seed.
func TestATimeoutHidesNoLaterError(t *testing.T) {
	const late, unknown, refused = "no answer within 3s", "no such host", "connection refused"
	for _, c := range []struct{ errors, want []string }{
		{[]string{late, late}, []string{late}},
		{[]string{late, unknown, late, unknown}, []string{late, unknown}},
		{[]string{late, refused, unknown}, []string{late, refused}},
		{[]string{unknown, late}, []string{unknown}},
	} {
		r := joined(t, talks)
		r.pass(12 * time.Second)
		for _, why := range c.errors {
			r.step(machine.Ended{ID: await[machine.Message](r).ID, Error: &machine.CallError{Text: "call node2:5000: " + why}})
		}
		reason := regexp.MustCompile(late + "|" + unknown + "|" + refused)
		for _, text := range []string{r.printed(), strings.Join(r.warnings("peer not reached"), "\n")} {
			if got := reason.FindAllString(text, -1); !slices.Equal(got, c.want) {
				t.Errorf("after %q, the node gives the reasons %q, want %q:\n%s", c.errors, got, c.want, text)
			}
		}
	}
}
