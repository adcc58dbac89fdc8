package member_test

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/agent"
	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
	"gossiprpc/gossipnode/process"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

// earlierRelease is a stand-in for a member that neither gives nor reads identities, and answers to any unknown name.
type earlierRelease struct{ *process.Machine }

func (m earlierRelease) Step(now time.Time, ev machine.Event) []machine.Effect {
	switch e := ev.(type) {
	case machine.Called:
		if r, ok := e.Request.(machine.Misdirected); ok && !m.Node().Knows(r.To) {
			ev = machine.Called{Request: r.Message}
		}
	case machine.Ended:
		e.Answer = machine.Answer{Gap: e.Answer.Gap}
		ev = e
	}
	effects := m.Machine.Step(now, ev)
	for i, e := range effects {
		if r, ok := e.(machine.Reply); ok {
			effects[i] = machine.Reply{Answer: machine.Answer{Gap: r.Answer.Gap}, Fault: r.Fault}
		}
	}
	return effects
}

// runEarlierRelease runs such a member until ctx ends. It returns the members that it has declared failed.
func runEarlierRelease(ctx context.Context, c member.Config) (failed []gossip.Address) {
	return runWrapped(ctx, c, func(m machine.Machine) machine.Machine { return earlierRelease{m.(*process.Machine)} })
}

// runWrapped is runEarlierRelease for any change to a member's state machine.
func runWrapped(ctx context.Context, c member.Config, wrap func(machine.Machine) machine.Machine,
) (failed []gossip.Address) {
	var seeds []gossip.Address
	for _, seed := range c.Seeds {
		if seed != c.Name {
			seeds = append(seeds, gossip.Address(seed))
		}
	}
	node, err := agent.New(agent.Config{
		Self: gossip.Address(c.Name), Seed: seeds[0], Seeds: seeds, Protocol: "library",
		Timing: protocol.LANTiming(), Aligned: true, Connect: true,
		Server: xmlrpc.DefaultServerOptions(), Dial: c.Dial, Logger: slog.New(logs), Wrap: wrap,
	})
	if err != nil {
		panic(err) // the settings are valid
	}
	node.OnVerdict(func(e agreement.Event) {
		if e.Kind == agreement.Failed {
			failed = append(failed, e.Node)
		}
	})
	if err := node.Run(ctx, c.Listener); err != nil {
		panic(err) // a listener in memory does not fail
	}
	return failed
}

// startEarlierRelease is runEarlierRelease in the background.
func startEarlierRelease(t *testing.T, c member.Config) (stop func() (failed []gossip.Address)) {
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan []gossip.Address)
	go func() { ended <- runEarlierRelease(ctx, c) }()
	return func() []gossip.Address { cancel(); return <-ended }
}

// Neither the dead member nor the pod at its address gives an identity.
func TestEarlierPodAtTheAddressOfAnEarlierMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		all := joinAll(t, n, 3)
		kill := startEarlierRelease(t, n.Config("old:5000", "a:5000"))
		pass(10 * fail)
		kill()
		pod := n.Config("old:5000", "a:5000")
		pod.Name = badName
		defer startEarlierRelease(t, pod)()
		pass(bound(4))
		for _, c := range all {
			if got := stateOf(c, "old:5000"); got != member.Failed {
				t.Errorf("%s has the dead member as %v", c.Name(), got)
			}
		}
	})
}

// The caller does not read the pod's identity, so the pod must refuse.
func TestPodRefusesTheChecksOfAnEarlierRelease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		c := n.Config("a:5000")
		c.Logger = slog.New(logs)
		join(t, c)
		wantRefusedCheck(t, n, "dead:5000")
	})
}

// A member must also refuse long after the death, when it no longer gossips about the dead one.
func TestMemberRefusesTheChecksOfAnEarlierRelease(t *testing.T) {
	for _, after := range []time.Duration{0, 3 * fail, 20 * fail, 100 * fail} {
		synctest.Test(t, func(t *testing.T) {
			n := membertest.NewNetwork()
			crash(t, joinAll(t, n, 4)[3])
			pass(after)
			wantRefusedCheck(t, n, "d:5000")
		})
	}
}

// wantRefusedCheck checks on a dead member whose name leads to a:5000, without reading the identity of the answer.
func wantRefusedCheck(t *testing.T, n *membertest.Network, dead string) {
	t.Helper()
	caller, options := n.Config("old:5000"), xmlrpc.DefaultClientOptions()
	redirect(&caller, dead, "a:5000")
	options.Dial = caller.Dial
	client, err := xmlrpc.NewClient(options)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	_, err = client.CallShort(t.Context(), dead, "summary", "old:5000 1")
	if err == nil || !strings.Contains(err.Error(), "its name leads to a:5000") {
		t.Errorf("got %v, want a refusal", err)
	}
}

func TestRollback(t *testing.T) {
	for _, age := range []time.Duration{fail, 5 * fail} {
		for _, leaves := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				w := &world{Network: membertest.NewNetwork()}
				c := w.Config(numbered(0))
				c.Dial = w.dialer(c.Dial)
				warnings := warningsOf(&c)
				a, b := join(t, c), join(t, w.Config(numbered(1), numbered(0)))
				if pass(age + time.Millisecond); leaves {
					if err := b.Leave(t.Context()); err != nil {
						t.Fatal(err)
					}
				}
				crash(t, b)
				kill := startEarlierRelease(t, w.Config(numbered(1), numbered(0)))
				for range 100 {
					if pass(fail / 10); stateOf(a, numbered(1)) == member.Failed {
						t.Errorf("age %v, leaves %v: the running member has failed", age, leaves)
					}
				}
				before := w.bytes.Load()
				pass(30 * time.Second)
				if rate := (w.bytes.Load() - before) / 30; rate > 4*calmRate || alive(a) != 2 {
					t.Errorf("age %v, leaves %v: %d bytes a second, and the list %v", age, leaves, rate, a.Members())
				}
				if failed := kill(); strings.Count(warnings(), identityWarning) != 1 || len(failed) > 0 {
					t.Errorf("age %v, leaves %v: verdicts %v; want none, and one warning:\n%s", age, leaves, failed, warnings())
				}
			})
		}
	}
}
