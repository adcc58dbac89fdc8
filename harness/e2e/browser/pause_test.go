package browser

import (
	"context"
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
)

// eventsStop waits for half a second without events. At speed 5, a running simulation has several in that time.
func eventsStop(ctx context.Context, t *testing.T) {
	t.Helper()
	await(ctx, t, "the events stop", `new Promise((done) => {
		const count = () => String(gossip.views.map((v) => v.history.length)), before = count();
		setTimeout(() => done(count() === before), 500);
	})`)
}

// pauseStopsTheSimulation pauses a lab, and then leaves the pause in each possible way.
func pauseStopsTheSimulation(ctx context.Context, t *testing.T, address string) {
	visit(ctx, t, address+"#node=2&speed=5")
	await(ctx, t, "the cluster has a past", `gossip.player.following && gossip.player.t > 4`)
	press(ctx, t, " ")
	eventsStop(ctx, t)
	await(ctx, t, "the badge says so", `/simulation, paused|behind/.test(`+shows("source")+`)`)
	snapshot(ctx, t, "paused.png")
	seeks(ctx, t, evaluate[float64](ctx, t, `gossip.views[0].end`))
	for range 3 {
		count := evaluate[int](ctx, t, `gossip.player.step = gossip.views[0].history.length`)
		press(ctx, t, ".")
		await(ctx, t, "a step goes beyond the end", fmt.Sprintf(`gossip.player.step === %d`, count+1))
	}
	goesOn := func(after string) {
		t.Helper()
		await(ctx, t, "the page follows after "+after, fmt.Sprintf(`gossip.player.following && gossip.player.t > %v &&
			!/paused|behind/.test(%s)`, evaluate[float64](ctx, t, `gossip.views[0].end`)+1, shows("source")))
	}
	press(ctx, t, " ")
	goesOn("Play")
	for _, c := range []struct {
		name, effect string
		act          func()
	}{
		{"a kill", `fate[1] === 1`, func() { onNode(ctx, t, "kill") }},
		{"a test case", `testcase`, func() { click(ctx, t, `[data-do="menu"][data-line="2"]`) }},
		{"a new cluster", `fate[1] === 0`, func() { click(ctx, t, `[data-do="new"]`) }},
	} {
		evaluate[bool](ctx, t, `(window.onkeypress = () => { window.typed = true; }, true)`)
		press(ctx, t, " ")
		if evaluate[bool](ctx, t, `window.typed === true`) {
			t.Fatal("the space bar has also reached the browser, which scrolls the panel under the next click")
		}
		seeks(ctx, t, 1)
		await(ctx, t, "the page says that it is behind", shows("source")+`.includes(' s behind')`)
		snapshot(ctx, t, "paused-behind.png")
		c.act()
		await(ctx, t, c.name+" shows", `gossip.player.following && gossip.player.t !== 1 &&
			gossip.views.every((v) => v.state.`+c.effect+` && v.history.head.`+c.effect+`)`)
		goesOn(c.name)
		evaluate[bool](ctx, t, `(document.activeElement.blur(), true)`) // the space bar would press the button again
	}
	must(t, chromedp.Do(ctx, chromedp.Navigate("about:blank")))
}
