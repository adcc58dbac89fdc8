package sim_test

import (
	"cmp"
	"fmt"
	"math/bits"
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

// groupFaults has the ways in which several members fail at once.
var groupFaults = map[string]func(*sim.World, ...string){
	"kill": (*sim.World).Kill, "unplug": (*sim.World).Unplug, "pause": (*sim.World).Pause,
	"partition": func(w *sim.World, names ...string) { w.Partition(names) },
}

// groupFailure is a run in which members of the library fail at once.
type groupFailure struct {
	fault         string
	size, victims int
	scattered     bool
	// roundTrip is the distance between the members with odd and with even numbers.
	roundTrip time.Duration
	// sudden is set if the members become that distant only shortly before the fault.
	sudden bool
	quorum bool
	tls    bool
	seed   uint64
}

// guarantee is the worst-case detection time of docs/LIBRARY.md, with the default settings.
func guarantee(size int) time.Duration {
	return 12*time.Second + time.Duration(size+2*bits.Len(uint(size-1)))*200*time.Millisecond
}

// run returns the time until the last verdict. It checks the guarantee: all verdicts come in time, and none is wrong.
func (g groupFailure) run(t *testing.T) time.Duration {
	t.Helper()
	c := simtest.Config(t, "library")
	c.Nodes, c.Judges, c.Seed = g.size, harness.NodesAlone, g.seed
	if g.quorum {
		c.Quorum = g.size/2 + 1
	}
	w, r := simtest.World(t, c), rand.New(rand.NewPCG(g.seed, 0))
	w.SetHandshakes(g.tls)
	all := slices.Clone(w.Nodes())
	move := func() {
		for i, a := range all {
			for k := i + 1; k < len(all) && g.roundTrip > 0; k += 2 {
				w.SetDistance(a, all[k], g.roundTrip)
			}
		}
	}
	if !g.sudden {
		move()
	}
	if !w.AwaitJoined(time.Minute) {
		t.Fatalf("%+v: the members have not joined", g)
	}
	w.Run(10 * time.Second)
	move()
	w.Run(time.Duration(r.Int64N(int64(2 * time.Second))))
	slices.SortFunc(all, func(a, b string) int { return cmp.Compare(w.Address(a), w.Address(b)) })
	first := r.IntN(g.size)
	if all = slices.Concat(all[first:], all[:first]); g.scattered {
		r.Shuffle(g.size, func(i, k int) { all[i], all[k] = all[k], all[i] })
	}
	victims, began, open := all[:g.victims], w.Elapsed(), g.victims*(g.size-g.victims)
	w.Observe(sim.Hooks{Step: func(s sim.Step) {
		for _, e := range s.Effects {
			if d, ok := e.(agreement.Event); ok && d.Kind == agreement.Failed {
				if open--; slices.Contains(victims, s.Name) || !slices.Contains(victims, d.Node.Name()) {
					t.Fatalf("%+v: %s says: %v", g, s.Name, d)
				}
			}
		}
	}})
	groupFaults[g.fault](w, victims...)
	if !w.RunUntil(func() bool { return open == 0 }, guarantee(g.size)) {
		t.Errorf("%+v: %d verdicts are missing after %v", g, open, guarantee(g.size))
	}
	return w.Elapsed() - began
}

func TestTheGuaranteeHoldsForUpToHalfOfTheMembers(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for fault := range groupFaults {
		for seed := range needs.BySize[uint64](8, 60) {
			r := rand.New(rand.NewPCG(seed, 1))
			size := 3 + r.IntN(needs.BySize(24, 64))
			most := (size - 1) / 2
			groupFailure{
				fault: fault, size: size, victims: []int{1 + r.IntN(most), most}[r.IntN(2)], scattered: r.IntN(2) == 0,
				roundTrip: []time.Duration{0, 0, 100, 398}[r.IntN(4)] * time.Millisecond, seed: seed,
				sudden: r.IntN(2) == 0, quorum: r.IntN(2) == 0, tls: r.IntN(2) == 0,
			}.run(t)
		}
	}
}

// A bare majority needs the vote of each survivor, however slow it is, and also if it has paused its gossip.
func TestTheGuaranteeHoldsForABareMajorityOfDistantMembers(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for _, size := range []int{5, 9, 15} {
		for _, fault := range []string{"pause", "unplug"} {
			for seed := range needs.BySize[uint64](8, 80) {
				groupFailure{
					fault: fault, size: size, victims: size / 2, scattered: true, roundTrip: 398 * time.Millisecond,
					sudden: seed%4 < 3, tls: seed%4 > 1, quorum: seed%3 > 0, seed: seed,
				}.run(t)
			}
		}
	}
}

func TestManyVictimsTakeAtMostTwiceAsLongAsOne(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for _, size := range needs.BySize([]int{9, 33}, []int{9, 13, 60, 120}) {
		for fault := range groupFaults {
			t.Run(fmt.Sprint(size, " ", fault), func(t *testing.T) {
				g := groupFailure{fault: fault, size: size, victims: 1, seed: 1}
				one := g.run(t)
				g.victims = (size - 1) / 2
				for _, g.scattered = range []bool{false, true} {
					if many := g.run(t); many > 2*one {
						t.Errorf("%+v: the last verdict comes after %v, and with one victim after %v", g, many, one)
					}
				}
			})
		}
	}
}
