package browser

import (
	"bytes"
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/sim/shown"
	"gossiprpc/internal/viewer"
)

// recordRevival records a case 3 that begins at 50.5 s.
func recordRevival(t *testing.T, typedFirst bool) []byte {
	t.Helper()
	return recordRun(t, func(w *shown.World) {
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
		visit(ctx, t, serveStream(t, stream))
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
		took := evaluate[string](ctx, t, `gossip.views[0].state.results[0].result.seconds.toFixed(1)`)
		if want := "node8 is back: the other nodes knew it " + took + " s after the measurement began."; got != want {
			t.Errorf("the headline says %q, want %q", got, want)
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
