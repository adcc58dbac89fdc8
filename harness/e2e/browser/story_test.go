package browser

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"gossiprpc/harness/internal/lab/simfeed"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/internal/viewer"
)

// recordRun returns the stream of a simulated run of brr with 8 nodes.
func recordRun(t *testing.T, play func(*simfeed.World)) []byte {
	t.Helper()
	c := simtest.Config(t, "brr")
	c.Nodes, c.Seed = 8, 5
	var lines []byte
	w, err := simfeed.New(c, func(at time.Duration, e viewer.Event) {
		var err error
		lines, err = viewer.AppendLine(lines, at, e)
		must(t, err)
	})
	must(t, err)
	w.Run(20 * time.Second)
	play(w)
	return lines
}

// seeks goes to a time, and returns what the headline says then.
func seeks(ctx context.Context, t *testing.T, at float64) string {
	t.Helper()
	evaluate[bool](ctx, t, fmt.Sprintf(`(gossip.seek(%f), true)`, at))
	return evaluate[string](ctx, t, afterFrames(shows("headline")))
}

// partedRing checks that a partition parts the ring, and that lost messages end at the cut. The
// groups are not neighbours in the protocol's ring.
func partedRing(ctx context.Context, t *testing.T, _ *simulated) {
	run := recordRun(t, func(w *simfeed.World) {
		half := strings.Fields("node2 node4 node6 node8")
		w.Act("partition", half, "")
		w.Partition(half)
		w.Run(40 * time.Second)
		w.Act("heal", nil, "")
		w.Heal()
		w.Run(10 * time.Second)
	})
	visit(ctx, t, serveStream(t, run)+"#t=24")
	if got := seeks(ctx, t, 24.5); !strings.HasPrefix(got, "node2, node4, node6 and node8 were cut off from the monitor.") {
		t.Errorf("the headline says %q", got)
	}
	// A call is drawn for a second until it is lost.
	seeks(ctx, t, evaluate[float64](ctx, t, `[...gossip.views[0].state.calls.values()].find((c) => c.cut).at + 1`))
	got := evaluate[struct{ Mixed, Lost, Across int }](ctx, t, `(() => {
		const { ring: { picture }, state } = gossip.views[0], [wall] = picture.walls;
		const beyond = (e, { e: x, f: y } = e.transform.baseVal[0].matrix) => x * wall.to[0] + y * wall.to[1] - wall.at;
		const of = (i) => beyond(picture.svg.querySelector('[data-name="' + state.name(i) + '"]')) > 0;
		const lost = [...picture.svg.querySelectorAll('.call [data-sign="unanswered"]')];
		return {
			Mixed: state.order.filter((i) => of(i) !== (i % 2 === 1)).length, Lost: lost.length,
			Across: lost.filter((sign) => Math.abs(beyond(sign)) > 3).length,
		};
	})()`)
	if got.Mixed > 0 || got.Lost == 0 || got.Across > 0 {
		t.Errorf("%+v: want no node on the wrong side, some lost calls, and none that ends elsewhere", got)
	}
	evaluate[bool](ctx, t, `(gossip.views[0].choose(gossip.views[0], 1, false), true)`)
	await(ctx, t, "Why has the time of the cut",
		shows("node-facts")+`.includes('cut off from 4 nodes and the monitor since 20.00 s')`)
	snapshot(ctx, t, "partition.png")
	seeks(ctx, t, 59)
	await(ctx, t, "the times count from the cut", `/first suspicion \d.* after the cut/.test(`+shows("node-parts")+`)`)
	if got := seeks(ctx, t, 69); !strings.Contains(got, "back: declared alive") {
		t.Errorf("after the cut the headline says %q", got)
	}
}

// oneFirstSuspicion checks that the log has one first suspicion of a node, and that it is the one
// in the monitor's result.
func oneFirstSuspicion(ctx context.Context, t *testing.T, run *simulated) {
	visit(ctx, t, serveStream(t, run.lines))
	got := evaluate[struct {
		Entries           int
		InLog, Why, Known float64
	}](ctx, t, `(() => {
		const { chronicle, head } = gossip.views[0].history;
		const entries = chronicle.entries.filter((e) => e.kind === 'suspicion' && e.node === 7);
		const [death] = chronicle.deaths;
		return { Entries: entries.length, InLog: entries[0].t - death.at, Why: death.first - death.at,
			Known: head.results[0].result.first_suspicion_s };
	})()`)
	if got.Entries != 1 || got.InLog != got.Why || got.Why-got.Known > 0.01 || got.Known-got.Why > 0.01 {
		t.Errorf("%+v: want one entry, and equal times", got)
	}
}

// headlineFollows checks what the headline says from the death of a node until its return.
func headlineFollows(ctx context.Context, t *testing.T, run *simulated) {
	visit(ctx, t, serveStream(t, run.lines))
	times := evaluate[[]float64](ctx, t, `(() => {
		const [death] = gossip.views[0].history.chronicle.deaths;
		return [death.at - 0.5, death.at + 0.5, death.first + 0.01, death.verdict + 0.01, death.end + 0.001, 1000];
	})()`)
	for i, want := range []string{
		"All 8 nodes are alive.",
		"node8 was killed. No observer has timed out so far",
		"node8 was killed. 1 of 7 observers suspect it.",
		"node8 was declared failed 17.7 s after the death.",
		"node8 was started again. The monitor still considers it failed.",
		"node8 is back: declared alive 3 ms after it was started again.",
	} {
		if got := seeks(ctx, t, times[i]); !strings.HasPrefix(got, want) {
			t.Errorf("at %.1f s the headline says %q, want %q", times[i], got, want)
		}
	}
}

// menuAtTheNode opens the menu of a node by a right click and by keys.
func menuAtTheNode(ctx context.Context, t *testing.T, _ *simulated) {
	menu := `document.querySelector('.acts')`
	evaluate[bool](ctx, t, `(gossip.seek(10), true)`)
	evaluate[bool](ctx, t, `(() => {
		const canvas = document.querySelector('[data-at="ring"]'), box = canvas.getBoundingClientRect();
		const { x, y } = gossip.views[0].ring.spot(2);
		return !canvas.dispatchEvent(new MouseEvent('contextmenu',
			{ button: 2, clientX: box.left + x, clientY: box.top + y, bubbles: true, cancelable: true }));
	})()`)
	await(ctx, t, "a right click opens the menu", `!`+menu+`.hidden && `+menu+`.firstChild.textContent === 'node3'`)
	press(ctx, t, kb.Escape)
	must(t, chromedp.Do(ctx, chromedp.Focus(`[data-at="ring"]`)))
	press(ctx, t, kb.ArrowRight+kb.Enter)
	await(ctx, t, "and so does Enter", `!`+menu+`.hidden && document.activeElement.dataset.do === 'kill'`)
	press(ctx, t, kb.Escape)
	await(ctx, t, "Escape closes it", menu+`.hidden && document.activeElement.dataset.at === 'ring'`)
}

// deafMonitor checks that the page says how many nodes the monitor hears, and why it declares none
// failed.
func deafMonitor(ctx context.Context, t *testing.T, _ *simulated) {
	run := recordRun(t, func(w *simfeed.World) {
		w.Act("partition", []string{"monitor"}, "")
		w.Partition([]string{"monitor"})
		w.Run(20 * time.Second)
	})
	visit(ctx, t, serveStream(t, run)+"#node=3")
	const want = "The monitor hears none of 8 nodes. It is cut off from them, so it declares no node failed."
	if got := seeks(ctx, t, 39); got != want {
		t.Errorf("the headline says %q, want %q", got, want)
	}
	await(ctx, t, "and so does Why", shows("node-head")+`.includes('The monitor hears none of 8 nodes.')`)
}

// lastRow checks that all letters of the large type have 24 pixels or more on a projector, that the
// results fit into their panel, and that terms are explained.
func lastRow(ctx context.Context, t *testing.T, run *simulated) {
	defer func() { must(t, chromedp.Do(ctx, chromedp.EmulateViewport(1440, 900))) }()
	address := serveStream(t, run.lines)
	for _, look := range []struct {
		width, height int64
		address       string
	}{{1920, 1080, "#t=45&type=large"}, {1280, 720, "#t=45"}} {
		must(t, chromedp.Do(ctx, chromedp.EmulateViewport(look.width, look.height)))
		visit(ctx, t, address+look.address)
		for _, tab := range []string{"node", "cases", "log", "table"} {
			got := evaluate[struct {
				Small []string
				Wide  bool
			}](ctx, t, `(gossip.views[0].panels.show('`+tab+`'), `+afterFrames(`(() => {
				const panel = document.querySelector('[data-panel="`+tab+`"]');
				const size = (e) => parseFloat(getComputedStyle(e).fontSize) * (e.getScreenCTM?.().a ?? 1);
				const texts = [...document.querySelectorAll('body *')].filter((e) => e.checkVisibility() &&
					!e.matches('.sign, .unseen') && [...e.childNodes].some((n) => n.nodeType === 3 && n.textContent.trim()));
				return { Small: texts.filter((e) => size(e) < 24).map((e) => e.className + ' ' + e.textContent.slice(0, 20)),
					Wide: panel.scrollWidth > panel.clientWidth || document.documentElement.scrollWidth > innerWidth };
			})()`)+`)`)
			if got.Wide || look.width == 1920 && len(got.Small) > 0 {
				t.Errorf("%d pixels, %s: too wide %v, too small %q", look.width, tab, got.Wide, got.Small)
			}
		}
		letter := evaluate[float64](ctx, t, `import('./colours.js').then(({ colours }) => colours().letter)`)
		if look.width == 1920 && letter < 24 {
			t.Errorf("the letters of the figures have %v pixels", letter)
		}
		snapshot(ctx, t, fmt.Sprintf("row-%d.png", look.width))
	}
	// A page without focus has no focus events.
	focused := func(enabled bool) {
		must(t, chromedp.Do(ctx, chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
			_, err := chromedp.Call(ctx, emulation.SetFocusEmulationEnabled,
				emulation.SetFocusEmulationEnabledParams{Enabled: enabled})
			return err
		})))
	}
	focused(true)
	defer focused(false)
	must(t, chromedp.Do(ctx, chromedp.Focus(`[data-at="timeout"]`)))
	await(ctx, t, "the focus explains T_fail", `((tip) =>
		/this long without a sign of life/.test(tip.textContent) && !tip.hidden)(document.getElementById('tip'))`)
	press(ctx, t, "s")
	await(ctx, t, "the other settings are explained", `gossip.views[0].at('settings').checkVisibility() &&
		/longest time from the death.*timeout starts\s*when a heartbeat arrives/s.test(`+shows("settings")+`)`)
}
