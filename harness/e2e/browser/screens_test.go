package browser

import (
	"context"
	"fmt"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
)

// atAllSizes calls check on the screens of a phone, a projector and a laptop, and saves a picture of each.
func atAllSizes(ctx context.Context, t *testing.T, name string, check func()) {
	t.Helper()
	for _, size := range [][2]int64{{390, 844}, {1024, 768}, {1440, 900}} {
		must(t, chromedp.Do(ctx, chromedp.EmulateViewport(size[0], size[1])))
		if wide := evaluate[int64](ctx, t, afterFrames(`document.documentElement.scrollWidth`)); wide > size[0] {
			t.Errorf("%s: %d points wide on a screen of %d", name, wide, size[0])
		}
		check()
		snapshot(ctx, t, fmt.Sprintf("%s-%d.png", name, size[0]))
	}
}

// apart is true if no two figures or panels overlap.
const apart = `[...document.querySelectorAll('.heading, .about, .stage > *, .timeline')].map((e) => e.getBoundingClientRect())
	.every((a, i, all) => all.slice(0, i).every((b) =>
		a.top >= b.bottom - 1 || b.top >= a.bottom - 1 || a.left >= b.right - 1 || b.left >= a.right - 1))`

// inView returns a condition: the element has at least this height, and its top and bottom can be seen.
func inView(selector string, height int) string {
	return fmt.Sprintf(`((e, box = e.getBoundingClientRect()) => box.height >= %d && [box.top + 2, box.bottom - 2]
		.every((y) => e.contains(document.elementFromPoint(box.left + box.width / 2, y))))(document.querySelector(%q))`,
		height, selector)
}

func projector(ctx context.Context, t *testing.T, run *simulated) {
	defer func() { must(t, chromedp.Do(ctx, chromedp.EmulateViewport(1440, 900))) }()
	for _, size := range [][2]int64{{1024, 768}, {1280, 720}} {
		must(t, chromedp.Do(ctx, chromedp.EmulateViewport(size[0], size[1])))
		visit(ctx, t, serveStream(t, run.lines)+"#t=25&type=large")
		snapshot(ctx, t, fmt.Sprintf("projector-%d.png", size[0]))
		await(ctx, t, "picture, matrix and strip are in view",
			inView(".ring", 360)+" && "+inView(".matrix", 280)+" && "+inView(".timeline", 60))
		press(ctx, t, "t")
		await(ctx, t, "and so are the lanes",
			inView(".ring", 280)+" && "+inView(".matrix", 150)+" && "+inView(".timeline", 150))
	}
}

func scriptPanel(t *testing.T, ctx context.Context, address string) {
	atAllSizes(ctx, t, "script", func() {
		visit(ctx, t, address+"#script=12-partition")
		await(ctx, t, "ten lines and the button are in view",
			inView(".lab textarea", 180)+" && "+inView(`[data-do="script"]`, 20))
	})
}

func fingerOnTheMatrix(ctx context.Context, t *testing.T, run *simulated) {
	must(t, chromedp.Do(ctx, chromedp.EmulateViewport(390, 844, chromedp.EmulateTouch)))
	defer func() { must(t, chromedp.Do(ctx, chromedp.EmulateViewport(1440, 900))) }()
	visit(ctx, t, serveStream(t, run.lines)+"#t=25")
	evaluate[bool](ctx, t, `(document.querySelector('.matrix').scrollIntoView(), true)`)
	at := evaluate[[2]float64](ctx, t, afterFrames(`(() => {
		const box = document.querySelector('[data-at="matrix"]').getBoundingClientRect();
		const { x, y } = gossip.views[0].matrix.spot({ row: 1, column: 4 });
		return [box.left + x - 9, box.top + y - 9];
	})()`))
	for _, touch := range []input.DispatchTouchEventParams{
		{Type: "touchStart", TouchPoints: []*input.TouchPoint{{X: at[0], Y: at[1]}}},
		{Type: "touchEnd", TouchPoints: []*input.TouchPoint{}},
	} {
		_, err := chromedp.Call(ctx, input.DispatchTouchEvent, touch)
		must(t, err)
	}
	await(ctx, t, "the cell is selected and explained", `gossip.views[0].chosen[0] === 4 &&
		((tip) => !tip.hidden && tip.textContent.startsWith('node2 heard of node5'))(document.getElementById('tip'))`)
	snapshot(ctx, t, "finger.png")
}
