package member_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
	"gossiprpc/internal/needs"
)

// These tests are about bad pods: they can call all members, and the service leads to them, but their names do not.

// nameErrors are those of a name that does not resolve, a firewall, and a name that leads to another machine.
var nameErrors = []error{&net.DNSError{Err: "no such host", IsNotFound: true}, errDropped, syscall.ECONNREFUSED}

// startBad starts a bad pod under a name that is not running. The service lists it once Join has returned.
func (w *world) startBad(i int, err error) {
	w.locked(func() { w.slots[i].nameErr, w.slots[i].badSince = err, time.Now() })
	w.start(i)
}

// addBad starts bad pods with new names, and returns their numbers.
func (w *world) addBad(count int, err error) (bad []int) {
	for range count {
		bad = append(bad, w.addSlot())
		w.startBad(bad[len(bad)-1], err)
	}
	return bad
}

// watchBadPods checks until stop is called that the healthy members stay ready, and that the bad pods never are.
// judge checks that no member lists a bad pod as alive.
func (w *world) watchBadPods() (stop func()) {
	healthy := w.running()
	return watch(fail/20, func(time.Time) {
		var all []slot
		w.locked(func() {
			for _, s := range w.slots {
				all = append(all, *s)
			}
		})
		for i, s := range all {
			if !s.bad && (s.state != member.Joined || !slices.Contains(healthy, i)) {
				continue
			}
			if h := s.cluster.Health(); h.Ready == s.bad {
				w.errorf("%s has %+v; it is a bad pod: %v", numbered(i), h, s.bad)
			}
		}
	})
}

// mend lets the names of bad pods lead to them. They must then become ordinary members.
func (w *world) mend(bad ...int) {
	for _, i := range bad {
		w.locked(func() { s := w.slots[i]; s.nameErr, s.bad, s.state = nil, false, member.Joined })
	}
	w.impair(settle, bad...)
	w.agree()
}

// removeBad ends bad pods. Their names keep the state that they had before.
func (w *world) removeBad(bad ...int) {
	for _, i := range bad {
		w.locked(func() { w.slots[i].bad = false })
		if err := w.slots[i].cluster.Close(); err != nil {
			w.errorf("%s: %v", numbered(i), err)
		}
		w.locked(func() { w.slots[i].nameErr, w.slots[i].ended = nil, time.Now() })
	}
}

// badPods is the model's act. Among three or more members, one of them also comes back as a bad pod.
func (s step) badPods(w *world) {
	w.agree()
	pass(5 * fail)
	w.healthy()
	running, err := w.running(), nameErrors[s.Who%len(nameErrors)]
	stop := w.watchBadPods()
	bad := w.addBad(1+s.Many%6, err)
	if i := running[len(running)-1]; len(running) >= 3 && !w.slots[i].seed && s.Many > 6 {
		stop()
		w.crash(i)
		// Break the name at once, or a connection that is being opened would reach the new process.
		w.locked(func() { w.slots[i].nameErr, w.slots[i].badSince = err, time.Time{} })
		stop = w.watchBadPods()
		pass(time.Second) // a new process within the same second is taken for the old one
		w.startBad(i, err)
		w.found(i)
		bad = append(bad, i)
	}
	pass(time.Duration(1+s.Who%40) * time.Second)
	if stop(); s.Who%2 == 0 {
		w.mend(bad...)
	} else {
		w.removeBad(bad...)
	}
}

func TestBadPodsHarmNobody(t *testing.T) {
	needs.Seconds(t)
	for _, c := range []struct {
		healthy, bad int
		length       time.Duration
	}{{1, 1, 300 * time.Second}, {3, 1, 180 * time.Second}, {2, 3, 30 * time.Second}, {3, 6, 30 * time.Second}} {
		for _, err := range nameErrors[:needs.BySize(2, 3)] {
			t.Run(fmt.Sprintf("%d beside %d: %v", c.bad, c.healthy, err), func(t *testing.T) {
				problems := inWorld(t, c.healthy, []int{service}, near, func(w *world) {
					pass(5 * fail)
					stop := w.watchBadPods()
					bad := w.addBad(c.bad, err)
					pass(c.length)
					stop()
					w.mend(bad...)
					w.healthy()
				})
				for _, problem := range problems[:min(len(problems), 3)] {
					t.Error(problem)
				}
			})
		}
	}
}

// The call back of a bad pod, which a lone member has reached through the service, takes a while.
func TestLoneMemberStaysReadyAtAnyDistance(t *testing.T) {
	for phase := range 8 {
		for _, problem := range inWorld(t, 1, []int{service}, farFrom(400*time.Millisecond, 0), func(w *world) {
			pass(5*fail + time.Duration(phase)*fail/2)
			defer w.watchBadPods()()
			w.addBad(1+phase%2*5, nameErrors[phase%3])
			pass(15 * fail)
		}) {
			t.Fatal(problem)
		}
	}
}

// Bad pods neither count towards a majority, nor keep a newcomer from joining.
func TestClusterWorksAmongBadPods(t *testing.T) {
	for _, problem := range inWorld(t, 3, []int{service}, near, func(w *world) {
		w.addBad(6, nameErrors[0])
		pass(10 * fail)
		w.add()
		w.agree()
		w.healthy()
		w.crash(1)
		w.found(1)
		w.leave(2)
		w.agree()
	}) {
		t.Error(problem)
	}
}

// The new process has another address, and the name server does not have it yet.
func TestRestartAsABadPod(t *testing.T) {
	for _, away := range []time.Duration{time.Second, 5 * fail, 20 * fail} {
		for _, problem := range inWorld(t, 4, []int{service}, near, func(w *world) {
			pass(5 * fail)
			w.crash(3)
			pass(away)
			w.startBad(3, nameErrors[0])
			w.found(3)
			pass(30 * time.Second)
			w.mend(3)
			w.healthy()
		}) {
			t.Errorf("after %v: %s", away, problem)
		}
	}
}

// A firewall begins to drop the calls to a member that has been healthy.
func TestMemberThatNobodyCanCallFailsOnce(t *testing.T) {
	for _, problem := range inWorld(t, 4, []int{service}, near, func(w *world) {
		pass(5 * fail)
		w.shun(2, 180*time.Second)
		w.locked(func() {
			for _, i := range []int{0, 1, 3} {
				failed := func(e member.Event) bool { return e.State == member.Failed }
				events := w.slots[i].events
				if at := slices.IndexFunc(events, failed); at != len(events)-1 {
					w.problems = append(w.problems, fmt.Sprintf("%d has got %v, want nothing after Failed", i, events))
				}
			}
		})
	}) {
		t.Error(problem)
	}
}

// Another member reaches the pod, which is enough.
func TestPodThatOnlyItsSeedCannotCallJoins(t *testing.T) {
	for _, err := range nameErrors {
		for _, restarts := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				n := membertest.NewNetwork()
				var broken atomic.Bool
				seed := n.Config("a:5000")
				beforeDial(&seed, func(ctx context.Context, to string) error {
					if to != "c:5000" || !broken.Load() {
						return nil
					} else if errors.Is(err, errDropped) {
						<-ctx.Done()
					}
					return err
				})
				a := join(t, seed)
				join(t, n.Config("b:5000", "a:5000"))
				if restarts {
					crash(t, join(t, n.Config("c:5000", "a:5000")))
					pass(20 * fail)
				}
				broken.Store(true)
				began := time.Now()
				c := join(t, n.Config("c:5000", "a:5000"))
				took := time.Since(began)
				if pass(5 * fail); took > fail || alive(a) != 3 || alive(c) != 3 || !c.Health().Ready {
					t.Errorf("%v: Join takes %v; the seed lists %v, and the pod %v", err, took, a.Members(), c.Members())
				}
			})
		}
	}
}

// beforeDial makes a member call look before it opens a connection, as if to look the name up. It discards the log.
func beforeDial(c *member.Config, look func(ctx context.Context, to string) error) {
	dial := c.Dial
	c.Logger, c.Dial = slog.New(logs), func(ctx context.Context, network, to string) (net.Conn, error) {
		if err := look(ctx, to); err != nil {
			return nil, err
		}
		return dial(ctx, network, to)
	}
}

// slowLookups makes a member's connections to a name take longer.
func slowLookups(c *member.Config, name string, d time.Duration) {
	beforeDial(c, func(ctx context.Context, to string) error {
		if to == name {
			select {
			case <-time.After(d):
			case <-ctx.Done():
			}
		}
		return ctx.Err()
	})
}

func TestFirstMemberStaysReadyDuringItsCallBack(t *testing.T) {
	for _, viaItsService := range []bool{false, true} {
		for _, age := range []time.Duration{0, fail / 2, 5 * fail} {
			for _, lookup := range []time.Duration{0, fail / 4, fail * 5 / 4} {
				synctest.Test(t, func(t *testing.T) {
					n := membertest.NewNetwork()
					n.Delay("a:5000", "b:5000", fail/40)
					first := n.Config("a:5000")
					if slowLookups(&first, "b:5000", lookup); viaItsService {
						first.MayBeginAlone = true
						viaService(&first, "a:5000", "b:5000")
					}
					a := join(t, first)
					pass(age)
					var unready time.Duration
					stop := watch(fail/200, func(time.Time) {
						if !a.Health().Ready {
							unready += fail / 200
						}
					})
					second := n.Config("b:5000", "a:5000")
					second.Logger = slog.New(logs)
					join(t, second)
					pass(2 * fail)
					if stop(); unready > 0 || alive(a) != 2 {
						t.Errorf("service %v, age %v, lookup %v: not ready for %v, and lists %v",
							viaItsService, age, lookup, unready, a.Members())
					}
				})
			}
		}
	}
}

// A program may read the member list as soon as it is ready.
func TestLatePodIsReadyOnlyWithTheWholeList(t *testing.T) {
	for _, seed := range []int{0, service} {
		for _, problem := range inWorld(t, 3, []int{seed}, farFrom(300*time.Millisecond, 3), func(w *world) {
			pod := w.addBad(1, nameErrors[0])[0]
			pass(23 * time.Second)
			// A first call through the service would now start a wait for the list that ends while the pod joins. That
			// is a known limit: see "A readiness probe" in docs/LIBRARY.md.
			w.locked(func() { w.slots[pod].bad = false })
			pass(12 * time.Second)
			defer watch(fail/100, func(time.Time) {
				if c := w.slots[pod].cluster; c.Health().Ready && alive(c) < 4 {
					w.errorf("the pod is ready with %v", c.Members())
				}
			})()
			w.mend(pod)
		}) {
			t.Fatal(problem)
		}
	}
}

// The pod itself cannot know the error, so the member that calls it back must log it.
func TestFailedCallBackIsAWarning(t *testing.T) {
	for _, restarts := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			n := membertest.NewNetwork()
			var broken atomic.Bool
			seed := n.Config("a:5000")
			beforeDial(&seed, func(context.Context, string) error {
				if broken.Load() {
					return nameErrors[0]
				}
				return nil
			})
			warnings := warningsOf(&seed)
			join(t, seed)
			if restarts {
				crash(t, join(t, n.Config("b:5000", "a:5000")))
			}
			pass(2 * fail)
			broken.Store(true)
			pod := n.Config("b:5000", "a:5000")
			pod.MayBeginAlone, pod.Logger = true, slog.New(logs)
			join(t, pod)
			pass(90 * time.Second)
			if got := strings.Count(warnings(), "no such host"); got != 2 {
				t.Errorf("after a restart: %v; %d warnings in 90 s, want one a minute:\n%s", restarts, got, warnings())
			}
		})
	}
}

// A name such as localhost leads each member that calls it to itself. That is no answer of the pod.
func TestPodWhoseNameLeadsToTheCallerDoesNotJoin(t *testing.T) {
	const name = "localhost:5000"
	for _, c := range []struct{ members, seeds int }{{1, 1}, {3, 1}, {3, 3}} {
		synctest.Test(t, func(t *testing.T) {
			n := membertest.NewNetwork()
			names := []string{"a:5000", "b:5000", "c:5000"}[:c.members]
			var all []*member.Cluster
			var warnings []func() string
			for _, own := range names {
				config := n.Config(own, names[0])
				dial := config.Dial
				config.Dial = func(ctx context.Context, network, to string) (net.Conn, error) {
					return dial(ctx, network, strings.Replace(to, name, own, 1))
				}
				warnings = append(warnings, warningsOf(&config))
				all = append(all, join(t, config))
			}
			config := n.Config(name, names[:c.seeds]...)
			config.MayBeginAlone, config.Logger = true, slog.New(logs)
			pass(2 * fail)
			pod := join(t, config)
			pass(10 * fail)
			for _, m := range all {
				if len(m.Members()) != c.members || !m.Health().Ready {
					t.Errorf("%+v: %s has %+v, and lists %v", c, m.Name(), m.Health(), m.Members())
				}
			}
			if pod.Health().Ready {
				t.Errorf("%+v: the pod is ready", c)
			}
			if want := "its name leads to a:5000"; !strings.Contains(warnings[0](), want) {
				t.Errorf("%+v: the seed warns %q, want %q", c, warnings[0](), want)
			}
		})
	}
}

// joinBehindBadLinks adds a member that a minority cannot call. All must list it with its metadata. One that cannot
// call it may keep suspecting it.
func (w *world) joinBehindBadLinks(few []int) {
	pod := len(w.slots)
	for _, peer := range few {
		w.CutOneWay(numbered(peer), numbered(pod))
	}
	w.excuse(settle, w.add())
	w.await(settle, func(of int, m member.Member) string {
		if of == pod && m.State != member.Suspected && (!m.Alive() || m.Meta != w.slots[pod].meta) {
			return "alive with " + w.slots[pod].meta
		}
		return ""
	})
	for _, i := range w.running() {
		if !slices.Contains(few, i) && w.stateOf(i, pod) == member.Suspected {
			w.errorf("%s can call %s, but suspects it", numbered(i), numbered(pod))
		}
	}
}

// Three members cannot call the pod, and must not keep asking each other for its metadata.
func TestJoinBehindSeveralBadLinks(t *testing.T) {
	check(t, 7, near, func(w *world) { w.joinBehindBadLinks([]int{0, 1, 6}) })
}
