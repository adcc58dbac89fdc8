package sim_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
)

// crashLoop is a cluster without a majority, in which some members keep restarting.
type crashLoop struct {
	*sim.World
	name                      string
	survivors, dead, restarts []string
	up, down                  time.Duration
	// together is the number of members that restart at once. They take turns with the others.
	together int
	end      func(...string)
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
	l.together = []int{1, len(l.restarts)}[r.IntN(2)]
	how := r.IntN(2)
	l.end = []func(...string){l.Kill, l.Unplug}[how]
	l.name = fmt.Sprintf("%s, %v apart: %d of %v are up for %v, and %s for %v", protocol, distance, l.together, l.restarts,
		l.up, []string{"killed", "unplugged"}[how], l.down)
	return l
}

// turn ends the restarting members, and gives the next ones another life.
func (l *crashLoop) turn() {
	l.end(l.restarts...)
	l.Run(l.down)
	l.Restart(l.restarts[:l.together]...)
	l.restarts = slices.Concat(l.restarts[l.together:], l.restarts[:l.together])
	l.Run(l.up)
}

// noticed reports whether the survivors list all restarting members as running.
func (l *crashLoop) noticed() bool {
	return !slices.ContainsFunc(l.survivors, func(judge string) bool {
		v, _ := l.Node(judge).Verdicts()
		running := slices.DeleteFunc(slices.Clone(v.Members), func(m agreement.Member) bool {
			return m.Status != agreement.Running || !slices.Contains(l.restarts, m.Node.Name())
		})
		return len(running) < len(l.restarts)
	})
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

// The verdicts are due after the wait for a majority, which is 60 s here, and the usual time.
func TestNoRhythmOfACrashLoopHidesADeath(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for seed := range needs.BySize[uint64](60, 800) {
		r := rand.New(rand.NewPCG(seed, 4))
		l := drawCrashLoop(t, r)
		how := r.IntN(3)
		[]func(...string){l.Kill, l.Unplug, l.Pause}[how](l.dead...)
		for began := l.Elapsed(); l.lacking() != nil; l.turn() {
			if l.Elapsed()-began > 90*time.Second {
				t.Errorf("seed %d, %s: after a %s, no verdicts %v", seed, l.name, []string{"kill", "unplug", "pause"}[how], l.lacking())
				break
			}
		}
	}
}

// Pods that are replaced get new names.
func TestACrashLoopUnderNewNamesHidesNoDeath(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for seed := range needs.BySize[uint64](15, 150) {
		l := drawCrashLoop(t, rand.New(rand.NewPCG(seed, 6)))
		l.end(slices.Concat(l.dead, l.restarts)...)
		for began := l.Elapsed(); l.lacking() != nil; {
			if l.Elapsed()-began > 100*time.Second {
				t.Errorf("seed %d, %s: no verdicts %v", seed, l.name, l.lacking())
				break
			}
			l.Run(l.down + 5*time.Second)
			newcomer := l.Join()
			l.Run(l.up)
			l.end(newcomer)
		}
	}
}

// A stall of a survivor stops its wait, and does not begin it anew. The stalls come at the end of a life or just after it, when
// the survivor may have a majority.
func TestStallsDuringACrashLoopHideNoDeath(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for seed := range needs.BySize[uint64](40, 400) {
		r := rand.New(rand.NewPCG(seed, 7))
		l := drawCrashLoop(t, r)
		apart, afterTheEnd := time.Duration(4+r.IntN(17))*time.Second, r.IntN(2) == 0
		l.Kill(l.dead...)
		for due, stalled := l.Elapsed()+110*time.Second, l.Elapsed(); l.lacking() != nil; l.turn() {
			if l.Elapsed() > due {
				t.Errorf("seed %d, %s, stalls %v apart: no verdicts %v", seed, l.name, apart, l.lacking())
				break
			}
			if l.Elapsed()-stalled > apart {
				if afterTheEnd {
					l.end(l.restarts...)
				}
				stall(l.World, shortStall, l.survivors[0])
				due, stalled = due+shortStall, l.Elapsed()
			}
		}
	}
}

// Whatever has happened to the large side, it was there until the partition. In some runs, others of it are dead.
func TestNoRhythmOfACrashLoopShortensTheWait(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for seed := range needs.BySize[uint64](30, 300) {
		r := rand.New(rand.NewPCG(seed, 5))
		l := drawCrashLoop(t, r)
		if len(l.restarts) <= len(l.survivors) || r.IntN(4) == 0 {
			l.restarts, l.dead = slices.Concat(l.restarts, l.dead), nil
		}
		l.together = len(l.restarts)
		l.Kill(l.dead...)
		for end := l.Elapsed() + time.Duration(r.Int64N(1e11)); l.Elapsed() < end; {
			l.turn()
		}
		if l.Run(time.Second); !l.RunUntil(l.noticed, time.Minute) {
			t.Fatalf("seed %d, %s: %v have not noticed the end of the loop", seed, l.name, l.survivors)
		}
		l.Run(time.Duration(r.Int64N(2e9)))
		l.Partition(l.survivors)
		clear(l.declared)
		if l.Run(50 * time.Second); slices.ContainsFunc(l.survivors, func(judge string) bool {
			return slices.ContainsFunc(l.restarts, func(of string) bool { return l.declared[[2]string{judge, of}] })
		}) {
			t.Errorf("seed %d, %s: %v have gone on before the wait was over", seed, l.name, l.survivors)
		}
	}
}
