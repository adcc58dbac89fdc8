package claims

import (
	"math"
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/swim"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/needs"
)

// TestSwimFirstDetection checks how many periods pass until the first member notices a death: e/(e-1) on
// average (SWIM, 3.1). The death comes just before a period, and the paper counts whole ones.
func TestSwimFirstDetection(t *testing.T) {
	needs.Seconds(t)
	const runs = 400
	var sum float64
	for seed := range uint64(runs) {
		const calm = 2 * time.Second
		first := time.Duration(0)
		g := groupOf(t, 48, seed, false)
		g.changed = func(_ gossip.Address, now swim.Status) {
			if now == swim.Suspect && first == 0 {
				first = g.Elapsed()
			}
		}
		g.Run(calm - time.Nanosecond)
		g.Kill("node7")
		for first == 0 {
			g.Run(time.Second)
		}
		sum += (first - calm).Seconds()
	}
	mean, want := sum/runs, math.E/(math.E-1)
	t.Logf("%.3f periods, want %.3f", mean, want)
	if math.Abs(mean-want) > 0.1 {
		t.Errorf("first detection after %.3f periods on average, want %.3f", mean, want)
	}
}

// TestSwimLoad checks that a member sends as many messages in a group of any size (SWIM, 3.1): one ping
// and on average one answer in a period.
func TestSwimLoad(t *testing.T) {
	for _, n := range []int{8, 32, 128} {
		sent := 0
		g := groupOf(t, n, 1, true)
		g.sent = func(_, _ gossip.Address, _ swim.Message) { sent++ }
		const periods = 20
		g.Run(periods*time.Second - time.Nanosecond)
		if load := float64(sent) / float64(n*periods); load != 2 {
			t.Errorf("%d members: %g messages for each in a period, want 2", n, load)
		}
	}
}

// TestSwimCompleteness checks that each member probes each other one within 2n - 1 periods (SWIM, 4.3).
func TestSwimCompleteness(t *testing.T) {
	const n = 16
	last, longest := map[[2]gossip.Address]time.Duration{}, time.Duration(0)
	g := groupOf(t, n, 1, true)
	g.sent = func(from, to gossip.Address, m swim.Message) {
		if pair := [2]gossip.Address{from, to}; m.Type == swim.Ping {
			longest = max(longest, g.Elapsed()-last[pair])
			last[pair] = g.Elapsed()
		}
	}
	g.Run(10 * time.Minute)
	if len(last) != n*(n-1) || longest > (2*n-1)*time.Second {
		t.Errorf("%d pairs, the longest gap was %v; want %d and at most %v", len(last), longest, n*(n-1), (2*n-1)*time.Second)
	}
}

// falseDeaths counts how often healthy members are declared dead, while slow ones handle no
// messages for 10 s of every 11.
// As in Lifeguard's paper, verdicts about the slow members do not count.
func falseDeaths(t *testing.T, lifeguard bool) int {
	t.Helper()
	stopped := []gossip.Address{"node1:5000", "node2:5000", "node3:5000", "node4:5000"}
	wrong := 0
	for seed := range uint64(2) {
		g := groupOf(t, 32, seed, lifeguard)
		g.changed = func(about gossip.Address, now swim.Status) {
			if now == swim.Dead && !slices.Contains(stopped, about) {
				wrong++
			}
		}
		for i, a := range stopped {
			for at := time.Duration(i) * 3 * time.Second; at < 10*time.Minute; at += 11 * time.Second {
				g.At(at, func() { g.choke(a, 10*time.Second) })
			}
		}
		g.Run(10 * time.Minute)
	}
	return wrong
}

// TestLifeguard checks that Lifeguard prevents most false failures by slow members. Its authors saw them
// fall to less than a fiftieth over all their experiments (arXiv:1707.00788v1).
func TestLifeguard(t *testing.T) {
	needs.Seconds(t)
	with, without := falseDeaths(t, true), falseDeaths(t, false)
	t.Logf("%d false verdicts with Lifeguard, %d without", with, without)
	if without < 100 || with*20 > without {
		t.Errorf("%d false verdicts with Lifeguard, %d without; want less than a twentieth", with, without)
	}
}
