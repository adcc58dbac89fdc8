package member_test

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/agent"
	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/needs"
	calls "gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
)

// TestOtherNodes checks that members learn of the failure of a node that only gossips, as originals do.
func TestOtherNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		all := joinAll(t, n, 3)
		told(all[0])
		c := n.Config("old:5000")
		node, err := agent.New(agent.Config{
			Self: "old:5000", Seed: "a:5000", Protocol: "brr", Timing: protocol.LANTiming(), Aligned: true, Connect: true,
			Server: xmlrpc.DefaultServerOptions(), Dial: c.Dial, Logger: slog.New(slog.DiscardHandler),
		})
		if err != nil {
			t.Fatal(err)
		}
		ctx, kill := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- node.Run(ctx, c.Listener) }()
		pass(5 * fail)
		expect(t, all[0], "old:5000 joined")
		pass(10 * fail)
		if v, err := node.Vitals(ctx); err != nil || v.Known != 3 || v.Suspected > 0 {
			t.Errorf("%+v, %v: the members must keep gossiping for this node", v, err)
		}
		kill()
		if err := <-ended; err != nil {
			t.Error(err)
		}
		pass(2 * fail)
		expect(t, all[0], "old:5000 failed")
	})
}

// ahead is a process whose wall clock is an hour ahead.
type ahead struct{ machine.Machine }

func (m ahead) Step(now time.Time, e machine.Event) []machine.Effect {
	m.Machine.Step(now, machine.WallClock{Ahead: time.Hour})
	return m.Machine.Step(now, e)
}

// TestMetadataAfterTheClockWasSetBack restarts a member. Its generation and its versions follow the clock, so those of
// the earlier process are higher.
func TestMetadataAfterTheClockWasSetBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		a := joinAll(t, n, 1)[0]
		has := func(want string) {
			t.Helper()
			pass(fail)
			if got := a.Members()[1]; got.Meta != want || !got.Alive() {
				t.Errorf("got %+v, want it alive with %q", got, want)
			}
		}
		c := n.Config("b:5000")
		node, err := agent.New(agent.Config{
			Self: "b:5000", Seed: "a:5000", Protocol: "library", Timing: protocol.LANTiming(), Connect: true,
			Server: xmlrpc.DefaultServerOptions(), Dial: c.Dial, Logger: slog.New(slog.DiscardHandler), Meta: "first",
			Wrap: func(m machine.Machine) machine.Machine { return ahead{m} },
		})
		if err != nil {
			t.Fatal(err)
		}
		ctx, kill := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- node.Run(ctx, c.Listener) }()
		has("first")
		v, err := node.Vitals(ctx)
		if err != nil || int64(v.Generation) <= time.Now().Unix() {
			t.Fatalf("%+v, %v: want a generation in the future", v, err)
		}
		err = node.ChangeMeta(ctx, "a:5000", calls.MetaChange{
			Owner: "b:5000", Generation: v.Generation, Version: time.Now().Add(time.Hour).UnixNano(), Meta: "draining",
			To: "a:5000",
		})
		has("draining")
		kill()
		if err := errors.Join(err, <-ended); err != nil {
			t.Fatal(err)
		}

		c = n.Config("b:5000", "a:5000")
		c.Meta = "starting"
		b := join(t, c)
		for _, meta := range []string{"ready", "busy"} {
			if err := b.SetMeta(meta); err != nil {
				t.Fatal(err)
			}
			has(meta)
		}
	})
}

// The others have buried a process, and the next one has a lower generation.
func TestLateRestartAfterTheClockWasSetBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		a, c := joinAll(t, n, 2)[0], n.Config("c:5000")
		node, err := agent.New(agent.Config{
			Self: "c:5000", Seed: "a:5000", Protocol: "library", Timing: protocol.LANTiming(), Connect: true,
			Server: xmlrpc.DefaultServerOptions(), Dial: c.Dial, Logger: slog.New(slog.DiscardHandler),
			Wrap: func(m machine.Machine) machine.Machine { return ahead{m} },
		})
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 2*fail)
		defer cancel()
		if err := node.Run(ctx, c.Listener); err != nil {
			t.Fatal(err)
		}
		pass(time.Minute)
		expect(t, a, "b:5000 joined", "c:5000 failed")
		join(t, n.Config("c:5000", "a:5000"))
		pass(fail)
		expect(t, a, "c:5000 returned")
	})
}

// A node outside the library has no identity. Its death must not stay hidden, if something else answers at its address, also if the
// cluster has further such nodes, without a vote.
func TestStrangerAtTheAddressOfANodeOutsideTheLibrary(t *testing.T) {
	needs.Seconds(t)
	for _, name := range strangerNames {
		// The first is the node's restart. The other answers just as the dead node did: see ARCHITECTURE.md, "Known limits".
		if strings.Contains(name, "new process") || strings.Contains(name, "every call") {
			continue
		}
		for i := range 4 {
			agree, others := i%2 == 0, i/2*2
			synctest.Test(t, func(t *testing.T) {
				w := &world{Network: membertest.NewNetwork()}
				all := joinAll(t, w.Network, 2)
				ctx, stop := context.WithCancel(t.Context())
				defer w.readers.Wait()
				defer stop()
				start := func(ctx context.Context, name string, agree bool) {
					c := w.Config(name)
					w.runNode(ctx, c, agent.Config{Self: gossip.Address(name), Seed: "a:5000", Agree: agree, Dial: c.Dial})
				}
				for i := range others {
					start(ctx, numbered(i), false)
				}
				life, kill := context.WithCancel(ctx)
				start(life, "old:5000", agree)
				pass(5 * fail)
				kill()
				synctest.Wait()
				strangers[name](ctx, w, w.Config("old:5000"))
				pass(bound(5))
				for _, c := range all {
					if got := stateOf(c, "old:5000"); got != member.Failed {
						t.Errorf("%s, agree %t, %d others: %s has the dead node as %v", name, agree, others, c.Name(), got)
					}
				}
			})
		}
	}
}

// The heartbeats of such nodes take longer to arrive than the library's timeouts.
func TestNodesWithTheOriginalsIntervalsStayAlive(t *testing.T) {
	needs.Seconds(t)
	for _, name := range protocol.Names() {
		synctest.Test(t, func(t *testing.T) {
			w := &world{Network: membertest.NewNetwork()}
			a := joinAll(t, w.Network, 1)[0]
			ctx, stop := context.WithCancel(t.Context())
			defer w.readers.Wait()
			defer stop()
			for i := range 5 {
				c := w.Config(numbered(i))
				w.runNode(ctx, c, agent.Config{
					Self: gossip.Address(c.Name), Seed: "a:5000", Protocol: name, Timing: protocol.DefaultTiming(), Dial: c.Dial,
				})
			}
			for range 200 {
				pass(fail)
				for i := range 5 {
					if stateOf(a, numbered(i)) == member.Failed {
						t.Fatalf("%s: %s is declared failed", name, numbered(i))
					}
				}
			}
		})
	}
}

// runNode runs a gossip node outside the library until ctx ends.
func (w *world) runNode(ctx context.Context, at member.Config, c agent.Config) {
	c.Protocol, c.Timing, c.Aligned, c.Connect = cmp.Or(c.Protocol, "brr"), c.Timing.Or(protocol.LANTiming()), true, true
	c.Server, c.Logger = xmlrpc.DefaultServerOptions(), slog.New(logs)
	node, err := agent.New(c)
	if err != nil {
		panic(err) // the settings are valid
	}
	w.readers.Go(func() {
		if err := node.Run(ctx, at.Listener); err != nil {
			w.errorf("%s: %v", c.Self, err)
		}
	})
}
