package sim_test

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
)

// shortStall is long enough for a node to notice, and too short for a verdict.
const shortStall = 1500 * time.Millisecond

// stall pauses nodes for a time.
func stall(w *sim.World, d time.Duration, nodes ...string) {
	w.Pause(nodes...)
	w.Run(d)
	w.Resume(nodes...)
}

// drawLoss draws a cluster, with or without a quorum, and lets one member crash, hang or lose its power. back repairs that.
func drawLoss(t *testing.T, r *rand.Rand, failed func(judge, of string)) (
	w *sim.World, lost string, survivors []string, back func(...string),
) {
	t.Helper()
	c := simtest.Config(t, []string{"library", "library", "brr"}[r.IntN(3)])
	c.Nodes, c.Judges, c.Seed, c.Timing = 3+r.IntN(8), harness.NodesAlone, r.Uint64(), protocol.LANTiming()
	c.Quorum = r.IntN(2) * (c.Nodes/2 + 1)
	w = atRest(t, c, failed)
	all := slices.Clone(w.Nodes())
	r.Shuffle(len(all), func(i, k int) { all[i], all[k] = all[k], all[i] })
	how := r.IntN(3)
	[]func(...string){w.Kill, w.Unplug, w.Pause}[how](all[0])
	return w, all[0], all[1:], []func(...string){w.Restart, w.Restart, w.Resume}[how]
}

// Any number of survivors stall, together or in turns, and run for longer than T_fail in between. If their turns leave no
// majority, each turn ends the agreement, which must then last for Stall - T_fail.
func TestRegularStallsHideNoDeath(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for seed := range needs.BySize[uint64](40, 600) {
		r, verdicts := rand.New(rand.NewPCG(seed, 8)), map[[2]string]bool{}
		w, lost, survivors, _ := drawLoss(t, r, func(judge, of string) { verdicts[[2]string{judge, of}] = true })
		stalling, apart := survivors[:1+r.IntN(len(survivors))], 3*time.Second+time.Duration(r.Int64N(3e9))
		first := 1 + r.IntN(len(stalling))
		if running := len(survivors) - max(first, len(stalling)-first); 2*running <= len(w.Nodes()) && first < len(stalling) {
			apart += 2 * time.Second
		}
		for end := w.Elapsed() + 40*time.Second; w.Elapsed() < end; {
			w.Run(apart)
			stall(w, shortStall, stalling[:first]...)
			if first < len(stalling) {
				stall(w, shortStall, stalling[first:]...)
			}
		}
		for _, judge := range survivors {
			if !verdicts[[2]string{judge, lost}] {
				t.Errorf("seed %d: %s has no verdict about %s, while %v stall %v apart", seed, judge, lost, stalling, apart)
			}
			delete(verdicts, [2]string{judge, lost})
		}
		if len(verdicts) > 0 {
			t.Errorf("seed %d: false verdicts %v", seed, verdicts)
		}
	}
}

// The member comes back during a stall of the judge, which may have stalled before, and may wake up without a network. The last
// stall begins at any point of the wait.
func TestAWakingNodeGivesNoVerdictOnOldEvidence(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for seed := range needs.BySize[uint64](100, 2000) {
		r, verdicts := rand.New(rand.NewPCG(seed, 9)), map[[2]string]bool{}
		w, lost, survivors, back := drawLoss(t, r, func(judge, of string) { verdicts[[2]string{judge, of}] = true })
		judge := survivors[0]
		for range r.IntN(3) {
			w.Run(time.Duration(r.Int64N(7e9)))
			stall(w, shortStall, judge)
		}
		w.Run(time.Duration(r.Int64N(7e9)))
		w.Pause(judge)
		if back(lost); r.IntN(2) == 0 {
			w.Partition([]string{judge})
		}
		w.Run(shortStall + time.Duration(r.Int64N(4e9)))
		clear(verdicts)
		w.Resume(judge)
		if w.Run(10 * time.Second); verdicts[[2]string{judge, lost}] {
			t.Errorf("seed %d: %s has declared %s failed, which came back during its stall", seed, judge, lost)
		}
	}
}
