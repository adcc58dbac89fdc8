package browser

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"gossiprpc/harness/sim/shown"
)

// coloursOfTheLab checks that the lab's ring uses colours as the course does: purple only for the watched node, orange
// only for a suspected one, and red only for a verdict.
func coloursOfTheLab(ctx context.Context, t *testing.T, _ *simulated) {
	address := serveStream(t, recordRun(t, func(w *shown.World) {
		w.Act("partition", []string{"node8"}, "")
		w.Partition([]string{"node8"})
		w.Run(40 * time.Second)
	}))
	for moment, want := range map[string][]string{
		"t=5":         {}, // handshakes
		"t=26":        {}, // a wall, lost calls, and a late heartbeat
		"t=26&node=2": {"watch"},
		"t=32":        {"suspect"},
		"t=55":        {"failed"},
	} {
		visit(ctx, t, address+"#theme=light&"+moment)
		got := evaluate[[]string](ctx, t, fmt.Sprintf(`import('./colours.js').then(({ colours, rgb }) => %s)`,
			afterFrames(`(() => {
				const canvas = document.querySelector('[data-at="ring"]');
				const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
				return ['failed', 'suspect', 'watch'].filter((name) => {
					const colour = rgb(colours()[name]);
					for (let i = 0; i < data.length; i += 4) {
						if (data[i + 3] > 200 && colour.every((c, k) => Math.abs(c - data[i + k]) < 28)) return true;
					}
					return false;
				});
			})()`)))
		if !slices.Equal(got, want) {
			t.Errorf("%s: the ring has the colours %v, want %v", moment, got, want)
		}
	}
}
