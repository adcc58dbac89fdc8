package sim_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
)

// crashLoop is a cluster without a majority, in which some members keep restarting.
type crashLoop struct {
	*sim.World
	name                      string
	survivors, dead, restarts []string
	up, down                  time.Duration
	end                       func(...string)
	// declared holds the verdicts, each as a judge and its subject.
	declared map[[2]string]bool
}

// drawCrashLoop draws the protocol, the members, the distance between them, and the rhythm of a loop.
func drawCrashLoop(t *testing.T, r *rand.Rand) *crashLoop {
	t.Helper()
	between := func(least, most time.Duration) time.Duration { // as many short times as long ones
		return time.Duration(float64(least) * math.Pow(float64(most)/float64(least), r.Float64())).Round(time.Millisecond)
	}
	l := &crashLoop{
		up: between(20*time.Millisecond, 10*time.Second), down: between(200*time.Millisecond, 20*time.Second),
		declared: map[[2]string]bool{},
	}
	protocol, size := []string{"library", "library", "brr", "random"}[r.IntN(4)], 3+r.IntN(9)
	l.World = votersWithVerdicts(t, protocol, size, r.Uint64(), func(judge, of string) { l.declared[[2]string{judge, of}] = true })
	all, distance := slices.Clone(l.Nodes()), between(time.Millisecond, 200*time.Millisecond)
	for i, a := range all {
		for _, b := range all[:i] {
			l.SetDistance(a, b, distance)
		}
	}
	l.Run(10 * time.Second)
	r.Shuffle(size, func(i, k int) { all[i], all[k] = all[k], all[i] })
	survivors := 1 + r.IntN((size-1)/2)
	lost := survivors + 1 + r.IntN(size-survivors-1)
	l.survivors, l.dead, l.restarts = all[:survivors], all[survivors:lost], all[lost:]
	how := r.IntN(2)
	l.end = []func(...string){l.Kill, l.Unplug}[how]
	l.name = fmt.Sprintf("%s, %v apart: %v are up for %v, and %s for %v", protocol, distance, l.restarts, l.up,
		[]string{"killed", "unplugged"}[how], l.down)
	return l
}

// turn ends the restarting members, and gives them their next life.
func (l *crashLoop) turn() {
	l.end(l.restarts...)
	l.Run(l.down)
	l.Restart(l.restarts...)
	l.Run(l.up)
}

// lacking lists the verdicts that the survivors have not given yet.
func (l *crashLoop) lacking() (all [][2]string) {
	for _, judge := range l.survivors {
		for _, of := range l.dead {
			if verdict := [2]string{judge, of}; !l.declared[verdict] {
				all = append(all, verdict)
			}
		}
	}
	return all
}

// The verdicts are due after the wait for a majority, which is 60 s here, and the usual time. A survivor notices few of
// the lives that are shorter than a round, so it may need a second wait to tell a loop from a single restart.
func TestNoRhythmOfACrashLoopHidesADeath(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for seed := range needs.BySize[uint64](60, 800) {
		r := rand.New(rand.NewPCG(seed, 4))
		l := drawCrashLoop(t, r)
		how, limit := r.IntN(3), 90*time.Second
		if l.up < l.Config().Timing.Gossip {
			limit += time.Minute
		}
		[]func(...string){l.Kill, l.Unplug, l.Pause}[how](l.dead...)
		for began := l.Elapsed(); l.lacking() != nil; l.turn() {
			if l.Elapsed()-began > limit {
				t.Errorf("seed %d, %s: after a %s, no verdicts %v", seed, l.name, []string{"kill", "unplug", "pause"}[how], l.lacking())
				break
			}
		}
	}
}

// Whatever has happened to the large side, it was there until the partition.
func TestNoRhythmOfACrashLoopShortensTheWait(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for seed := range needs.BySize[uint64](20, 200) {
		r := rand.New(rand.NewPCG(seed, 5))
		l := drawCrashLoop(t, r)
		l.restarts = slices.Concat(l.restarts, l.dead)
		for end := l.Elapsed() + time.Duration(r.Int64N(1e11)); l.Elapsed() < end; {
			l.turn()
		}
		l.Run(4 * time.Second)
		l.Partition(l.survivors)
		clear(l.declared)
		if l.Run(50 * time.Second); slices.ContainsFunc(l.survivors, func(judge string) bool {
			return slices.ContainsFunc(l.restarts, func(of string) bool { return l.declared[[2]string{judge, of}] })
		}) {
			t.Errorf("seed %d, %s: %v have gone on before the wait was over", seed, l.name, l.survivors)
		}
	}
}
