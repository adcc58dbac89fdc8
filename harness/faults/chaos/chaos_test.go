package chaos

import (
	"flag"
	"hash/fnv"
	"io"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
)

var (
	first = flag.Uint64("first", 1, "first seed")
	last  = flag.Uint64("last", 200, "last seed")
)

func TestHunt(t *testing.T) { hunt(t, *last, false) }

// TestHuntAgreed also checks the verdicts of the nodes themselves.
func TestHuntAgreed(t *testing.T) { hunt(t, *first+99, true) }

// TestAgreedAgain plays runs in which nodes once gave false verdicts, or none.
func TestAgreedAgain(t *testing.T) {
	for seed, why := range map[uint64]string{
		1063: "a node joins a minority, which then is none",
		1150: "names in the ring that nobody has heard of slow the news down",
		1197: "under brr half of the nodes die, and the calls of the others lead in one direction",
		1579: "a node that joins gets no message from the only one that it knows",
		2587: "a node is cut off right after it has joined",
		2037: "after a short partition, calls are answered before the news has spread",
		3948: "three of eight nodes are cut off, and their last news of the others has different ages",
		78:   "a node reaches another one again, whose opinions are from before",
		328:  "a node that has just restarted passes opinions on before it knows all members",
		511:  "a node dies just after it has joined, and no round leads to it",
		752:  "a node is cut off from one whose opinions it does not know yet",
	} {
		plan := Draw(seed)
		plan.Agree = true
		if f, _, err := Play(plan); f != nil || err != nil {
			t.Errorf("seed %d, %s: %v, %v", seed, why, f, err)
		}
	}
}

func hunt(t *testing.T, until uint64, agree bool) {
	t.Helper()
	found := 0
	if testing.Short() {
		until = min(until, *first+49)
	}
	played, tally, err := Hunt(t.Context(), *first, until, agree, func(f Finding) {
		found++
		if found <= 12 {
			t.Errorf("seed %d: %s %d nodes aligned %v: %v", f.Seed, f.Plan.Protocol, f.Plan.Nodes, f.Plan.Aligned, f.Failure)
		}
	}, func(uint64) {})
	t.Logf("%d played, %d failed, %+v", played, found, tally)
	if err != nil || played != until-*first+1 {
		t.Errorf("played %d: %v", played, err)
	}
}

// TestSabotage plays a run that breaks an invariant. The failure must be found, shrunk to
// at most one fault, and saved. The saved plan must fail again.
func TestSabotage(t *testing.T) {
	p := Draw(3)
	p.Protocol, p.Nodes, p.Aligned, p.Freshness, p.Victims = "random", 5, true, 0, 1
	p.Faults = []Fault{
		{Kind: Pause, At: 5 * time.Second, For: 2 * time.Second, Who: []string{"node2"}},
		{Kind: Crash, At: 10 * time.Second, Who: []string{"node3"}},
		{Kind: Lose, At: 12 * time.Second, For: 8 * time.Second, Share: 0.2},
	}
	if f, _, err := Play(p); f != nil || err != nil {
		t.Fatalf("the run without sabotage: %v, %v", f, err)
	}
	// With one heartbeat per T_fail, and half of the heartbeats lost, running nodes fall silent.
	p.Timing.Heartbeat, p.Servers.Loss = p.Timing.Fail-time.Millisecond, 0.5
	f, _, err := Play(p)
	if err != nil || f == nil {
		t.Fatalf("the run with sabotage: %v, %v", f, err)
	}
	small, failure := Shrink(p, *f, 200)
	if failure.Invariant != f.Invariant || len(small.Faults) > 1 {
		t.Errorf("shrunk to %v, %v", small.Faults, failure)
	}
	paths, err := Save(t.Context(), t.TempDir(), small, failure)
	if err != nil {
		t.Fatal(err)
	}
	var said strings.Builder
	if g, err := Replay(&said, paths[0]); err != nil || g == nil || *g != failure || !strings.Contains(said.String(), failure.Invariant) {
		t.Errorf("replayed: %v, %v, said %q; want %v", g, err, said.String(), failure)
	}
	if _, err := Replay(io.Discard, paths[0]+"x"); err == nil {
		t.Error("a plan that is not there is no error")
	}
	again, err := Load(paths[0])
	if err != nil {
		t.Fatal(err)
	}
	if g, _, err := Play(again); err != nil || g == nil || *g != failure {
		t.Errorf("read back: %v, %v; want %v", g, err, failure)
	}
}

// TestKeptPlan checks that a plan that the first version has saved can be loaded, and
// that its seed still gives this plan.
func TestKeptPlan(t *testing.T) {
	p, err := Load("testdata/chaos-364.json")
	if err != nil || !reflect.DeepEqual(p, Draw(364)) {
		t.Errorf("%v: %+v, want %+v", err, p, Draw(364))
	}
}

// TestRepeatable checks that the same plan gives the same steps at the same instants.
func TestRepeatable(t *testing.T) {
	traces := map[uint64]bool{}
	for seed := range uint64(20) {
		var sums [2]uint64
		for i := range sums {
			trace := fnv.New64a()
			if _, err := play(Draw(seed), trace); err != nil {
				t.Fatal(err)
			}
			sums[i] = trace.Sum64()
		}
		if sums[0] != sums[1] {
			t.Errorf("seed %d: two runs differ", seed)
		}
		traces[sums[0]] = true
	}
	if len(traces) < 20 {
		t.Errorf("20 seeds gave %d different runs", len(traces))
	}
}

// TestScript checks that the script engine runs the script of a plan.
func TestScript(t *testing.T) {
	p := Plan{Seed: 5, Protocol: "rr", Nodes: 4, Aligned: true, Timing: protocol.DefaultTiming(), Faults: []Fault{
		{Kind: Crash, At: 2 * time.Second, Who: []string{"node4"}},
		{Kind: Lose, At: 3 * time.Second, For: 5 * time.Second, Share: 0.5},
		{Kind: Partition, At: 4 * time.Second, For: 20 * time.Second, Who: []string{"node1", "node2"}},
		{Kind: Pause, At: 5 * time.Second, For: time.Second, Who: []string{"monitor"}},
	}}
	text, ok := Script(p, Failure{Invariant: Settles, Text: "an example"})
	if !ok {
		t.Fatal("no words for it")
	}
	o := scenario.DefaultOptions()
	o.Backend, o.Runs, o.Seed = sim.Backend{}, t.TempDir(), p.Seed
	out, err := scenario.Run(t.Context(), o, "chaos.txt", []byte(text))
	if err != nil || out.Verdict != harness.Pass {
		t.Errorf("%v, %v %v:\n%s", err, out.Verdict, out.Reasons, text)
	}
	p.Faults = append(p.Faults, Fault{Kind: Clock, Who: []string{"node1"}})
	if _, ok := Script(p, Failure{}); ok {
		t.Error("a script has no word for a clock that is set")
	}
}

// TestWhoJoinsIsOnASide checks a partition of all nodes except a newcomer. The monitor is
// then on the newcomer's side, whether the newcomer joined before the partition or during it.
func TestWhoJoinsIsOnASide(t *testing.T) {
	partition := Fault{Kind: Partition, Who: []string{"node1", "node2", "node3", "node4"}}
	for _, before := range []bool{true, false} {
		e := newExcuses(time.Second, slices.Clone(partition.Who))
		if before {
			e.join("node5", 0)
		}
		i := e.begin(partition)
		if !before {
			if why := e.find("node1", 0); why != "" {
				t.Errorf("all nodes are together, yet node1 is excused: %s", why)
			}
			e.join("node5", 0)
		}
		if why := e.find("node1", 0); why != WasCutOff {
			t.Errorf("joined before %v: node1 is excused by %q, want %q", before, why, WasCutOff)
		}
		e.end(i, time.Minute)
		if why := e.find("node1", time.Minute+2*time.Second); why != "" {
			t.Errorf("joined before %v: node1 is excused after the end: %s", before, why)
		}
	}
}

// TestWhoIsExcused checks that a fault excuses only nodes that may be unable to show the
// monitor, or other nodes, that they live.
func TestWhoIsExcused(t *testing.T) {
	for _, c := range []struct {
		fault Fault
		want  Excuse // of node1
	}{
		{Fault{Kind: Crash, Who: []string{"node1"}}, WasDown},
		{Fault{Kind: Crash, Who: []string{"node2", "node3", "node4"}}, ""},
		{Fault{Kind: Crash, Who: []string{harness.Monitor}}, ""},
		{Fault{Kind: Cut, Who: []string{"node1", harness.Monitor}}, ""}, // its peers hear from it
		{Fault{Kind: Cut, Who: []string{"node1", "node4"}}, WasCutOff},
		{Fault{Kind: Cut, Who: []string{"node3", "node4"}}, ""},
		{Fault{Kind: Apart, Who: []string{"node1", "node2"}}, WasCutOff},
		{Fault{Kind: Partition, Who: []string{"node1"}}, WasCutOff},
		{Fault{Kind: Partition, Who: []string{"node2", "node3", "node4"}}, ""},
		{Fault{Kind: Partition, Who: []string{"node2", harness.Monitor}}, WasCutOff},
		{Fault{Kind: Clock, Who: []string{"node1"}, Span: time.Minute}, ""},
		{Fault{Kind: Forget, Who: []string{"node2"}}, ""},
	} {
		e := newExcuses(0, []string{"node1", "node2", "node3", "node4"})
		e.begin(c.fault)
		if why := e.find("node1", 0); why != c.want {
			t.Errorf("%v: node1 is excused by %q, want %q", c.fault, why, c.want)
		}
	}
}

// TestBeginnings checks that one seed in five begins with a failure of many nodes.
func TestBeginnings(t *testing.T) {
	kinds := map[Kind]int{}
	for seed := range uint64(400) {
		p := Draw(seed)
		if first := p.Faults[0]; beginsBadly(seed) && (first.Kind == Join || len(first.Who) > 1) {
			kinds[first.Kind]++
		}
	}
	for _, k := range []Kind{Crash, Apart, Join} {
		if kinds[k] < 5 {
			t.Errorf("%d of 80 plans begin with %s, want 5 or more", kinds[k], k)
		}
	}
}

// In these seeds a node loses the monitor while its gossip reaches no observer. ARCHITECTURE.md lists both limits.
func TestKnownLimitsAreExcused(t *testing.T) {
	for seed, why := range map[uint64]Excuse{78865: OnlyGossiped, 37666: OnlyGossiped, 26282: RingFlooded} {
		failure, tally, err := Play(Draw(seed))
		if err != nil || failure != nil || tally.Excused[why] == 0 {
			t.Errorf("seed %d: %v, %v, excused: %v", seed, err, failure, tally.Excused)
		}
	}
}
