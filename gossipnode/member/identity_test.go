package member_test

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/agent"
	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/xmlrpc"
)

// These tests are about answers that do not come from the process that was called.

// stranger starts something at the address of a dead member, whose settings it gets. It runs until ctx ends.
type stranger func(ctx context.Context, w *world, dead member.Config)

// The members cannot call these names.
var badName, otherBadName = numbered(7000), numbered(7001)

var strangers = map[string]stranger{
	"a pod that nobody can call": func(ctx context.Context, w *world, c member.Config) {
		c.Name = badName
		w.runPod(ctx, c)
	},
	"a pod that nobody can call, with a peer": func(ctx context.Context, w *world, c member.Config) {
		peerAddress := numbered(7002)
		peer := w.Config(peerAddress, badName)
		c.Name, c.Seeds, peer.Name = badName, nil, otherBadName
		redirect(&peer, badName, c.Listener.Addr().String())
		redirect(&c, otherBadName, peerAddress)
		w.runPod(ctx, c)
		w.runPod(ctx, peer)
	},
	"a node outside the library": func(ctx context.Context, w *world, c member.Config) {
		cannotCall := func(context.Context, string, string) (net.Conn, error) { return nil, syscall.ENETUNREACH }
		w.runNode(ctx, c, agent.Config{Self: "other:5000", Dial: cannotCall})
	},
	"a new process that cannot call out": func(ctx context.Context, w *world, c member.Config) {
		beforeDial(&c, func(context.Context, string) error { return syscall.ENETUNREACH })
		w.runPod(ctx, c)
	},
	"a proxy that makes up 204":                 server(http.StatusNoContent, nil),
	"a web server":                              server(http.StatusOK, []byte("<html>Welcome</html>")),
	"an XML-RPC server that accepts every call": server(http.StatusOK, xmlrpc.AppendAnswer(nil, xmlrpc.Value{})),
	"an XML-RPC server with other methods": func(ctx context.Context, w *world, c member.Config) {
		options := xmlrpc.DefaultServerOptions()
		options.Logger = slog.New(logs)
		s, err := xmlrpc.NewServer(xmlrpc.Methods{}, options)
		if err != nil {
			panic(err) // the options are valid
		}
		w.serve(ctx, c.Listener, s)
	},
}

var strangerNames = slices.Sorted(maps.Keys(strangers))

// server returns a stranger that gives the same answer to each request.
func server(status int, body []byte) stranger {
	return func(ctx context.Context, w *world, c member.Config) {
		w.serve(ctx, c.Listener, http.HandlerFunc(func(answer http.ResponseWriter, _ *http.Request) {
			answer.WriteHeader(status)
			_, _ = answer.Write(body) // the caller may have hung up
		}))
	}
}

func (w *world) serve(ctx context.Context, l net.Listener, h http.Handler) {
	s := &http.Server{Handler: h}
	context.AfterFunc(ctx, func() { s.Close() })
	w.readers.Go(func() { _ = s.Serve(l) }) // its error says that it was closed
}

// runPod runs a process that is no member of the world, until ctx ends.
func (w *world) runPod(ctx context.Context, c member.Config) {
	c.MayBeginAlone, c.Logger = true, slog.New(logs)
	w.readers.Go(func() {
		pod, err := member.Join(context.WithoutCancel(ctx), c)
		if err == nil {
			<-ctx.Done()
			err = pod.Close()
		}
		if err != nil {
			w.errorf("%s: %v", c.Name, err)
		}
	})
}

// redirect leads a member's calls to a name to another address.
func redirect(c *member.Config, name, address string) {
	dial := c.Dial
	c.Dial = func(ctx context.Context, network, to string) (net.Conn, error) {
		return dial(ctx, network, strings.Replace(to, name, address, 1))
	}
}

// replaceByStranger is the model's act: a member crashes, and something else answers at its address. The members must
// find the death in time, and neither they nor a newcomer may list the member as alive afterwards.
func (w *world) replaceByStranger(victim int, start stranger, after time.Duration) {
	w.crash(victim)
	pass(after)
	c := w.Config(numbered(victim), w.name(w.running()[0]))
	c.Name, c.Dial = w.name(victim), w.dialer(c.Dial)
	ctx, stop := context.WithCancel(context.Background())
	start(ctx, w, c)
	w.found(victim)
	usual := w.seeds
	w.seeds = w.running()[:1]
	w.locked(func() { w.slots[w.seeds[0]].seed = true })
	w.add()
	w.seeds = usual
	pass(3 * fail)
	w.agree()
	stop()
	pass(fail)
}

func TestStrangerAtTheAddressOfADeadMember(t *testing.T) {
	needs.Seconds(t)
	for _, name := range strangerNames {
		for _, via := range []string{"", "replaces Host", "strips the identity"} {
			t.Run(name+"/"+via, func(t *testing.T) {
				w := &world{seeds: []int{0}, roundTrip: near, proxy: proxies[via]}
				w.strips.Store(via == "strips the identity")
				for _, problem := range w.run(t, 4, func(w *world) {
					pass(5 * fail)
					w.replaceByStranger(2, strangers[name], 0)
					w.start(2) // what the members have learnt of the stranger must not keep it from voting
					w.agree()
					w.crash(3)
					w.found(3)
				}) {
					t.Error(problem)
				}
			})
		}
	}
}

// A stranger with the member's name then has its generation too, and a newcomer cannot tell the two apart.
func TestStrangerInTheFirstSecondOfAMember(t *testing.T) {
	needs.Seconds(t)
	for _, name := range strangerNames {
		t.Run(name, func(t *testing.T) {
			check(t, 4, near, func(w *world) { w.replaceByStranger(3, strangers[name], fail/4) })
		})
	}
}

// In a large cluster, two members may have had no reason to call each other before one of them dies.
func TestStrangerAtAnAddressThatWasNeverCalled(t *testing.T) {
	needs.Minutes(t)
	for _, name := range strangerNames {
		t.Run(name, func(t *testing.T) {
			check(t, 40, farFrom(300*time.Millisecond, 39), func(w *world) {
				pass(5 * fail)
				w.replaceByStranger(39, strangers[name], 0)
			})
		})
	}
}

func TestProxyBeginsToStripTheIdentity(t *testing.T) {
	for _, roundTrip := range []time.Duration{time.Millisecond, 400 * time.Millisecond} {
		var log needs.Buffer
		w := &world{
			seeds: []int{0}, roundTrip: farFrom(roundTrip, 0, 1, 2, 3),
			log: slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}),
		}
		for _, problem := range w.run(t, 4, func(w *world) {
			pass(5 * fail)
			w.strips.Store(true)
			w.rest()
			w.crash(3)
			w.found(3)
			w.rest()
		}) {
			t.Errorf("%v: %s", roundTrip, problem)
		}
		if got := strings.Count(log.String(), identityWarning); got != 4 {
			t.Errorf("%v: %d warnings, want one from each member:\n%s", roundTrip, got, log.String())
		}
	}
}

// Over long links, there is no time for a second call that asks who has answered.
func TestAStrippedIdentityCostsNoRoundTrip(t *testing.T) {
	needs.Seconds(t)
	strip := step{Act: "strip the identity"}
	for _, p := range []plan{
		{Members: 5, Seeds: []int{service}, Links: "all", RoundTrip: 399, Steps: []step{strip, {"bad pods", 88, 11, 0}}},
		{Members: 2, Seeds: []int{0, 1}, Links: "a third", RoundTrip: 356, Steps: []step{strip, {"leave and return", 83, 10, 30}}},
	} {
		if problems := p.run(t); len(problems) > 0 {
			t.Errorf("%+v:\n%s", p, strings.Join(problems, "\n"))
		}
	}
}

const identityWarning = "lack the header By"

func TestPodWhoseNameLeadsToAnotherMemberDoesNotJoin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDetour(t)
		d.rule.Store(new(func(_, to string) (string, error) { return strings.Replace(to, badName, numbered(5), 1), nil }))
		c := d.Config(badName, numbered(0))
		c.MayBeginAlone, c.Logger = true, slog.New(logs)
		pod := join(t, c)
		if pass(10 * fail); pod.Health().Ready {
			t.Error("the pod is ready")
		}
		for _, m := range d.all {
			expect(t, m)
		}
	})
}

func TestSecondProcessWithTheNameOfARunningMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDetour(t)
		c := d.Config("elsewhere:5000", numbered(0), numbered(1))
		c.Name, c.MayBeginAlone, c.Logger = numbered(5), true, slog.New(logs)
		second := join(t, c)
		if pass(10 * fail); second.Health().Ready {
			t.Error("the second process is ready")
		}
		for _, m := range d.all {
			expect(t, m)
		}
	})
}

// Processes that start within a second, or after one that has skipped a generation, can have the same generation.
func TestQuickRestartsLeaveNoOldMetadata(t *testing.T) {
	needs.Seconds(t)
	pauses := []time.Duration{50 * time.Millisecond, 300 * time.Millisecond, 700 * time.Millisecond, 1300 * time.Millisecond}
	for timing := range 128 {
		synctest.Test(t, func(t *testing.T) {
			n := membertest.NewNetwork()
			pass(time.Duration(timing/64) * 400 * time.Millisecond)
			a := join(t, n.Config("a:5000"))
			b := join(t, n.Config("b:5000", "a:5000"))
			for restart := range 3 {
				pass(pauses[timing>>(2*restart)%4])
				crash(t, a)
				c := n.Config("a:5000")
				c.Meta = fmt.Sprint(restart)
				a = join(t, c)
			}
			pass(3 * fail)
			if got := b.Members()[0]; got.Meta != "2" || !got.Alive() {
				t.Errorf("timing %d: the peer has %+v, want the last value", timing, got)
			}
		})
	}
}

// A node with --agree reads no identity, so a member must refuse its calls to a dead member's name. That holds also long
// after the death, when the member no longer gossips about the dead one.
func TestMemberRefusesCallsForADeadMember(t *testing.T) {
	for _, after := range []time.Duration{0, 3 * fail, 20 * fail, 100 * fail} {
		synctest.Test(t, func(t *testing.T) {
			n := membertest.NewNetwork()
			crash(t, joinAll(t, n, 4)[3])
			pass(after)
			caller, options := n.Config("other:5000"), xmlrpc.DefaultClientOptions()
			redirect(&caller, "d:5000", "a:5000")
			options.Dial = caller.Dial
			client, err := xmlrpc.NewClient(options)
			if err != nil {
				t.Fatal(err)
			}
			defer client.Close()
			_, err = client.CallShort(t.Context(), "d:5000", "summary", "other:5000 1")
			if err == nil || !strings.Contains(err.Error(), "its name leads to a:5000") {
				t.Errorf("after %v: got %v, want a refusal", after, err)
			}
		})
	}
}
