package browser

import (
	"context"
	"math"
	"slices"
	"testing"
	"time"

	"gossiprpc/harness/internal/lab/simfeed"
)

// deafBandEnds checks the timeline's band for the time in which the monitor hears too little. The monitor reports that
// state again when it loses its last node, and when it hears the first one again. Each cut must still have one band.
func deafBandEnds(ctx context.Context, t *testing.T, _ *simulated) {
	cut := func(w *simfeed.World, group ...string) {
		w.Partition(append(group, "monitor"))
		w.Run(15 * time.Second)
	}
	heal := func(w *simfeed.World) {
		w.Heal()
		w.Run(30 * time.Second)
	}
	restart := func(w *simfeed.World) {
		w.Kill("monitor")
		w.Restart("monitor")
	}
	// The first cut begins at 20 s, and the monitor notices it after T_fail, 10 s. A band without an end has To 0.
	type band struct{ From, To float64 }
	for _, c := range []struct {
		name string
		play func(*simfeed.World)
		want []band
	}{
		{"cut from all nodes", func(w *simfeed.World) { cut(w); heal(w) }, []band{{30, 35}}},
		{"cut from most nodes", func(w *simfeed.World) { cut(w, "node1"); heal(w) }, []band{{30, 35}}},
		{"two cuts", func(w *simfeed.World) { cut(w); heal(w); cut(w); heal(w) }, []band{{30, 35}, {75, 80}}},
		{"restart", func(w *simfeed.World) { cut(w); restart(w); heal(w) }, []band{{30, 35}}},
		{"restart without a cut", func(w *simfeed.World) { restart(w); heal(w) }, nil},
		{"the cut goes on", func(w *simfeed.World) { cut(w) }, []band{{30, 0}}},
	} {
		visit(ctx, t, serveStream(t, recordRun(t, c.play)))
		got := evaluate[[]band](ctx, t, `gossip.views[0].history.chronicle.deafness`)
		// The times depend on the heartbeats, which are 1 s apart.
		near := func(a, b band) bool { return math.Abs(a.From-b.From) <= 1 && math.Abs(a.To-b.To) <= 1 }
		if !slices.EqualFunc(got, c.want, near) {
			t.Errorf("%s: the bands are %v, want about %v", c.name, got, c.want)
		}
	}
}
