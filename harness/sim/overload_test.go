package sim_test

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
)

func libraryConfig(t *testing.T, size int, seed uint64, quorum bool) sim.Config {
	t.Helper()
	c := simtest.Config(t, "library")
	if c.Nodes, c.Judges, c.Seed = size, harness.NodesAlone, seed; quorum {
		c.Quorum = size/2 + 1
	}
	return c
}

// Most members need longer for each event than a heartbeat lasts, so their answers are many seconds apart. No member may
// use these gaps for bursts of calls. A few verdicts remain, about members that do not answer within Stall.
func TestALastingOverloadBringsFewVerdicts(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for _, quorum := range []bool{false, true} {
		runs, verdicts := needs.BySize(12, 100), 0
		for seed := range uint64(runs) {
			r := rand.New(rand.NewPCG(seed, 10))
			c := libraryConfig(t, 5+r.IntN(6), seed, quorum)
			w, work := atRest(t, c, func(string, string) { verdicts++ }), time.Duration(450+r.IntN(500))*time.Millisecond
			for _, busy := range r.Perm(c.Nodes)[:c.Nodes/2+1] {
				w.SetWork(w.Nodes()[busy], work)
			}
			w.Run(90 * time.Second)
		}
		if t.Logf("quorum %t: %d verdicts in %d runs", quorum, verdicts, runs); verdicts > 3*runs {
			t.Error("want at most three in a run, on average")
		}
	}
}

// All members are slow, but can keep up with their rounds. The calls that follow a loss must not use up the time that is left.
func TestALossAmongBusyMembersBringsNoFalseVerdict(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for seed := range needs.BySize[uint64](24, 100) {
		r := rand.New(rand.NewPCG(seed, 11))
		c := libraryConfig(t, 12+r.IntN(21), seed, seed%2 == 0)
		lost, missing := map[string]bool{}, 0
		w := atRest(t, c, func(judge, of string) {
			if missing--; !lost[of] {
				t.Fatalf("seed %d: %s declares %s failed, which runs", seed, judge, of)
			}
		})
		work := time.Duration(25+r.IntN(20)) * time.Millisecond
		for _, name := range w.Nodes() {
			w.SetWork(name, work)
		}
		w.Run(time.Duration(r.Int64N(int64(10 * time.Second))))
		for _, i := range r.Perm(c.Nodes)[:c.Nodes/(4+r.IntN(5))] {
			lost[w.Nodes()[i]] = true
			w.Kill(w.Nodes()[i])
		}
		missing = len(lost) * (c.Nodes - len(lost))
		if w.Run(40 * time.Second); missing != 0 {
			t.Errorf("seed %d: %d verdicts are missing", seed, missing)
		}
	}
}

// runCrowded lets time pass in which these members keep waiting for the processor.
func runCrowded(w *sim.World, members []string, d time.Duration) {
	for end := w.Elapsed() + d; w.Elapsed() < end; w.Run(30 * time.Millisecond) {
		w.Pause(members...)
		w.Run(60 * time.Millisecond)
		w.Resume(members...)
	}
}

// A burst of calls from each member would make a crowded machine slower still.
func TestMembersWithLateHeartbeatsMakeNoBurstsOfCalls(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for seed := range needs.BySize[uint64](8, 40) {
		r := rand.New(rand.NewPCG(seed, 12))
		c := libraryConfig(t, 25+r.IntN(16), seed, seed%4 < 2)
		w, lost := atRest(t, c, func(string, string) {}), c.Nodes/3
		all := slices.Clone(w.Nodes())
		r.Shuffle(len(all), func(i, k int) { all[i], all[k] = all[k], all[i] })
		runCrowded(w, all[lost:], 2*time.Second)
		most, missing := 0, lost*(c.Nodes-lost)
		w.Observe(sim.Hooks{Step: func(s sim.Step) {
			calls := 0
			for _, e := range s.Effects {
				switch e := e.(type) {
				case protocol.Send:
					calls++
				case agreement.Event:
					if e.Kind == agreement.Failed {
						missing--
					}
				}
			}
			most = max(most, calls)
		}})
		groupFaults[[]string{"kill", "pause"}[seed%2]](w, all[:lost]...)
		if runCrowded(w, all[lost:], guarantee(c.Nodes)); most > 9 || missing != 0 {
			t.Errorf("seed %d: up to %d calls at once, want at most 9; %d verdicts are missing", seed, most, missing)
		}
	}
}

func TestLateHeartbeatsHardlyDelayTheVerdictsAfterAPowerLoss(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for seed := range needs.BySize[uint64](2, 10) {
		const size, lost = 49, 24
		missing := lost * (size - lost)
		w := libraryWithVerdicts(t, size, seed, func(string, string) { missing-- })
		ring := slices.SortedFunc(slices.Values(w.Nodes()), func(a, b string) int { return cmp.Compare(w.Address(a), w.Address(b)) })
		runCrowded(w, ring, 2*time.Second)
		w.Unplug(ring[:lost]...)
		if runCrowded(w, ring[lost:], 9*time.Second); missing != 0 {
			t.Errorf("seed %d: %d verdicts are missing after 9 s", seed, missing)
		}
	}
}
