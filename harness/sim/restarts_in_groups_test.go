package sim_test

import (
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

// libraryWithVerdicts returns a cluster of the library at rest. It calls failed for each verdict.
func libraryWithVerdicts(t *testing.T, size int, seed uint64, failed func(judge, of string)) *sim.World {
	t.Helper()
	return votersWithVerdicts(t, "library", size, seed, failed)
}

// votersWithVerdicts is the same for any protocol, at the library's intervals.
func votersWithVerdicts(t *testing.T, name string, size int, seed uint64, failed func(judge, of string)) *sim.World {
	t.Helper()
	c := simtest.Config(t, name)
	c.Nodes, c.Judges, c.Seed, c.Timing = size, harness.NodesAlone, seed, protocol.LANTiming()
	return atRest(t, c, failed)
}

// atRest returns a cluster whose members have joined and calmed down. It calls failed for each verdict.
func atRest(t *testing.T, c sim.Config, failed func(judge, of string)) *sim.World {
	t.Helper()
	w := simtest.World(t, c)
	if !w.AwaitJoined(time.Minute) {
		t.Fatal("the members have not joined")
	}
	w.Run(15 * time.Second)
	w.Observe(sim.Hooks{Step: func(s sim.Step) {
		for _, e := range s.Effects {
			if d, ok := e.(agreement.Event); ok && d.Kind == agreement.Failed {
				failed(s.Name, d.Node.Name())
			}
		}
	}})
	return w
}

// A survivor that is late to notice each death lists the looping members as alive, and so does each new process.
func TestACrashLoopOfAboutSixSecondsHidesNoDeath(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for seed := range needs.BySize[uint64](28, 80) {
		r, judges := rand.New(rand.NewPCG(seed, 3)), map[string]bool{}
		w := libraryWithVerdicts(t, 13, seed, func(judge, of string) { judges[judge] = judges[judge] || of == "node3" })
		looping := slices.Clone(w.Nodes()[4:])
		up, down := time.Second+time.Duration(r.Int64N(9e8)), 4*time.Second+time.Duration(r.Int64N(15e8))
		w.Unplug("node3", "node4")
		for began := w.Elapsed(); !judges["node1"] || !judges["node2"]; {
			if w.Elapsed()-began > 100*time.Second {
				t.Errorf("seed %d, up for %v and down for %v: verdicts about node3: %v", seed, up, down, judges)
				break
			}
			w.Unplug(looping...)
			w.Run(down)
			w.Restart(looping...)
			w.Run(up)
		}
	}
}

// The survivors remember a process of node1 whose clock was ahead. Its generation is higher than the new one's.
func TestADeadProcessWithAWrongClockCausesNoVerdictOnItsSuccessor(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for seed := range needs.BySize[uint64](24, 120) {
		restarted := false
		w := libraryWithVerdicts(t, 14, seed, func(judge, of string) {
			if restarted {
				t.Errorf("seed %d: %s declares %s failed, which runs", seed, judge, of)
			}
		})
		for i, a := range w.Nodes() {
			for _, b := range w.Nodes()[:i] {
				w.SetDistance(a, b, 398*time.Millisecond)
			}
		}
		w.Kill("node1")
		w.SetClock("node1", time.Hour)
		w.Restart("node1")
		w.Run(15 * time.Second)
		lost := slices.Clone(w.Nodes()[:11])
		w.Unplug(lost...)
		w.SetClock("node1", -time.Hour)
		w.Run(80*time.Second + time.Duration(seed)*170*time.Millisecond)
		w.Restart(lost...)
		restarted = true
		w.Run(time.Minute)
	}
}

// Members that the small side could not call, but that have called it all the time, were not absent.
func TestRestartsBehindABrokenLinkDoNotShortenTheWait(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for seed := range needs.BySize[uint64](12, 60) {
		watching := false
		w := libraryWithVerdicts(t, 5, seed, func(judge, of string) {
			if watching && judge <= "node2" {
				t.Errorf("seed %d: %s declares %s failed before the wait is over", seed, judge, of)
			}
		})
		small, large := slices.Clone(w.Nodes()[:2]), slices.Clone(w.Nodes()[2:])
		setCalls := func(how sim.Breakage) {
			for _, from := range small {
				for _, to := range large {
					w.Break(from, to, how)
				}
			}
		}
		setCalls(sim.Dropping)
		w.Run(70 * time.Second)
		for range 1 + seed%3*4 {
			w.Kill(large...)
			w.Restart(large...)
			w.Run(time.Duration(5+seed%2*5) * time.Second)
		}
		setCalls(sim.Unbroken)
		w.Run(time.Second)
		w.Partition(small)
		watching = true
		w.Run(45 * time.Second)
	}
}

// Processes that live for T_fail are in no crash loop, although a calm node hardly hears of them.
func TestFrequentRestartsDoNotShortenTheWait(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	for life := 2500 * time.Millisecond; life < 7*time.Second; life += 700 * time.Millisecond {
		watching := false
		w := libraryWithVerdicts(t, 5, uint64(life), func(judge, of string) {
			if watching && judge <= "node2" {
				t.Errorf("lives of %v: %s declares %s failed before the wait is over", life, judge, of)
			}
		})
		small, large := slices.Clone(w.Nodes()[:2]), slices.Clone(w.Nodes()[2:])
		for range 80 * time.Second / life {
			w.Run(life)
			w.Kill(large...)
			w.Restart(large...)
		}
		w.Run(time.Second)
		w.Partition(small)
		watching = true
		w.Run(45 * time.Second)
	}
}
