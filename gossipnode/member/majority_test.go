package member_test

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"gossiprpc/gossipnode/agent"
	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/xmlrpc"
)

// coldStart is the part of the model in which healthy pods start among fewer blocked ones. The healthy pods must meet
// and become ready, whatever the order of the starts and the clocks. Blocked pods can always call each other.
type coldStart struct {
	// Healthy and Blocked hold the start time of each pod, in milliseconds.
	Healthy, Blocked []int
	// Ahead is the offset of the blocked pods' wall clocks, in seconds.
	Ahead int
	// Fault is one of blockings.
	Fault string
	// Dropped lets the blocked calls time out. Otherwise they fail at once.
	Dropped bool
	// Service makes a service the only seed. Otherwise all pods are seeds.
	Service   bool
	RoundTrip int // in milliseconds
}

// The faults between blocked and healthy pods.
const (
	noEgress  = "cannot call"
	noIngress = "cannot be called"
	noNames   = "can be called only through the service"
)

var blockings = []string{noEgress, noIngress, noNames}

var coldStarts = rapid.Custom(func(t *rapid.T) coldStart {
	times := rapid.SampledFrom([]int{0, 30, 250, 1000, 2100, 7300, 12000})
	blocked := rapid.SliceOfN(times, 1, 4).Draw(t, "blocked")
	return coldStart{
		Blocked: blocked, Healthy: rapid.SliceOfN(times, len(blocked)+1, len(blocked)+3).Draw(t, "healthy"),
		Ahead:   rapid.SampledFrom([]int{0, -5, 5, -3600, 3600}).Draw(t, "ahead"),
		Fault:   rapid.SampledFrom(blockings).Draw(t, "fault"),
		Dropped: rapid.Bool().Draw(t, "dropped"), Service: rapid.Bool().Draw(t, "service"),
		RoundTrip: rapid.SampledFrom([]int{1, 50, 400}).Draw(t, "round trip"),
	}
})

func TestAHealthyMajorityBecomesReady(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	all := []coldStart{
		{Healthy: slices.Repeat([]int{1000}, 5), Blocked: []int{0, 0}, Fault: noEgress, Service: true},
		{Healthy: make([]int, 5), Blocked: []int{1000, 1000}, Ahead: -5, Fault: noEgress, Service: true},
	}
	for seed := range needs.BySize(8, 200) {
		all = append(all, coldStarts.Example(seed))
	}
	for _, s := range all {
		for _, problem := range s.run(t) {
			t.Errorf("%+v: %s", s, problem)
		}
	}
}

// run returns the promises that were broken.
func (s coldStart) run(t *testing.T) (problems []string) {
	synctest.Test(t, func(t *testing.T) {
		n, healthy := membertest.NewNetwork(), make([]*member.Cluster, len(s.Healthy))
		var joining, blocked sync.WaitGroup
		t.Cleanup(blocked.Wait)
		for i, at := range slices.Concat(s.Healthy, s.Blocked) {
			for k := range i {
				n.Delay(numbered(i), numbered(k), time.Duration(s.RoundTrip)*time.Millisecond)
			}
			joining.Go(func() {
				pass(time.Duration(at) * time.Millisecond)
				if c := s.config(n, i); i < len(healthy) {
					healthy[i] = join(t, c)
				} else {
					blocked.Go(func() { runWrapped(t.Context(), c, s.setClock) })
				}
			})
		}
		joining.Wait()
		problems = awaitLastingReadiness(healthy)
	})
	return problems
}

func (s coldStart) setClock(m machine.Machine) machine.Machine {
	m.Step(time.Now(), machine.WallClock{Ahead: time.Duration(s.Ahead) * time.Second})
	return m
}

// config returns the settings of a pod. The healthy pods have the first numbers.
func (s coldStart) config(n *membertest.Network, pod int) member.Config {
	c, pods := n.Config(numbered(pod), numbered(service)), len(s.Healthy)+len(s.Blocked)
	if !s.Service {
		c.Seeds = namesOf(rand.New(rand.NewPCG(uint64(pod), 0)).Perm(pods))
	}
	dial, draw := c.Dial, seeded(pod)
	c.MayBeginAlone, c.Logger = true, slog.New(logs)
	c.Dial = func(ctx context.Context, network, name string) (net.Conn, error) {
		to := numberOf(name)
		byName := to != service
		if !byName {
			to = draw(pods)
		}
		switch {
		case !s.blocks(pod, to, byName):
			return dial(ctx, network, numbered(to))
		case s.Dropped:
			<-ctx.Done()
			return nil, ctx.Err()
		}
		return nil, syscall.ENETUNREACH
	}
	return c
}

func (s coldStart) blocks(from, to int, byName bool) bool {
	if s.Fault == noEgress {
		from, to = to, from
	}
	return from < len(s.Healthy) && to >= len(s.Healthy) && (byName || s.Fault != noNames)
}

// awaitLastingReadiness checks that members come to list each other, and to be ready for longer than a member is new.
func awaitLastingReadiness(all []*member.Cluster) (problems []string) {
	began := time.Now()
	for wrongAt := began; time.Since(wrongAt) < 7*fail; pass(fail / 2) {
		for _, c := range all {
			if h := c.Health(); !h.Ready || alive(c) != len(all) {
				if wrongAt = time.Now(); wrongAt.Sub(began) > 3*settle {
					return []string{fmt.Sprintf("%s is one of %d healthy pods, but has %+v", c.Name(), len(all), h)}
				}
			}
		}
	}
	return nil
}

// runWrapped runs a member until ctx ends, with a change to its state machine.
func runWrapped(ctx context.Context, c member.Config, wrap func(machine.Machine) machine.Machine) {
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
	if err == nil {
		err = node.Run(ctx, c.Listener)
	}
	if err != nil {
		panic(err) // the settings are valid, and a listener in memory does not fail
	}
}
