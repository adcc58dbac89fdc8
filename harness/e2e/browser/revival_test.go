package browser

import (
	"bytes"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/internal/lab/simfeed"
	"gossiprpc/internal/viewer"
)

// recordRevival records a case 3 that begins at 50.5 s.
func recordRevival(t *testing.T, typedFirst bool) []byte {
	t.Helper()
	return recordRun(t, func(w *simfeed.World) {
		w.Act("kill", []string{"node8"}, "")
		w.Kill("node8")
		w.Run(30 * time.Second)
		if typedFirst {
			w.Run(500 * time.Millisecond)
			w.Type("3")
		}
		w.Act("restart", []string{"node8"}, "")
		w.Restart("node8")
		if !typedFirst {
			w.Run(500 * time.Millisecond)
			w.Type("3")
		}
		w.Run(20 * time.Second)
	})
}

// revivalIsShown compares the page with each count of the monitor during case 3, and then with the result.
func revivalIsShown(ctx context.Context, t *testing.T, _ *simulated) {
	for _, typedFirst := range []bool{true, false} {
		stream, counts := recordRevival(t, typedFirst), 0
		visit(ctx, t, serveStream(t, stream)+"#panel=node")
		for line := range bytes.Lines(stream) {
			at, event, err := viewer.ReadLine(line)
			must(t, err)
			if c, ok := event.(viewer.Case); ok && len(c.Returns) > 0 {
				counts++
				showsReturn(ctx, t, at, c.Returns[0])
			}
		}
		if got := seeks(ctx, t, 50.7); !strings.Contains(got, "is back") {
			t.Errorf("just after the restart the headline says %q", got)
		}
		if counts < 3 {
			t.Errorf("the stream has %d counts, want one for each of three rounds", counts)
		}
		got := seeks(ctx, t, 70)
		want := "node8 is back: the other nodes knew it " + sinceRestart(t, stream) + " after the monitor saw it."
		if got != want {
			t.Errorf("the headline says %q, want %q", got, want)
		}
		if got := pictureOf(ctx, t); len(got.Aware) != 7 {
			t.Errorf("after the result the picture has %+v, want a tick at all other nodes", got)
		}
	}
	// Earlier releases did not store who knows.
	old := regexp.MustCompile(`,"returns":.*\]`).ReplaceAll(recordRevival(t, false), nil)
	visit(ctx, t, serveStream(t, old))
	if got := seeks(ctx, t, 53); got != "A failed node is back. The monitor waits until the other nodes know it." {
		t.Errorf("without counts the headline says %q", got)
	}
}

func showsReturn(ctx context.Context, t *testing.T, at time.Duration, back viewer.Return) {
	t.Helper()
	want := fmt.Sprintf("%d of 7 nodes know that node8 is back.", len(back.Aware))
	if got := seeks(ctx, t, at.Seconds()+0.001); !strings.HasPrefix(got, want) {
		t.Fatalf("at %v the headline says %q, want %q", at, got, want)
	}
	snapshot(ctx, t, fmt.Sprintf("return-%d.png", len(back.Aware)))
	if got := pictureOf(ctx, t); !slices.Equal(got.Aware, back.Aware) || !slices.Equal(got.Back, []int{back.Node}) {
		t.Errorf("at %v the picture has %+v, want %+v", at, got, back)
	}
	missing := evaluate[string](ctx, t, `gossip.views[0].at('node-parts').firstChild.textContent`)
	for _, i := range back.Unaware {
		if !strings.Contains(missing, fmt.Sprint("node", i+1)) {
			t.Errorf("at %v the panel lacks node%d: %q", at, i+1, missing)
		}
	}
	if got := strings.Count(missing, "node"); got != len(back.Unaware) {
		t.Errorf("at %v the panel names %d nodes, want %d: %q", at, got, len(back.Unaware), missing)
	}
}

// momentsOf returns the times of the events of a stream that pass a test.
func momentsOf(t *testing.T, stream []byte, wanted func(viewer.Event) bool) (times []float64) {
	t.Helper()
	for line := range bytes.Lines(stream) {
		at, event, err := viewer.ReadLine(line)
		must(t, err)
		if wanted(event) {
			times = append(times, at.Seconds())
		}
	}
	return times
}

// sinceRestart returns the time from the restart in a stream to the end of its test case, as the page writes it.
func sinceRestart(t *testing.T, stream []byte) string {
	t.Helper()
	times := momentsOf(t, stream, func(e viewer.Event) bool {
		act, _ := e.(viewer.Act)
		step, _ := e.(viewer.Case)
		return act.What == "restart" || step.What == viewer.CaseEnds
	})
	if len(times) != 2 {
		t.Fatalf("a restart and a result at %v, want one of each", times)
	}
	return fmt.Sprintf("%.1f s", times[1]-times[0])
}

// timeSinceTheRestart checks that the time beside the limit does not include how long the user took. The user starts
// the test case before the kill, or only when the news has spread.
func timeSinceTheRestart(ctx context.Context, t *testing.T, _ *simulated) {
	for _, early := range []bool{true, false} {
		stream := recordRun(t, func(w *simfeed.World) {
			if early {
				w.Type("3")
			}
			w.Act("kill", []string{"node8"}, "")
			w.Kill("node8")
			w.Run(30 * time.Second)
			w.Act("restart", []string{"node8"}, "")
			w.Restart("node8")
			w.Run(20 * time.Second)
			if !early {
				w.Type("3")
			}
			w.Run(time.Second)
		})
		want := sinceRestart(t, stream)
		if !early {
			want = "at most " + want
		}
		visit(ctx, t, serveStream(t, stream)+"#t=70.5&panel=cases")
		result := evaluate[string](ctx, t, afterFrames(shows("results")))
		press(ctx, t, "3")
		log := evaluate[string](ctx, t, afterFrames(shows("log")))
		if !strings.HasPrefix(result, want+"a return") ||
			!strings.Contains(result, "since the monitor noticed the return · at most 27.0 s") ||
			!strings.Contains(log, "a return, "+want+" after the monitor noticed it") {
			t.Errorf("the result is %q and the log %q, want %s in both", result, log, want)
		}
	}
}

// nextChangeFollowsTheNews presses "Next change" from a restart on. It must stop whenever the count of case 3 rises.
// Without a test case, it must stop as the suspicions end.
func nextChangeFollowsTheNews(ctx context.Context, t *testing.T, run *simulated) {
	stops := func(of string) []int {
		return slices.Compact(evaluate[[]int](ctx, t, `(() => {
			const [{ history }] = gossip.views, seen = [];
			gossip.seek(history.chronicle.deaths[0].end);
			for (let i = 0; i < 20; i++) {
				document.getElementById('next').click();
				const state = history.at(gossip.player.t);
				seen.push(`+of+`);
			}
			return seen.filter((n) => n !== undefined);
		})()`))
	}
	stream := recordRevival(t, true)
	var want []int
	momentsOf(t, stream, func(e viewer.Event) bool {
		if c, ok := e.(viewer.Case); ok && len(c.Returns) > 0 && len(c.Returns[0].Aware) > 0 {
			want = append(want, len(c.Returns[0].Aware))
		}
		return false
	})
	visit(ctx, t, serveStream(t, stream))
	got := stops(`state.testcase?.returns?.[0].aware.length || undefined`)
	if want = slices.Compact(want); len(want) < 3 || !slices.Equal(got, want) {
		t.Errorf("it stops when %v nodes know, want %v", got, want)
	}
	visit(ctx, t, serveStream(t, run.lines))
	if got := stops(`state.count[7]`); len(got) < 3 {
		t.Errorf("without a test case it stops when %v observers suspect the node, want several steps", got)
	}
}
