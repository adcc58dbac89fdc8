package browser

import (
	"bytes"
	"context"
	"image/color"
	"image/png"
	"slices"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness/internal/lab/simfeed"
	"gossiprpc/harness/sim"
)

// coloursOfTheLab checks that the lab's picture uses colours as the course does: purple only for the watched node,
// orange only for a suspicion, red only for a verdict, and green only for a return. So does a ring of bars.
func coloursOfTheLab(ctx context.Context, t *testing.T, _ *simulated) {
	discs := serveStream(t, recordRun(t, func(w *simfeed.World) {
		w.Act("partition", []string{"node8"}, "")
		w.Partition([]string{"node8"})
		w.Run(40 * time.Second)
		w.Act("heal", nil, "")
		w.Heal()
		w.Run(20 * time.Second)
	}))
	bars := serveStream(t, simulate(t, 41, func(c *sim.Config) {
		c.Protocol, _ = catalog.ByName("random")
		c.Joined, c.Lean = true, true
	}).lines)
	for address, moments := range map[string]map[string][]string{
		discs: {
			"t=5":         {}, // handshakes
			"t=22":        {}, // a wall and lost calls; node8 has its first suspicion at 22.4 s
			"t=22&node=2": {"watch"},
			"t=32":        {"suspect"},
			"t=55":        {"failed", "suspect"}, // the observers keep their tags
			"t=79":        {"back"},
		},
		bars: {"t=5&node=2": {"watch"}, "t=41": {"failed", "suspect"}, "t=43": {"back", "suspect"}},
	} {
		visit(ctx, t, address+"#theme=light")
		for moment, want := range moments {
			evaluate[bool](ctx, t, `new Promise((done) => {
				gossip.views[0].chosen = [];
				addEventListener('hashchange', () => done(true));
				location.hash = '`+moment+`';
			})`)
			if got := coloursOfThePicture(ctx, t); !slices.Equal(got, want) {
				t.Errorf("%s: the picture has the colours %v, want %v", moment, got, want)
			}
		}
	}
}

// coloursOfThePicture returns the colours with a meaning that a screenshot has within the picture.
func coloursOfThePicture(ctx context.Context, t *testing.T) (names []string) {
	t.Helper()
	box := evaluate[struct{ Left, Top, Right, Bottom float64 }](ctx, t,
		afterFrames(`gossip.views[0].at('ring').getBoundingClientRect().toJSON()`))
	shot, err := chromedp.Run(ctx, chromedp.CaptureScreenshot())
	must(t, err)
	screen, err := png.Decode(bytes.NewReader(shot))
	must(t, err)
	pixels := map[color.Color]int{}
	for y := int(box.Top); y < int(box.Bottom); y++ {
		for x := int(box.Left); x < int(box.Right); x++ {
			pixels[color.RGBAModel.Convert(screen.At(x, y))]++
		}
	}
	for _, name := range []string{"back", "failed", "suspect", "watch"} {
		c := evaluate[[3]uint8](ctx, t, `import('./colours.js').then(({ colours, rgb }) => rgb(colours().`+name+`))`)
		if pixels[color.RGBA{c[0], c[1], c[2], 255}] > 0 {
			names = append(names, name)
		}
	}
	return names
}
