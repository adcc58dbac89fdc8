package figures

import (
	"io"
	"math"
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/needs"
)

func setting(t *testing.T, name string, n int) trial.Trial {
	t.Helper()
	for _, one := range DefaultOptions().trials(n, 0) {
		if one.Protocol.Name == name {
			return one
		}
	}
	t.Fatalf("no protocol %q", name)
	return trial.Trial{}
}

// repeat runs a trial with several seeds.
func repeat(t *testing.T, one trial.Trial, runs int, calm time.Duration) *trial.Series {
	t.Helper()
	one.Calm = calm
	s := &trial.Series{Trial: one, Runs: runs}
	if err := trial.Work(t.Context(), terminal.On(io.Discard), "", trial.Jobs(s)); err != nil {
		t.Fatal(err)
	}
	return s
}

// config returns the settings of a trial's world.
func config(one trial.Trial, seed uint64) sim.Config {
	c := sim.DefaultConfig(one.Protocol)
	c.Parameters, c.Nodes, c.Seed = one.Parameters, one.Nodes, seed
	one.Configure(&c)
	return c
}

// mistakes counts the false verdicts of a whole run.
func mistakes(h history.History) int { return len(h.Mistakes) }

// TestRandomAccuracy checks how often single observers are right under random gossip. A node sends
// T_fail/gossip messages within T_fail, each to another node. Only these nodes hear of it. An
// observer is therefore right about that share of the other nodes.
//
// The service of Van Renesse, Minsky and Hayden (1998) counts hearsay, and its detection times grow
// with log n. They cannot be compared: here T_fail would have to grow with n for single observers,
// but not for the verdict.
func TestRandomAccuracy(t *testing.T) {
	for _, n := range []int{8, 32} {
		s := setting(t, "random", n)
		q := repeat(t, s, 3, 2*time.Minute)
		want := s.Timing.Fail.Seconds() / s.Timing.Gossip.Seconds() / float64(n-1)
		if got := q.Mean(observers.accuracy); math.Abs(got.Mean-want) > got.Half+0.005 {
			t.Errorf("%d nodes: observers are right for %v of the time, want %.4f", n, got, want)
		}
		if q.Count(mistakes) > 0 {
			t.Errorf("%d nodes: %d wrong verdicts", n, q.Count(mistakes))
		}
	}
}

// TestRandomDetection checks the detection time under random gossip. The verdict comes T_fail after
// the monitor or an observer has last heard of the node. The node sends a heartbeat every H and a
// message every G. On average, the later of the two was sent H/2 - H²/6G before the death.
//
// SWIM takes e/(e-1) periods until the first detection (Das, Gupta and Motivala, 2002, section
// 3.1). This holds for unanswered probes, and nodes do not probe here. SWIM also says that no
// message reaches 1/e of the nodes in a round. harness/sim/claims has the test of that.
func TestRandomDetection(t *testing.T) {
	s := setting(t, "random", 16)
	found := repeat(t, s, 40, 0).Mean(history.Verdict)
	beat, gossip, fail := s.Timing.Heartbeat.Seconds(), s.Timing.Gossip.Seconds(), s.Timing.Fail.Seconds()
	want := fail - (beat/2 - beat*beat/(6*gossip))
	if math.Abs(found.Mean-want) > found.Half+0.1 {
		t.Errorf("found after %v s, want %g", found, want)
	}
	if found.Low < fail-beat || found.High > fail+0.1 {
		t.Errorf("found after %.2f to %.2f s, want %g to %g", found.Low, found.High, fail-beat, fail)
	}
	t.Logf("%v s, by the formula %g", found, want)
}

// TestLoad checks that each node makes one call in each interval at any size, like SWIM and van
// Renesse's gossip, and that the bytes grow with n, as the digest does.
func TestLoad(t *testing.T) {
	needs.Seconds(t)
	for _, name := range protocol.Names() {
		var perEntry [2]float64
		for i, n := range []int{16, 64} {
			s := setting(t, name, n)
			q := repeat(t, s, 2, time.Minute)
			if want := 1 / s.Timing.Gossip.Seconds(); math.Abs(q.Mean(history.Messages).Mean-want) > want/100 {
				t.Errorf("%s, %d nodes: %v calls a node and second, want %.4f", name, n, q.Mean(history.Messages), want)
			}
			perEntry[i] = q.Mean(history.Bytes).Mean / float64(n)
		}
		if perEntry[1] > perEntry[0] || perEntry[1] < 0.8*perEntry[0] {
			t.Errorf("%s: %.1f bytes a second and entry at 16 nodes, %.1f at 64", name, perEntry[0], perEntry[1])
		}
	}
}

// TestPushSpread checks how fast news spreads under random gossip. Digests carry news of other
// nodes there too, although the protocol ignores it. With uniform draws, news reaches all nodes in
// log2 n + ln n rounds, plus a constant (Pittel, 1987). Our nodes draw no node twice within T_fail.
func TestPushSpread(t *testing.T) {
	needs.Minutes(t)
	const n, runs = 64, 30
	var rounds []float64
	for seed := range uint64(runs) {
		c := config(setting(t, "random", n), seed+1)
		c.Spread = 0
		w := simtest.World(t, c)
		gossipEvery := c.Timing.Gossip
		w.Run(30 * time.Second)
		w.Run(gossipEvery - time.Duration(w.Now().UnixNano()%int64(gossipEvery)) - time.Millisecond) // just before a round
		news := w.Node("node1")
		generation, heartbeat := news.Version()
		count := 0
		for !reached(w, news.Self(), generation, heartbeat) {
			w.Run(gossipEvery)
			if count++; count > 100 {
				t.Fatal("the news does not reach all")
			}
		}
		rounds = append(rounds, float64(count))
	}
	e, want := trial.Mean(rounds), math.Log2(n)+math.Log(n)
	t.Logf("%v rounds, log2 n + ln n is %.2f", e, want)
	if math.Abs(e.Mean-want) > 1.5 {
		t.Errorf("%v rounds, want %.2f give or take 1.5", e, want)
	}
}

func reached(w *sim.World, of gossip.Address, generation, heartbeat int32) bool {
	for _, name := range w.Nodes() {
		e, ok := w.Node(name).Digest().Get(of)
		if !ok || !e.NewerThan(generation, heartbeat-1) {
			return false
		}
	}
	return true
}

// TestFreshness compares both rules at 8 and 32 nodes, with and without loss between nodes. No verdict
// may be wrong, and detection by emission may not be slower than by arrival. Under loss, its observers err more.
func TestFreshness(t *testing.T) {
	needs.Seconds(t)
	for _, name := range []string{"rr", "brr", "scrr"} {
		for _, n := range needs.BySize([]int{8}, []int{8, 32}) {
			for _, loss := range []float64{0, 0.1} {
				var by [2]*trial.Series
				for _, rule := range bothRules {
					s := setting(t, name, n)
					s.Freshness, s.Loss = rule, loss
					by[rule] = repeat(t, s, 8, time.Minute)
					q := by[rule]
					t.Logf("%s, %d nodes, loss %g, %v: found in %v s, observers wrong for %.1f %%, "+
						"%d wrong verdicts in %.1f node-hours",
						name, n, loss, rule, q.Mean(history.Verdict), 100*(1-q.Mean(observers.accuracy).Mean),
						q.Count(mistakes), q.Sum(verdicts.hours))
					if q.Count(mistakes) > 0 || q.Sum(history.Missed) > 0 {
						t.Errorf("%s, %d nodes, loss %g, %v: %d wrong verdicts, %d deaths not found", name, n, loss, rule,
							q.Count(mistakes), int(q.Sum(history.Missed)))
					}
				}
				if a, e := by[0].Mean(history.Verdict), by[1].Mean(history.Verdict); e.Mean > a.Mean+0.1 {
					t.Errorf("%s, %d nodes, loss %g: by emission in %v s, by arrival in %v s", name, n, loss, e, a)
				}
				if a, e := by[0].Mean(observers.accuracy), by[1].Mean(observers.accuracy); loss > 0 && e.Mean >= a.Mean {
					t.Errorf("%s, %d nodes, loss %g: observers are right for %v by emission, and only %v by arrival",
						name, n, loss, e, a)
				}
			}
		}
	}
}
