package browser

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"gossiprpc/harness/internal/lab/simfeed"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/viewer"
)

// drawing is what the picture of a run shows. It has the indices of the nodes with each sign.
type drawing struct {
	Dead, Failed, Back, Aware []int
	Suspecting                []int // the nodes with the tag "8?"
	Says                      string
}

func pictureOf(ctx context.Context, t *testing.T) drawing {
	t.Helper()
	return evaluate[drawing](ctx, t, afterFrames(`(() => {
		const nodes = (selector, note = '') => [...document.querySelectorAll('#runs .node' + selector)]
			.filter((e) => e.querySelector('.note').textContent.startsWith(note))
			.map((e) => e.querySelector('.number').textContent - 1);
		return {
			Dead: nodes('[data-fate]', 'dead'), Failed: nodes('[data-is="failed"]'), Back: nodes('[data-is="back"]', 'back'),
			Aware: nodes('[data-tag="aware"]', '8✓'), Suspecting: nodes('[data-tag="suspects"]', '8?'),
			Says: `+shows("says")+`,
		};
	})()`))
}

// pictureAnswers compares the picture with the state of package viewer, each second from a death to the restart. It
// must show which node died, who suspects it, and what the monitor says.
func pictureAnswers(ctx context.Context, t *testing.T, run *simulated) {
	visit(ctx, t, serveStream(t, run.lines))
	state, next, said := viewer.NewState(), 0, []string{}
	for at := 12500 * time.Millisecond; at < 33*time.Second; at += time.Second {
		for ; run.at[next] <= at; next++ {
			state.Put(run.at[next], run.events[next])
		}
		var suspecting, failed []int
		for by := range 7 {
			if state.Cells[viewer.Pair{By: by, Of: 7}] {
				suspecting = append(suspecting, by)
			}
		}
		if len(state.Failed) > 0 {
			failed = []int{7}
		}
		seeks(ctx, t, at.Seconds())
		got := pictureOf(ctx, t)
		if !slices.Equal(got.Dead, []int{7}) || !slices.Equal(got.Suspecting, suspecting) ||
			!slices.Equal(got.Failed, failed) || (got.Says == "“node8 failed”") != (failed != nil) {
			t.Errorf("at %v the picture has %+v, want tags at %v, and the failed nodes %v", at, got, suspecting, failed)
		}
		said = append(said, got.Says)
		await(ctx, t, "the legend has each sign", `[...document.querySelectorAll('#runs .picture [data-sign]')]
			.every((e) => document.querySelector('.explained [data-sign="' + e.dataset.sign + '"]'))`)
	}
	want := []string{"“All are alive”", "“No verdict on node8 yet”", "“node8 failed”"}
	if said = slices.Compact(said); !slices.Equal(said, want) {
		t.Errorf("the monitor says %q, want %q", said, want)
	}
	seeks(ctx, t, evaluate[float64](ctx, t, `gossip.views[0].history.chronicle.deaths[0].end`)+2)
	await(ctx, t, "the monitor explains the return", shows("grounds")+`.startsWith('It has withdrawn its verdict on node8,')`)
}

// tagsFollowTheLatest kills two nodes one after the other. The tags name the one that has no verdict yet, and then both.
func tagsFollowTheLatest(ctx context.Context, t *testing.T, _ *simulated) {
	visit(ctx, t, serveStream(t, recordRun(t, func(w *simfeed.World) {
		for _, name := range []string{"node7", "node8"} {
			w.Act("kill", []string{name}, "")
			w.Kill(name)
			w.Run(30 * time.Second)
		}
	})))
	verdict := evaluate[float64](ctx, t, `gossip.views[0].history.chronicle.deaths[1].verdict`)
	for at, want := range map[float64]string{verdict - 0.1: "8?", verdict + 0.1: "7–8?"} {
		seeks(ctx, t, at)
		if got := evaluate[string](ctx, t, `String([...new Set([...document.querySelectorAll('#runs [data-tag] rect + *')]
			.map((e) => e.textContent))])`); got != want {
			t.Errorf("at %.1f s the tags are %q, want %q", at, got, want)
		}
	}
}

// overlaps lists the texts and buttons above the figures that cover each other, or that leave the window.
const overlaps = `(() => {
	const parts = [...document.querySelectorAll(':is(#top, .about) :is(h1, h2, p, dt, dd, button)')]
		.filter((e) => e.checkVisibility() && e.textContent).map((e) => [e.textContent, e.getBoundingClientRect()]);
	const meet = (a, b) => a.left < b.right - 1 && b.left < a.right - 1 && a.top < b.bottom - 1 && b.top < a.bottom - 1;
	return parts.length < 8 ? ['only ' + parts.length + ' parts'] : parts.flatMap(([text, box], i) => [
		...box.left < 0 || box.right > innerWidth ? [text + ' leaves the window'] : [],
		...parts.slice(0, i).filter(([, other]) => meet(box, other)).map(([other]) => text + ' covers ' + other),
	]);
})()`

// firstScreen looks at 32 nodes on a phone, on projectors and on a large screen, in both sizes of type. No part of the
// header may cover another, even with a long status. On wide screens, the nodes span half of the window's height.
func firstScreen(ctx context.Context, t *testing.T, _ *simulated) {
	defer func() { must(t, chromedp.Do(ctx, chromedp.EmulateViewport(1440, 900))) }()
	run := simulate(t, 32, func(c *sim.Config) { c.Joined, c.Lean = true, true })
	check := func(name string, also func(look string, width, height int64)) {
		for _, size := range [][2]int64{{390, 844}, {1024, 768}, {1280, 720}, {1920, 1080}} {
			must(t, chromedp.Do(ctx, chromedp.EmulateViewport(size[0], size[1])))
			for _, letters := range []string{"normal", "large"} {
				look := fmt.Sprint(name, "-", size[0], "-", letters)
				if got := evaluate[[]string](ctx, t, afterFrames(overlaps)); len(got) > 0 {
					t.Errorf("%s: %q", look, got)
				}
				also(look, size[0], size[1])
				snapshot(ctx, t, look+".png")
				press(ctx, t, "b")
			}
		}
	}
	visit(ctx, t, serveStream(t, run.lines)+"#t=30")
	check("first", func(look string, width, height int64) {
		got := evaluate[struct{ Nodes, Matrix, Gap float64 }](ctx, t, `(({ ring, matrix, at }) => ({
			Nodes: ring.spot(16).y - ring.spot(0).y + 2 * ring.spot(0).r, Matrix: matrix.layout.side,
			Gap: at('matrix').getBoundingClientRect().left - at('ring').getBoundingClientRect().right,
		}))(gossip.views[0])`)
		if width >= 1280 && (got.Nodes < float64(height)/2 || got.Matrix > got.Nodes || got.Gap < 0) {
			t.Errorf("%s: %+v, want the nodes to span half of the height, and a smaller matrix beside them", look, got)
		}
	})
	l := goLive(t)
	last := l.feed(run, 0, 5*time.Second, "")
	l.hub.Put(last, viewer.EndOfRun{Verdict: "unknown", Text: strings.Repeat("the cluster has broken down: ", 4)})
	visit(ctx, t, l.page)
	await(ctx, t, "the status is long", shows("source")+`.length > 100`)
	check("status", func(string, int64, int64) {})
}

// panelsWhenAsked opens and closes the panels and the lanes by keys, by clicks and by links.
func panelsWhenAsked(ctx context.Context, t *testing.T, run *simulated) {
	address := serveStream(t, run.lines)
	const open = `[...document.querySelectorAll('[data-panel]')].filter((e) => e.checkVisibility())
		.map((e) => e.dataset.panel).concat(gossip.views[0].timeline.lanes.length ? 'lanes' : []).join(' ')`
	expect := func(after, want string) {
		t.Helper()
		if got := evaluate[string](ctx, t, afterFrames(open)); got != want {
			t.Errorf("after %q the page shows %q, want %q", after, got, want)
		}
	}
	for _, link := range [][2]string{
		{"node=8", "node"},
		{"node=8&panel=none", ""},
		{"panel=log&lanes=all", "log lanes"},
		{"zoom=20_30", "lanes"},
		{"t=25", ""},
	} {
		visit(ctx, t, address+"#"+link[0])
		expect(link[0], link[1])
	}
	for _, step := range [][2]string{
		{"2", "cases"},
		{"4", "table"},
		{"4", ""},
		{"n", "node"},
		{kb.Escape, ""},
		{"3", "log"},
		{kb.Escape, ""},
		{"t", "lanes"},
		{"t", ""},
		{"z", "lanes"},
		{"tn", "node"},
	} {
		press(ctx, t, step[0])
		expect(step[0], step[1])
	}
	must(t, chromedp.Do(ctx, chromedp.Click(`[data-at="close"]`)))
	expect("the cross", "")
	await(ctx, t, "the focus goes to the panel's button, and the address says that it is closed",
		`document.activeElement.dataset.tab === 'node' && /node=1&panel=none$/.test(location.hash)`)
}

// monitorKilled checks that a dead monitor says nothing, and that no node is blamed for its silence.
func monitorKilled(ctx context.Context, t *testing.T, _ *simulated) {
	visit(ctx, t, serveStream(t, recordRun(t, func(w *simfeed.World) {
		w.Act("kill", []string{"monitor"}, "")
		w.Kill("monitor")
		w.Run(15 * time.Second)
		w.Act("restart", []string{"monitor"}, "")
		w.Restart("monitor")
		w.Run(5 * time.Second)
	})))
	if got := seeks(ctx, t, 34); !strings.HasPrefix(got, "The monitor was killed.") {
		t.Errorf("the headline says %q", got)
	}
	await(ctx, t, "the picture has a dead monitor", shows("verdict")+`.trim() === 'The monitor is dead' &&
		document.querySelector('#runs .monitor[data-fate]') && !/silent/.test(`+shows("ring")+`)`)
	seeks(ctx, t, 39)
	await(ctx, t, "it is back", shows("says")+` === '“All are alive”' && !document.querySelector('.monitor[data-fate]')`)
}

// nodesWithoutNumbers checks what the discs show if the nodes are not called node1, node2 and so on.
func nodesWithoutNumbers(ctx context.Context, t *testing.T, _ *simulated) {
	for names, want := range map[string]string{
		"cluster_node_7 cluster_node_12": "7 cluster_node_7, 12 cluster_node_12",
		"10.0.0.5:5000 10.0.0.6:5001":    "1 10.0.0.5:5000, 2 10.0.0.6:5001",
		"[fd00::7]:5000 [fd00::a]:5001":  "1 [fd00::7]:5000, 2 [fd00::a]:5001",
		"fd00::7 fd00::a1":               "1 fd00::7, 2 fd00::a1",
		"web1 db1":                       "1 web1, 2 db1",
	} {
		stream := bytes.NewBufferString(`{"t":0,"k":"run","version":1,"source":"monitor","fail":10}` + "\n")
		for i, name := range strings.Fields(names) {
			fmt.Fprintf(stream, `{"t":0,"k":"node","i":%d,"name":%q}`+"\n", i, name)
		}
		load(ctx, t, serveStream(t, stream.Bytes()), `window.gossip?.views[0].state?.n > 0`)
		if got := evaluate[string](ctx, t, afterFrames(`[...document.querySelectorAll('#runs .node')]
			.map((e) => e.querySelector('.number').textContent + ' ' + e.lastChild.textContent).join(', ')`)); got != want {
			t.Errorf("the picture has %q, want %q", got, want)
		}
	}
}
