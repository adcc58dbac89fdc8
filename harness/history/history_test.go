package history

import (
	"context"
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"gossiprpc/harness"
	"gossiprpc/internal/gossip"
	_ "gossiprpc/internal/property"
)

// stage is a cluster of the nodes a, b and c that a test plays by hand.
type stage struct {
	harness.Cluster
	second int
	dead   []gossip.Address
	matrix [][]int
	views  map[string]harness.View
	cost   harness.Cost
	brief  map[string][]gossip.Address // verdicts between two views
}

func (s *stage) Nodes() []string                    { return []string{"a", "b", "c"} }
func (s *stage) Address(node string) gossip.Address { return gossip.Address(node) }
func (s *stage) Now() time.Time                     { return time.Unix(int64(s.second), 0) }

func (s *stage) Cost(context.Context) (harness.Cost, error) { return s.cost, nil }

func (s *stage) AliveDead(context.Context) (live, dead []gossip.Address, err error) {
	return []gossip.Address{"a", "b"}, s.dead, nil
}

func (s *stage) SuspectMatrix(context.Context) ([][]int, error) {
	if s.matrix == nil {
		return nil, harness.ErrUnsupported
	}
	return s.matrix, nil
}

func (s *stage) Mapping(context.Context) (map[gossip.Address]int, error) {
	return map[gossip.Address]int{"a": 0, "b": 1, "c": 2}, nil
}

func (s *stage) Views(_ context.Context, nodes ...string) (views []harness.View, _ error) {
	for _, name := range nodes {
		views = append(views, s.views[name])
	}
	return views, nil
}

func (s *stage) Declared(_ context.Context, node string) ([]gossip.Address, error) {
	defer delete(s.brief, node)
	return s.brief[node], nil
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func checkFigures(t *testing.T, w *Watcher, want map[string]float64) {
	t.Helper()
	h, err := w.History(t.Context())
	must(t, err)
	near := cmp.Comparer(func(a, b float64) bool { return math.Abs(a-b) < 1e-9 })
	if diff := cmp.Diff(want, h.Figures(), near); diff != "" {
		t.Errorf("figures (-want +got):\n%s", diff)
	}
}

// TestNodesJudge follows a run whose figures were worked out by hand. The calm lasts 10 s. Then c dies.
func TestNodesJudge(t *testing.T) {
	s := &stage{}
	w := Watch(s, true)
	at := func(second int, views map[string]harness.View) {
		s.second, s.views = second, views
		must(t, w.Look(t.Context()))
	}
	at(1, map[string]harness.View{"a": {"b": harness.Suspected}})
	at(2, map[string]harness.View{"a": {"b": harness.Failed}})
	at(4, map[string]harness.View{"a": {"b": harness.Alive}})
	s.second, s.cost = 10, harness.Cost{
		Messages: 60, Bytes: 3000, Nodes: harness.Usage{CPU: 90 * time.Millisecond, Memory: 6e6},
	}
	w.EndCalm(t.Context())
	w.Runs("c", false)
	at(11, map[string]harness.View{"b": {"c": harness.Suspected}})
	at(11, map[string]harness.View{"b": {"c": harness.Alive}}) // this suspicion does not last
	at(12, map[string]harness.View{"a": {"c": harness.Suspected}, "c": {"a": harness.Failed}})
	at(13, map[string]harness.View{"a": {"c": harness.Failed}, "b": {"c": harness.Failed}})
	at(14, map[string]harness.View{"a": {"c": harness.Suspected}}) // a takes its verdict back
	if found := Verdict(w.Recorder.History()); !math.IsInf(found, 1) {
		t.Errorf("a verdict after %v s, although a has taken it back", found)
	}
	at(16, map[string]harness.View{"a": {"c": harness.Failed}})
	if s.second = 20; w.Final("c", 5*time.Second) || !w.Final("c", 4*time.Second) {
		t.Error("at 20 s the verdict has stood for exactly 4 s")
	}
	w.Runs("c", true)
	at(21, map[string]harness.View{"a": {"c": harness.Alive}})
	at(23, map[string]harness.View{"b": {"c": harness.Alive}})
	checkFigures(t, w, map[string]float64{
		"first_suspicion_s": 2, "last_suspicion_s": 3, "verdict_s": 6, "deaths_missed": 0, "return_s": 3,
		"first_verdict_s": 3, "suspicions_end_s": 3, "false_verdicts": 1,
		"false_verdicts_per_hour": 120, "wrong_suspicion_percent": 5, "messages_per_node_s": 2,
		"bytes_per_node_s": 100, "processor_ms_per_node_s": 3, "memory_mb_per_node": 2,
	})
	want := []Mistake{{"a", "b", 2 * time.Second, 4 * time.Second}}
	if diff := cmp.Diff(want, w.Recorder.History().Mistakes); diff != "" {
		t.Errorf("mistakes (-want +got):\n%s", diff)
	}
}

// TestMonitorJudges checks a death that was suspected and declared before it happened. That is no detection.
func TestMonitorJudges(t *testing.T) {
	s := &stage{}
	w := Watch(s, false)
	s.second, s.dead, s.matrix = 5, []gossip.Address{"c"}, [][]int{{0, 0, 1}, {0, 0, 0}}
	must(t, w.Look(t.Context()))
	s.second = 10
	w.EndCalm(t.Context())
	w.Runs("c", false)
	if w.Final("c", 0) {
		t.Error("the verdict is final, although b does not suspect c")
	}
	checkFigures(t, w, map[string]float64{
		"first_suspicion_s": 0, "deaths_missed": 1, "false_verdicts_per_hour": 360,
		"false_verdicts":          1,
		"wrong_suspicion_percent": 100. * 5 / 60,
	})
}

// TestUnknownIsNotZero checks that figures are missing if the cluster does not show them.
func TestUnknownIsNotZero(t *testing.T) {
	s := &stage{}
	w := Watch(s, false)
	checkFigures(t, w, map[string]float64{})
	s.second = 10
	w.Runs("c", false)
	must(t, w.Look(t.Context()))
	checkFigures(t, w, map[string]float64{"deaths_missed": 1, "false_verdicts_per_hour": 0, "false_verdicts": 0})
}

// TestSlowestCounts checks that a death or a return that is never noticed is not hidden by one that is.
func TestSlowestCounts(t *testing.T) {
	s := &stage{}
	w := Watch(s, false)
	check := func(of func(History) float64, want, atBest float64) {
		t.Helper()
		if h := w.Recorder.History(); of(h) != want || of(h.AtBest()) != atBest {
			t.Errorf("at %d s: %v, at best %v; want %v and %v", s.second, of(h), of(h.AtBest()), want, atBest)
		}
	}
	w.Runs("b", false)
	w.Runs("c", false)
	s.second = 7
	w.Suspect("a", "b", true)
	w.Declare(Monitor, "b", true)
	s.second = 20
	for _, of := range []func(History) float64{FirstSuspicion, LastSuspicion, Verdict} {
		check(of, math.Inf(1), 20)
	}
	w.Declare(Monitor, "c", true)
	s.second = 30
	check(Verdict, 20, 20)
	w.Runs("b", true)
	w.Runs("c", true)
	s.second = 31
	w.Declare(Monitor, "b", false)
	s.second = 35
	check(Return, math.Inf(1), 5)
	check(FirstSuspicion, math.Inf(1), 30)
	w.Declare(Monitor, "c", false)
	check(Return, 5, 5)
}

// TestBriefVerdicts checks that a verdict counts once, whether a view shows it or not.
func TestBriefVerdicts(t *testing.T) {
	s := &stage{views: map[string]harness.View{"a": {"b": harness.Alive, "c": harness.Failed}}}
	w := Watch(s, true)
	for _, s.brief = range []map[string][]gossip.Address{{"a": {"b"}}, {"a": {"c"}}, nil} {
		must(t, w.Look(t.Context()))
	}
	if diff := cmp.Diff([]Mistake{{"a", "b", 0, 0}, {"a", "c", 0, None}}, w.Recorder.History().Mistakes); diff != "" {
		t.Errorf("mistakes (-want +got):\n%s", diff)
	}
}

func TestSlowNodesAreNotAwaited(t *testing.T) {
	s := &stage{}
	w := Watch(s, true)
	w.Slow("b")
	w.Runs("c", false)
	s.second = 7
	w.Declare("a", "c", true)
	if got := Verdict(w.Recorder.History()); got != 7 {
		t.Errorf("verdict after %v s, want 7", got)
	}
}

// TestTwin compares the recorder's sums with those of a twin that looks at all pairs in every second.
func TestTwin(t *testing.T) {
	type pair struct{ by, of gossip.Address }
	nodes := []gossip.Address{"a", "b", "c", "d"}
	rapid.Check(t, func(t *rapid.T) {
		var now time.Duration
		var want Tally
		r := NewRecorder(func() time.Duration { return now }, true)
		runs, suspects, declared, mistaken := map[gossip.Address]bool{}, map[pair]bool{}, map[pair]bool{}, map[pair]bool{}
		for _, a := range nodes {
			r.Runs(a, true)
			runs[a] = true
		}
		for range rapid.IntRange(0, 60).Draw(t, "seconds") {
			p := pair{rapid.SampledFrom(nodes).Draw(t, "by"), rapid.SampledFrom(nodes).Draw(t, "of")}
			on, both := rapid.Bool().Draw(t, "on"), p.by != p.of && runs[p.by] && runs[p.of]
			switch rapid.IntRange(0, 2).Draw(t, "what") {
			case 0:
				r.Runs(p.of, on)
				runs[p.of] = on
			case 1:
				r.Suspect(p.by, p.of, on)
				if both && on && !suspects[p] {
					want.Suspicions.Count++
				}
				suspects[p] = on
			case 2:
				r.Declare(p.by, p.of, on)
				if both && on && !declared[p] {
					want.Verdicts.Count++
					mistaken[p] = true
				}
				declared[p] = on
			}
			now += time.Second
			want.Length = now
			add := func(to *time.Duration, holds bool) {
				if holds {
					*to += time.Second
				}
			}
			for _, by := range nodes {
				add(&want.NodeTime, runs[by])
				add(&want.JudgeTime, runs[by])
				for _, of := range nodes {
					p, both := pair{by, of}, by != of && runs[by] && runs[of]
					mistaken[p] = mistaken[p] && declared[p] && both
					add(&want.Suspicions.Watched, both)
					add(&want.Verdicts.Watched, both)
					add(&want.Suspicions.Time, both && suspects[p])
					add(&want.Verdicts.Time, mistaken[p])
				}
			}
		}
		if got := r.Tally(); got != want {
			t.Errorf("tally %+v, want %+v", got, want)
		}
	})
}

func ExampleFormat() {
	fmt.Println(Format(0.12345), Format(52.49), Format(2811.7))
	// Output: 0.123 52.5 2812
}

// TestVerdictsFromTheWarmUp begins the calm while both others hold c failed, and a also holds b failed.
func TestVerdictsFromTheWarmUp(t *testing.T) {
	s := &stage{}
	w := Watch(s, true)
	w.Declare("a", "b", true)
	w.Declare("a", "c", true)
	w.Declare("b", "c", true)
	w.BeginCalm(t.Context())
	s.second = 10
	w.EndCalm(t.Context())
	w.Runs("c", false)
	h, err := w.History(t.Context())
	must(t, err)
	found := !math.IsNaN(Verdict(h)) || Missed(h) != 1
	if found || math.Round(FalseVerdicts(h)) != 360 || fmt.Sprint(h.Absent) != "[c]" {
		t.Errorf("%v, absent: %v; want no detection, one false failure of a judge in 10 s, and c", h.Figures(), h.Absent)
	}
	if !w.Final("c", 0) {
		t.Error("the trial waits for verdicts that stand already")
	}
	s.second = 12
	w.Declare("b", "c", false)
	if h = w.Recorder.History(); !math.IsInf(Verdict(h), 1) || h.Absent != nil {
		t.Errorf("verdict after %v s, absent: %v; want none of both after b has cleared c", Verdict(h), h.Absent)
	}
	s.second = 15
	if w.Declare("b", "c", true); Verdict(w.Recorder.History()) != 5 {
		t.Errorf("verdict after %v s, want the 5 s of b", Verdict(w.Recorder.History()))
	}
}

// TestSuspicionsEnd lets c return at 10 s, while a suspects c, and c suspects b.
func TestSuspicionsEnd(t *testing.T) {
	for name, c := range map[string]struct {
		then         func(*Watcher) // at 15 s
		want, atBest float64
	}{
		"its own ends last":  {func(w *Watcher) { w.Suspect("c", "b", false) }, 5, 5},
		"the suspected dies": {func(w *Watcher) { w.Runs("b", false) }, 5, 5},
		"it dies again":      {func(w *Watcher) { w.Runs("c", false) }, math.Inf(1), 5},
		"one stays":          {func(*Watcher) {}, math.Inf(1), 10},
	} {
		s := &stage{}
		w := Watch(s, false)
		w.Runs("c", false)
		w.Suspect("a", "c", true)
		w.Suspect("c", "b", true)
		w.Suspect("a", "b", true) // the death has not caused it
		s.second = 10
		w.Runs("c", true)
		s.second = 12
		w.Suspect("a", "c", false)
		w.Suspect("a", "c", true) // a new suspicion
		s.second = 15
		c.then(w)
		s.second = 20
		h := w.Recorder.History()
		if got, best := suspicionsEnd(h), suspicionsEnd(h.AtBest()); got != c.want || best != c.atBest {
			t.Errorf("%s: %v s, at best %v s; want %v and %v", name, got, best, c.want, c.atBest)
		}
	}
}

// TestARestartIsNoWithdrawal polls a cluster, as the backends with real processes do.
func TestARestartIsNoWithdrawal(t *testing.T) {
	for who, matrix := range map[gossip.Address][][]int{Monitor: {}, "a": {{}, {0, 0, 1}}} {
		s := &stage{}
		w, all := Watch(s, false), [][]int{{0, 0, 1}, {0, 0, 1}}
		w.Runs("c", false)
		s.second, s.dead, s.matrix = 5, []gossip.Address{"c"}, all
		must(t, w.Look(t.Context()))
		s.second = 60
		w.SawRestart(who)
		for _, s.matrix = range [][][]int{matrix, all} {
			must(t, w.Look(t.Context()))
			if h := w.Recorder.History(); Verdict(h) != 5 || LastSuspicion(h) != 5 {
				t.Errorf("after the restart of %s: %v, want 5 s", who, h.Figures())
			}
		}
	}
}

// The judge a has wrongly declared c failed before its death, so the detection waits only for b.
func TestARestartAfterTheVerdictChangesNoTime(t *testing.T) {
	for _, killedFirst := range []bool{false, true} {
		s := &stage{}
		w := Watch(s, true)
		w.Suspect("a", "c", true)
		w.Declare("a", "c", true)
		w.Runs("c", false)
		s.second = 5
		w.Suspect("b", "c", true)
		w.Declare("b", "c", true)
		for _, who := range []gossip.Address{"a", "a", "b"} {
			s.second += 10
			w.Runs(who, !killedFirst)
			w.Restarted(who)
			w.Runs(who, true)
			if d := w.Recorder.History().Deaths[0]; len(d.Suspicions.By) != 2 || d.Suspicions.By["a"] != 0 {
				t.Errorf("killed first: %t; after a restart of %s, the suspicions are %v", killedFirst, who, d.Suspicions.By)
			}
		}
	}
}

// The new process of a hears of c only after the script has accepted the verdict.
func TestNoLateOpinionUndoesADetection(t *testing.T) {
	s := &stage{}
	w := Watch(s, true)
	w.Runs("c", false)
	w.Restarted("a")
	s.second = 5
	w.Suspect("b", "c", true)
	w.Declare("b", "c", true)
	w.Detected("c")
	for _, suspects := range []bool{true, false} {
		s.second++
		w.Suspect("a", "c", suspects)
		if h := w.Recorder.History(); Verdict(h) != 5 || Missed(h) != 0 {
			t.Errorf("a suspects c: %t: %v, want a verdict after 5 s", suspects, h.Figures())
		}
	}
}

func TestAReturnDoesNotWaitForADeadJudge(t *testing.T) {
	s := &stage{}
	w := Watch(s, true)
	w.Runs("c", false)
	w.Declare("a", "c", true)
	w.Runs("c", true)
	s.second = 2
	w.Runs("a", false)
	s.second = 60
	w.Runs("a", true)
	if w.SawRestart("a"); Return(w.Recorder.History()) != 2 {
		t.Errorf("alive again after %v s, want 2", Return(w.Recorder.History()))
	}
}
