package course

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"math"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/docs/tutorial"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/experiments/sweep"
	"gossiprpc/harness/internal/lab/websim"
	"gossiprpc/harness/internal/replay"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

var rewrite = flag.Bool("rewrite", false, "measure all answers, and write them to the lessons and to TUTORIAL.md")

const (
	seeds    = 12 // runs of each variant
	lessons  = "../../../docs/tutorial/"
	outdated = "if that is intended, run: go test ./harness/e2e/course -rewrite"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestAnswers checks that each variant has the stored answers with all seeds, and that it agrees with the lesson's
// claims. With -rewrite it stores the answers.
func TestAnswers(t *testing.T) {
	needs.Seconds(t) // it takes a minute, but CI must notice a stale answer
	lessons, err := tutorial.Lessons()
	must(t, err)
	t.Cleanup(func() { checkManual(t, lessons) }) // after all lessons
	for i, l := range lessons {
		t.Run(l.Name, func(t *testing.T) {
			t.Parallel()
			if *rewrite {
				lessons[i] = measureAnew(t, l)
			} else {
				checkAnswers(t, l)
			}
		})
	}
}

func checkAnswers(t *testing.T, l tutorial.Lesson) {
	for i, v := range l.Variants {
		runs := measure(t, l, v)
		for _, m := range l.Measures {
			var got []float64
			for _, r := range runs {
				got = append(got, r.got[m])
			}
			if stored := v.Answers[m]; !slices.Equal(got, stored) {
				t.Errorf("%s | %s: measured %g, stored %g; %s", v.Name(), m, got, stored, outdated)
			}
		}
		if got := runs[0].nodes[l.Measures[0]]; i == l.Played && l.Predict == "nodes" && !slices.Equal(got, l.Nodes) {
			t.Errorf("nodes: measured %v, stored %v; %s", got, l.Nodes, outdated)
		}
	}
}

// measureAnew replaces the answers in a lesson's file, and returns the new lesson.
func measureAnew(t *testing.T, l tutorial.Lesson) tutorial.Lesson {
	const section = "-- answers --\n"
	text := testfile.Read(t, lessons+l.File)
	text, _, _ = bytes.Cut(text, []byte(section))
	text = append(text, section...)
	for i, v := range l.Variants {
		runs := measure(t, l, v)
		for _, m := range l.Measures {
			text = fmt.Appendf(text, "%s | %s:", v.Name(), m)
			for _, r := range runs {
				text = fmt.Appendf(text, " %g", r.got[m])
			}
			text = append(text, '\n')
		}
		if i == l.Played && l.Predict == "nodes" {
			text = fmt.Appendf(text, "nodes: %s\n", strings.Join(runs[0].nodes[l.Measures[0]], " "))
		}
	}
	l, err := tutorial.Parse(l.File, text)
	must(t, err)
	must(t, os.WriteFile(lessons+l.File, text, 0o644))
	return l
}

// simulate runs a script with the seeds from 1 on, as gossiprpc measure does.
func simulate(t *testing.T, file, script string) []scenario.Outcome {
	t.Helper()
	s, err := sweep.New([]string{fmt.Sprint("REPEAT=", seeds)}, file, []byte(script), nil)
	must(t, err)
	must(t, s.Play(t.Context(), terminal.On(io.Discard), t.TempDir()))
	return s.Points[0].Outcomes
}

// measure simulates a variant. It also runs each seed in the page's simulator, which must find the same. Each run
// must pass without a note.
func measure(t *testing.T, l tutorial.Lesson, v tutorial.Variant) (runs []*reader) {
	t.Helper()
	for i, out := range simulate(t, l.File, v.Script) {
		r := watch(t, v, i+1)
		if want := replay.End(string(harness.Pass), nil, out.Measures); !reflect.DeepEqual(r.end, want) {
			t.Fatalf("%s, seed %d: the page ends with %+v, want %+v", v.Name(), i+1, r.end, want)
		}
		if got := out.Measures[columns[mended]]; slices.Contains(l.Measures, mended) &&
			math.Abs(got-r.got[mended]) > 0.01 {
			t.Errorf("%s, seed %d: %s: measured %g, but the page shows %g", v.Name(), i+1, mended, got, r.got[mended])
		}
		for name, column := range columns {
			if value, ok := out.Measures[column]; ok && column == messages {
				r.got[name] = value * 3 * float64(len(r.state.Nodes))
			} else if ok {
				r.got[name] = value
			}
		}
		if deaths := out.History.Deaths; slices.Contains(l.Measures, unanimous) {
			r.got[unanimous] = deaths[len(deaths)-1].Suspicions.Last().Seconds()
		}
		checkClaims(t, l, v, i+1, r.got)
		runs = append(runs, r)
	}
	return runs
}

// watch runs a variant in the page's simulator.
func watch(t *testing.T, v tutorial.Variant, seed int) *reader {
	t.Helper()
	r := newReader()
	cluster := websim.New(r.put)
	for _, act := range []map[string]any{{"do": "new", "seed": seed}, {"do": "script", "text": v.Script}} {
		text, err := json.Marshal(act)
		must(t, err)
		must(t, cluster.Act(text))
	}
	for cluster.Playing() {
		cluster.Advance(time.Second)
	}
	return r
}

// checkClaims rounds the measures of a run, and checks the lesson's claims.
func checkClaims(t *testing.T, l tutorial.Lesson, v tutorial.Variant, seed int, got measures) {
	t.Helper()
	for m, value := range got {
		got[m] = math.Round(10*value) / 10
	}
	for _, m := range l.Measures {
		if _, ok := got[m]; !ok {
			t.Fatalf("%s, seed %d: %s: nothing was measured", v.Name(), seed, m)
		}
	}
	for _, c := range l.Claims {
		if value, ok := got[c.Measure]; c.Covers(v) && (!ok || value < c.Least || value > c.Most) {
			t.Errorf("%s, seed %d: %s: %g, the lesson claims %g to %g",
				v.Name(), seed, c.Measure, value, c.Least, c.Most)
		}
	}
}
