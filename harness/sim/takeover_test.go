package sim_test

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
)

// slowSplit is a run in which a cluster of the library with a quorum is split, and some round trips are slow.
type slowSplit struct {
	size, small int
	scattered   bool
	// roundTrip is the round-trip time between slow members. slow is their number, counted from the small side on.
	roundTrip time.Duration
	slow      int
	// before is how long before the split the round trips become slow. Zero means that they have always been.
	before time.Duration
	// recovers is set if the round trips are quick again from the split on.
	recovers bool
	// again is set if the same split has happened before, and all members have become ready since.
	again bool
	tls   bool
	// patience multiplies the default T_fail and the round trip.
	patience time.Duration
	// work is how long each event takes on every member. It makes some heartbeats late.
	work time.Duration
	seed uint64
}

// run checks that all members of the small side stop being ready before the first verdict, which must come in time.
func (s slowSplit) run(t *testing.T) {
	t.Helper()
	c := simtest.Config(t, "library")
	c.Nodes, c.Judges, c.Seed, c.Quorum = s.size, harness.NodesAlone, s.seed, s.size/2+1
	c.Timing.Fail *= s.patience
	limit := s.patience * guarantee(s.size)
	if s.work > 0 {
		limit *= 2 // the guarantee needs enough CPU
	}
	w, r := simtest.World(t, c), rand.New(rand.NewPCG(s.seed, 0))
	w.SetHandshakes(s.tls)
	all := slices.Clone(w.Nodes())
	slices.SortFunc(all, func(a, b string) int { return cmp.Compare(w.Address(a), w.Address(b)) })
	first := r.IntN(s.size)
	if all = slices.Concat(all[first:], all[:first]); s.scattered {
		r.Shuffle(s.size, func(i, k int) { all[i], all[k] = all[k], all[i] })
	}
	setRoundTrip := func(d time.Duration) {
		for i, a := range all[:s.slow] {
			for _, b := range all[:i] {
				w.SetDistance(a, b, s.patience*d)
			}
		}
	}
	if s.before == 0 {
		setRoundTrip(s.roundTrip)
	}
	if !w.AwaitJoined(time.Minute) {
		t.Fatalf("%+v: the members have not joined", s)
	}
	w.Run(15*time.Second + time.Duration(r.Int64N(int64(2*time.Second))))
	if s.again {
		w.Partition(all[:s.small])
		w.Run(limit)
		w.Heal()
		if !w.RunUntil(func() bool {
			return !slices.ContainsFunc(all, func(name string) bool { return !w.Node(name).Library.Ready() })
		}, 3*limit) {
			t.Fatalf("%+v: not all members are ready after the first split", s)
		}
	}
	for _, name := range all {
		w.SetWork(name, s.work)
	}
	setRoundTrip(s.roundTrip)
	if w.Run(s.before); s.recovers {
		setRoundTrip(0)
	}
	small, began := all[:s.small], w.Elapsed()
	stopped, declared := time.Duration(0), limit
	w.Observe(sim.Hooks{Step: func(step sim.Step) {
		if slices.Contains(small, step.Name) && step.Node.Library.Ready() {
			stopped = step.At - began
		}
		for _, e := range step.Effects {
			if d, ok := e.(agreement.Event); ok && d.Kind == agreement.Failed {
				declared = min(declared, step.At-began)
			}
		}
	}})
	w.Partition(small)
	w.RunUntil(func() bool { return w.Elapsed()-began > max(declared, stopped)+time.Second }, limit)
	if stopped >= declared || declared == limit {
		t.Errorf("%+v: the small side is ready until %v, and the first verdict comes after %v", s, stopped, declared)
	}
}

func drawSlowSplit(seed uint64, most int) slowSplit {
	r := rand.New(rand.NewPCG(seed, 1))
	s := slowSplit{size: 3 + r.IntN(most-2), scattered: r.IntN(3) == 0, recovers: r.IntN(3) == 0, seed: seed}
	half := (s.size - 1) / 2
	s.small = []int{1 + r.IntN(half), half}[r.IntN(2)]
	s.slow = []int{s.small, s.small, s.small + r.IntN(s.size-s.small), s.size}[r.IntN(4)]
	s.roundTrip = []time.Duration{0, 100, 190, 300, 398, 398}[r.IntN(6)] * time.Millisecond
	s.before = []time.Duration{0, 1, 500, 2000, 4000, 8000}[r.IntN(6)] * time.Millisecond
	s.patience, s.again, s.tls = time.Duration(1+r.IntN(2)), r.IntN(3) == 0, r.IntN(2) == 0
	return s
}

func TestTheSmallSideStopsFirstAlsoIfAnswersAreSlow(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for seed := range needs.BySize[uint64](40, 60) {
		drawSlowSplit(seed, needs.BySize(24, 48)).run(t)
	}
}

func TestTheSmallSideStopsFirstAlsoOnBusyMachines(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for seed := range needs.BySize[uint64](40, 200) {
		s := drawSlowSplit(seed, 16)
		// The work is part of a round trip, which must stay within the guarantee.
		s.work, s.roundTrip = 27*time.Millisecond*s.patience, min(s.roundTrip, 300*time.Millisecond)
		s.run(t)
	}
}

// The order is tightest if the small side is slow, and so large that one more member would lengthen the wait.
func TestASlowSmallSideStopsFirstAtTheEndOfADoubling(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for seed := range needs.BySize[uint64](24, 200) {
		r := rand.New(rand.NewPCG(seed, 2))
		small := []int{2, 4, 4, 7}[r.IntN(4)]
		slowSplit{
			size: 2*small + 1, small: small, roundTrip: 398 * time.Millisecond, slow: small + r.IntN(2),
			before: time.Duration(r.IntN(3)) * 2 * time.Second, again: r.IntN(2) == 0, tls: r.IntN(2) == 0,
			patience: 1, seed: seed,
		}.run(t)
	}
}
