package member_test

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
	"gossiprpc/internal/needs"
)

// lateStart is the part of the model in which members leave while a pod starts that cannot be called at first. The pod
// must be ready soon after the remaining members list it.
type lateStart struct {
	Stay, Leave int // members
	// LeaveAt and CallableAt are milliseconds since the pod's start.
	LeaveAt, CallableAt int
	// Service makes a service the only seed. Otherwise all members are seeds, and the first ones leave.
	Service   bool
	RoundTrip int // in milliseconds
	// Mutual lets a seed of the members lead to the pod, so that their handshakes can cross.
	Mutual bool
}

var lateStarts = rapid.Custom(func(t *rapid.T) lateStart {
	times := rapid.SampledFrom([]int{30, 250, 1000, 1500, 2100, 7300, 12000, 22000})
	return lateStart{
		Stay: rapid.IntRange(1, 3).Draw(t, "stay"), Leave: rapid.IntRange(1, 5).Draw(t, "leave"),
		LeaveAt: times.Draw(t, "leave at"), CallableAt: times.Draw(t, "callable at"),
		Service: rapid.Bool().Draw(t, "service"), RoundTrip: rapid.SampledFrom([]int{1, 50, 400}).Draw(t, "round trip"),
	}
})

func TestAPodIsReadyAlthoughMembersLeaveDuringItsStart(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	all := slices.Repeat([]lateStart{{Stay: 2, Leave: 4, LeaveAt: 1000, CallableAt: 1500, Service: true}}, 6)
	// The last member's SYN arrives after its call back, and the pod then gets only summaries.
	all = append(all, slices.Repeat([]lateStart{{1, 2, 30, 12000, true, 400, false}}, 12)...)
	// The pod joins when the last member no longer gossips about the departures.
	late := []lateStart{{1, 4, 7300, 12000, false, 50, false}, {1, 2, 250, 12000, false, 50, true}}
	all = append(all, slices.Repeat(late, 12)...)
	for seed := range needs.BySize(40, 400) {
		all = append(all, lateStarts.Example(seed))
	}
	for _, s := range all {
		for _, problem := range s.run(t) {
			t.Errorf("%+v: %s", s, problem)
		}
	}
}

// Calls pile up while the seed is silent. Those that get a connection must still have the time for its round trips.
func TestAPodJoinsASeedThatWasSilent(t *testing.T) {
	for _, secret := range []string{"", member.NewSecret()} {
		for _, trip := range []time.Duration{time.Millisecond, 250 * time.Millisecond, 400 * time.Millisecond} {
			synctest.Test(t, func(t *testing.T) {
				n := membertest.NewNetwork()
				seed, pod := n.Config("a:5000"), n.Config("p:5000", "a:5000")
				seed.Access.Secret, pod.Access.Secret = secret, secret
				n.Delay(seed.Name, pod.Name, trip)
				n.Cut(pod.Name)
				both := joinTogether(t, seed, pod)
				pass(5 * fail)
				n.Heal()
				if pass(5 * fail); len(both[0].Members()) != 2 || !both[1].Health().Ready {
					t.Errorf("round trip %v, key %t: the pod has not joined, and has %+v", trip, secret != "", both[1].Health())
				}
			})
		}
	}
}

func TestAPodThatAnotherBlockedPodHasJoinedWaitsForTheList(t *testing.T) {
	for range 5 {
		synctest.Test(t, func(t *testing.T) {
			n := membertest.NewNetwork()
			members := joinAll(t, n, 3)
			block(n, members, "p:5000", "q:5000")
			for _, m := range members {
				n.Delay(m.Name(), "p:5000", 100*time.Millisecond)
			}
			pod := joinTogether(t, n.Config("p:5000", "a:5000"))[0]
			pass(2 * fail)
			joinTogether(t, n.Config("q:5000", "p:5000"))
			pass(fail)
			n.Heal()
			for range 500 {
				if pass(fail / 100); pod.Health().Ready && len(pod.Members()) < 5 {
					t.Fatalf("the pod is ready, but lists only %v", pod.Members())
				}
			}
			wantReady(t, true, pod)
		})
	}
}

// run returns the promises that were broken.
func (s lateStart) run(t *testing.T) (problems []string) {
	synctest.Test(t, func(t *testing.T) {
		n, last := membertest.NewNetwork(), s.Stay+s.Leave
		var members []*member.Cluster
		for i := range last {
			for k := i + 1; k <= last; k++ {
				n.Delay(numbered(i), numbered(k), time.Duration(s.RoundTrip)*time.Millisecond)
			}
			c := n.Config(numbered(i), numbered(0))
			if c.Logger = slog.New(logs); s.Mutual {
				c.Seeds, c.MayBeginAlone = append(c.Seeds, numbered(last)), true
			}
			members = append(members, join(t, c))
		}
		pass(5 * fail)
		block(n, members, numbered(last))
		var acting sync.WaitGroup
		defer acting.Wait()
		for _, m := range members[:s.Leave] {
			acting.Go(func() {
				pass(time.Duration(s.LeaveAt) * time.Millisecond)
				if err := m.Leave(t.Context()); err != nil {
					t.Errorf("%+v: %v", s, err)
				}
			})
		}
		time.AfterFunc(time.Duration(s.CallableAt)*time.Millisecond, n.Heal)
		pod := joinTogether(t, s.config(n, last))[0]
		problems = s.awaitReadiness(pod, members[s.Leave:])
	})
	return problems
}

// config returns the settings of the pod. The service drops a member as soon as it leaves.
func (s lateStart) config(n *membertest.Network, pod int) member.Config {
	c, began := n.Config(numbered(pod)), time.Now()
	for i := range pod {
		c.Seeds = append(c.Seeds, numbered(i))
	}
	if dial, draw := c.Dial, seeded(pod); s.Service {
		c.Seeds, c.Dial = []string{numbered(service)}, func(ctx context.Context, network, to string) (net.Conn, error) {
			first := 0
			if time.Since(began) >= time.Duration(s.LeaveAt)*time.Millisecond {
				first = s.Leave
			}
			if to == numbered(service) {
				to = numbered(first + draw(pod-first))
			}
			return dial(ctx, network, to)
		}
	}
	return c
}

// awaitReadiness checks that the members come to list the pod, and that it is never unready for long while they do.
func (s lateStart) awaitReadiness(pod *member.Cluster, members []*member.Cluster) []string {
	missesPod := func(m *member.Cluster) bool { return !member.Member{State: stateOf(m, pod.Name())}.Alive() }
	limit := fail + 10*time.Duration(s.RoundTrip)*time.Millisecond
	if s.Mutual { // a lone caller may be just another blocked pod, so the pod waits for a member list until Stall
		limit += 3 * fail
	}
	var unready time.Duration
	for range settle / (fail / 10) {
		if pass(fail / 10); !slices.ContainsFunc(members, missesPod) && !pod.Health().Ready {
			unready += fail / 10
		}
	}
	if slices.ContainsFunc(members, missesPod) || unready > limit {
		return []string{fmt.Sprintf("the pod was listed but unready for %v, and has %+v", unready, pod.Health())}
	}
	return nil
}
