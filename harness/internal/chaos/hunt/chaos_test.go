package hunt

import (
	"flag"
	"fmt"
	"hash/fnv"
	"io"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/chaos"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

var (
	first = flag.Uint64("first", 1, "first seed")
	last  = flag.Uint64("last", 200, "last seed")
)

func TestHunt(t *testing.T) { hunt(t, *last, chaos.Detector{}) }

// TestHuntAgreed also checks the verdicts of the nodes themselves.
func TestHuntAgreed(t *testing.T) {
	hunt(t, *first+99, chaos.Detector{Judges: harness.MonitorAndNodes})
}

// TestHuntAlone runs the gossip protocols without a monitor.
func TestHuntAlone(t *testing.T) { hunt(t, *first+39, chaos.Detector{Judges: harness.NodesAlone}) }

// TestHuntAllDetectors runs some seeds with each other detector that the project ships.
func TestHuntAllDetectors(t *testing.T) {
	needs.Seconds(t)
	hunt(t, *first+19, chaos.Detector{Suspicion: detector.Settings{Rule: detector.Phi, Threshold: 2}})
	for _, name := range []string{"library", "swim", "all-to-all", "classic"} {
		t.Run(name, func(t *testing.T) { hunt(t, *first+19, chaos.Detector{Protocol: name}) })
	}
}

// TestMissedDeathsAgain repeats runs in which a node once missed a death.
func TestMissedDeathsAgain(t *testing.T) {
	for _, c := range []struct {
		protocol string
		seed     uint64
		why      string
	}{
		{"library", 2346, "a member misses that an accusation has ended and begun anew"},
		{"library", 16441, "a bad link excuses a member although nobody else watches it"},
		{"library", 14672, "a calm member keeps the slow answers of long ago in mind"},
		{"library", 39844, "a member takes its own pause for a slow answer"},
		{"library", 57672, "a member passes on what has waited during its pause as if it were new"},
		{"library", 80231, "news of unknown age, read after a pause, lies in the future"},
		{"swim", 630, "the name of the dead leads to a member that does not know it"},
	} {
		if f := runDraft(t, DrawFor(c.seed, chaos.Detector{Protocol: c.protocol})).Failure; f != nil {
			t.Errorf("%s: %v", c.why, f)
		}
	}
}

func hunt(t *testing.T, until uint64, d chaos.Detector) {
	t.Helper()
	if needs.Quick() {
		until = min(until, *first+19)
	}
	tally := Hunt(t.Context(), *first, until, d, func(chaos.Outcome, chaos.Tally) {})
	for _, f := range tally.Findings[:min(12, len(tally.Findings))] {
		t.Errorf("seed %d: %s %d nodes: %v", f.Plan.Seed, f.Plan.Protocol, f.Plan.Nodes, f.Failure)
	}
	if err := tally.Err("runs"); err != nil || tally.Played != until-*first+1 {
		t.Errorf("played %d: %v", tally.Played, err)
	}
}

func runDraft(t *testing.T, d Draft) chaos.Outcome {
	t.Helper()
	o, err := chaos.Play(d.Plan())
	if err != nil {
		t.Fatalf("seed %d: %v", d.Seed, err)
	}
	return o
}

// TestAgreedAgain checks the verdicts of voting nodes whose news of each other is late or incomplete.
func TestAgreedAgain(t *testing.T) {
	needs.Seconds(t)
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

		132413513: "a slow node reads old accusations before the answers that refute them",
	} {
		d := Draw(seed)
		d.Agree = true
		if f := runDraft(t, d).Failure; f != nil {
			t.Errorf("seed %d, %s: %v", seed, why, f)
		}
	}
}

// TestDeafMonitorAgain repeats runs in which the monitor was paused or cut off while a verdict was almost due.
func TestDeafMonitorAgain(t *testing.T) {
	for _, seed := range []uint64{132425831, 132429548, 132430328} {
		if f := runDraft(t, Draw(seed)).Failure; f != nil {
			t.Errorf("seed %d: %v", seed, f)
		}
	}
}

// In these seeds a node loses the monitor while no observer can report it. ARCHITECTURE.md lists these limits.
func TestKnownLimitsAreExcused(t *testing.T) {
	for seed, why := range map[uint64]scenario.Excuse{78865: chaos.OnlyGossiped, 300014147: chaos.NewsErased} {
		if o := runDraft(t, Draw(seed)); o.Failure != nil || len(o.Excused) != 1 || o.Excused[why] == 0 {
			t.Errorf("seed %d: %v, excused: %v", seed, o.Failure, o.Excused)
		}
	}
}

// In these seeds a node loses the monitor just after the provider has listed many silent names.
func TestSilentNamesNeedNoExcuse(t *testing.T) {
	for _, seed := range []uint64{26282, 28832, 85082, 132423707} {
		d := Draw(seed)
		d.Agree = seed == 85082
		if o := runDraft(t, d); o.Failure != nil || len(o.Excused) > 0 {
			t.Errorf("seed %d: %v, excused: %v", seed, o.Failure, o.Excused)
		}
	}
}

// TestSabotage makes a run that breaks an invariant. The failure must be found, shrunk to
// at most one fault, and saved. The saved plan must fail again.
func TestSabotage(t *testing.T) {
	d := Draw(3)
	d.Protocol, d.Nodes, d.Aligned, d.Freshness, d.Victims = "random", 5, true, 0, 1
	d.Faults = []Fault{
		{Kind: Pause, At: 5 * time.Second, For: 2 * time.Second, Who: []string{"node2"}},
		{Kind: Crash, At: 10 * time.Second, Who: []string{"node3"}},
		{Kind: Lose, At: 12 * time.Second, For: 8 * time.Second, Share: 0.2},
	}
	if f := runDraft(t, d).Failure; f != nil {
		t.Fatalf("the run without sabotage: %v", f)
	}
	// With one heartbeat per T_fail, and half of the heartbeats lost, running nodes fall silent.
	d.Timing.Heartbeat, d.Servers.Loss = d.Timing.Fail-time.Millisecond, 0.5
	found := runDraft(t, d)
	if found.Failure == nil {
		t.Fatal("the run with sabotage passes")
	}
	shrunk, o := Shrink(d, found, 200)
	if o.Failure.Invariant != found.Failure.Invariant || len(shrunk.Faults) > 1 {
		t.Errorf("shrunk to %v, %v", shrunk.Faults, o.Failure)
	}
	paths, err := o.Save(t.Context(), t.TempDir(), "sabotage")
	if err != nil {
		t.Fatal(err)
	}
	var said strings.Builder
	f, err := Replay(&said, paths[0])
	if err != nil || f == nil || *f != *o.Failure || !strings.Contains(said.String(), f.Invariant) {
		t.Errorf("replayed: %v, %v, said %q; want %v", f, err, said.String(), o.Failure)
	}
}

// TestStoredPlans checks that files of both versions have the plan that their seed still gives, and replay.
func TestStoredPlans(t *testing.T) {
	for path, seed := range map[string]uint64{"testdata/chaos-364.json": 364, "testdata/version2.json": 364} {
		p, err := Load(path)
		if want := Draw(seed).Plan(); err != nil || !reflect.DeepEqual(p, want) {
			t.Errorf("%s: %v: %+v, want %+v", path, err, p, want)
		}
		var said strings.Builder
		f, err := Replay(&said, path)
		if f != nil || err != nil || !strings.Contains(said.String(), "every invariant") {
			t.Errorf("%s: %v, %v, said %q", path, f, err, said.String())
		}
	}
}

func TestAPlanMayBeginWithAByteOrderMark(t *testing.T) {
	stored := testfile.Read(t, "testdata/version2.json")
	path := filepath.Join(t.TempDir(), "plan.json")
	testfile.Write(t, path, append([]byte("\uFEFF"), stored...))
	if p, err := Load(path); err != nil || !reflect.DeepEqual(p, Draw(364).Plan()) {
		t.Errorf("%v: %+v, want the plan of seed 364", err, p)
	}
}

func TestUnreadablePlans(t *testing.T) {
	path := filepath.Join(t.TempDir(), "plan.json")
	if _, err := Replay(io.Discard, path); err == nil {
		t.Error("a plan that is not there is no error")
	}
	stored := testfile.Text(t, "testdata/chaos-364.json")
	for text, want := range map[string]string{
		`{"version": 7}`:               "not a plan of version 1 to 6",
		`{}`:                           "not a plan of version 1 to 6",
		`{"plan": {"protocol": "xy"}}`: `protocol "xy"`,
		strings.ReplaceAll(stored, `"kind": "`, `"kind": "x`): "unknown word",
	} {
		testfile.Write(t, path, text)
		if _, err := Replay(io.Discard, path); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40s: %v, want %q", text, err, want)
		}
	}
}

func TestPlansHaveALimitedSize(t *testing.T) {
	const most = 256
	large, growing := Draw(364).Plan(), Draw(364).Plan()
	large.Nodes, large.Lines = most+1, nil
	growing.Nodes, growing.Lines = most-1, []string{"add", "add"}
	for want, plan := range map[string]chaos.Plan{
		"plan: 257 nodes: want at most 256": large, "line 2, add: 257 nodes: want at most 256": growing,
	} {
		if _, err := chaos.Play(plan); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want %q", err, want)
		}
	}
}

// TestRepeatable checks that the same plan gives the same steps at the same instants.
func TestRepeatable(t *testing.T) {
	needs.Seconds(t)
	trace := func(plan chaos.Plan) uint64 {
		p, err := chaos.Start(plan.Setup, plan.Patience)
		if err != nil {
			t.Fatal(err)
		}
		sum := fnv.New64a()
		p.World().Observe(sim.Hooks{Step: func(s sim.Step) {
			fmt.Fprintf(sum, "%d %s %T %d\n", s.At, s.Name, s.Event, len(s.Effects))
		}})
		p.Do(plan.Lines...)
		return sum.Sum64()
	}
	traces := map[uint64]bool{}
	for seed := range uint64(20) {
		sum := trace(Draw(seed).Plan())
		if sum != trace(Draw(seed).Plan()) {
			t.Errorf("seed %d: two runs differ", seed)
		}
		traces[sum] = true
	}
	if len(traces) < 20 {
		t.Errorf("20 seeds gave %d different runs", len(traces))
	}
}

// TestLines checks the lines of faults that overlap.
func TestLines(t *testing.T) {
	const s = time.Second
	d := Draw(3)
	d.Nodes, d.Chaos, d.Faults = 3, 10*s, []Fault{
		{Kind: Cut, At: s, For: 3 * s, Who: []string{"node1", "node2"}},
		{Kind: Apart, At: 2 * s, For: s, Who: []string{"node1", "node2"}},
		{Kind: Partition, At: 5 * s, For: 2 * s, Who: []string{"node1", "node3"}},
		{Kind: Partition, At: 6 * s, For: 2 * s, Who: []string{"node2"}},
		{Kind: Join, At: 8 * s, For: s},
		{Kind: Unplug, At: 8 * s, For: time.Minute, Who: []string{"node1"}},
		{Kind: Crash, At: 11 * s, Who: []string{"node2"}},
	}
	want := strings.Split("cut node1 node2; sleep 1s; cut node2 node1; sleep 1s; mend node2 node1; sleep 1s; "+
		"mend node1 node2; sleep 1s; partition node1,node3; sleep 1s; mend; partition node2; sleep 1s; mend; "+
		"sleep 1s; add; unplug node1; sleep 1s; kill node4; sleep 1s; restart node1", "; ")
	lines := d.Plan().Lines
	if diff := cmp.Diff(want, lines[2:slices.Index(lines, "heal")]); diff != "" {
		t.Error(diff)
	}
}

// TestScript checks that package scenario runs the lines of all kinds of faults.
func TestScript(t *testing.T) {
	// The other kinds need a cluster without a monitor: see TestOperation and TestEpisodes.
	left := slices.DeleteFunc(Kinds(), func(k Kind) bool { return k == Leave || slices.Contains(episodeKinds(), k) })
	for seed := uint64(1); len(left) > 0; seed++ {
		d, before := DrawFor(seed, chaos.Detector{}), len(left)
		d.Agree = seed%2 == 0 && len(d.Last) == 0              // a script expects true verdicts of half-broken nodes too
		if slices.Contains(d.Plan().Lines, "pause provider") { // in a script, a node that starts waits for it
			continue
		}
		left = slices.DeleteFunc(left, func(k Kind) bool {
			return slices.ContainsFunc(slices.Concat(d.Faults, d.Last), func(f Fault) bool { return f.Kind == k })
		})
		if len(left) == before {
			continue
		}
		o, text := scenario.DefaultOptions(), runDraft(t, d).Script
		o.Backend, o.Runs, o.Agree, o.Unrecorded = sim.Backend{}, t.TempDir(), d.Agree, true
		out, err := scenario.Run(t.Context(), o, "chaos.txt", []byte(text))
		if err != nil || out.Verdict != harness.Pass {
			t.Errorf("seed %d: %v, %v %v:\n%s", seed, err, out.Verdict, out.Reasons, text)
		}
	}
}

// TestBeginnings checks that one seed in five begins with a failure of many nodes.
func TestBeginnings(t *testing.T) {
	kinds := map[Kind]int{}
	for seed := range uint64(400) {
		if first := Draw(seed).Faults[0]; beginsBadly(seed) && (first.Kind == Join || len(first.Who) > 1) {
			kinds[first.Kind]++
		}
	}
	for _, k := range []Kind{Crash, Apart, Join} {
		if kinds[k] < 5 {
			t.Errorf("%d of 80 plans begin with %s, want 5 or more", kinds[k], k)
		}
	}
}

// Searches draw hundreds of short lives, and earlier releases have saved such plans.
func TestNodesThatHaveEndedDoNotCountTowardsTheSize(t *testing.T) {
	plan := Draw(364).Plan()
	plan.Nodes, plan.Lines = 256, []string{"kill node256", "add"}
	if _, err := chaos.Play(plan); err != nil {
		t.Error(err)
	}
}
