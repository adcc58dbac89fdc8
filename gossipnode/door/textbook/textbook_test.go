package textbook_test

import (
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness/history"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/needs"
)

func config(t *testing.T, name string, nodes int) sim.Config {
	t.Helper()
	spec, err := catalog.Parse(name)
	if err != nil {
		t.Fatal(err)
	}
	c := sim.DefaultConfig(spec)
	c.Nodes, c.Joined, c.Lean = nodes, true, true
	return c
}

// measure lets a cluster run for a minute, calls do, and measures for the given time.
func measure(t *testing.T, c sim.Config, length time.Duration, do func(*sim.World)) (history.History, *sim.World) {
	t.Helper()
	w, err := sim.New(c)
	if err != nil {
		t.Fatal(err)
	}
	w.Run(time.Minute)
	recorded := w.Record()
	do(w)
	if w.Run(length); w.Err() != nil {
		t.Fatal(w.Err())
	}
	return recorded(), w
}

func killOne(w *sim.World) { w.Kill("node3") }

func TestAllToAllTakesTFailAtAnySize(t *testing.T) {
	for _, n := range []int{4, 24} {
		calls := 0
		r, _ := measure(t, config(t, "all-to-all", n), 20*time.Second, func(w *sim.World) {
			w.Observe(sim.Hooks{Sent: func(gossip.Address, gossip.Address, gossip.Message, int) { calls++ }})
			killOne(w)
		})
		for by, after := range r.Deaths[0].Suspicions.By {
			if after < 9*time.Second || after > 10*time.Second+50*time.Millisecond {
				t.Errorf("%d nodes: %s suspects after %v, want 9 to 10 s", n, by, after)
			}
		}
		want := 20 * (n - 1) * (n - 1)
		if len(r.Deaths[0].Suspicions.By) != n-1 || r.Calm.Suspicions.Count != 0 || calls != want {
			t.Errorf("%d nodes: %d suspect it, %d mistakes, calls %v; want all, none and %d", n, len(r.Deaths[0].Suspicions.By),
				r.Calm.Suspicions.Count, calls, want)
		}
	}
}

// mistakeBound returns the paper's bound on the probability of a mistake (equations 1 to 3): that some counter has not
// reached all running members after so many single messages. One of n members has failed.
func mistakeBound(n, messages int) float64 {
	running := n - 1
	informed := make([]float64, running+1)
	informed[1] = 1
	for range messages {
		for k := running - 1; k >= 1; k-- {
			grows := informed[k] * float64(k) / float64(n) * float64(running-k) / float64(n-1)
			informed[k], informed[k+1] = informed[k]-grows, informed[k+1]+grows
		}
	}
	return float64(running) * (1 - informed[running])
}

// TestClassicMistakes takes the paper's cluster of 50 members with a round of 1.6 s. Its analysis wants a T_fail of
// 34 s for one mistake in 1000 rounds. Runs cannot show that rate, so they are compared at shorter times.
func TestClassicMistakes(t *testing.T) {
	needs.Seconds(t)
	const n, round, rounds = 50, 1600 * time.Millisecond, 300
	bound := func(fail time.Duration) float64 { return mistakeBound(n, int(n*fail/round)) }
	if bound(33*time.Second) < 1e-3 || bound(35*time.Second) > 1e-3 {
		t.Errorf("the bound is %.2g at 34 s, want 1e-3", bound(34*time.Second))
	}
	rate := func(fail time.Duration) float64 {
		c := config(t, "classic", n)
		c.Timing.Gossip, c.Timing.Fail, c.Timing.Heartbeat = round, fail, 5*time.Second
		r, _ := measure(t, c, rounds*round, killOne)
		t.Logf("T_fail %v: %.3f mistakes in a round; the paper's bound is %.3f", fail, float64(r.Calm.Suspicions.Count)/rounds, bound(fail))
		return float64(r.Calm.Suspicions.Count) / rounds
	}
	if got := rate(18 * time.Second); got == 0 || got > bound(18*time.Second) {
		t.Errorf("%g mistakes in a round at 18 s, want some, and fewer than the bound", got)
	}
	if got := rate(25 * time.Second); got > bound(25*time.Second) {
		t.Errorf("%g mistakes in a round at 25 s, want at most %g", got, bound(25*time.Second))
	}
}

// TestClassicCleanup shows what T_cleanup is for: nodes that forget too soon take a dead node's last counter for news.
func TestClassicCleanup(t *testing.T) {
	for name, ghost := range map[string]bool{"classic": false, "classic:cleanup=1": true} {
		_, w := measure(t, config(t, name, 24), 5*time.Minute, killOne)
		believed := false
		for _, node := range w.Nodes() {
			believed = believed || node != "node3" && !w.Node(node).Suspects("node3:5000")
		}
		if believed != ghost {
			t.Errorf("%s: some node believes in the dead one after 5 minutes: %v, want %v", name, believed, ghost)
		}
	}
}
