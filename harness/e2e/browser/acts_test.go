package browser

import (
	"context"
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
)

// holdActs makes the page's requests wait in window.held. Calling an entry sends its request, and waits for the answer.
const holdActs = `(() => {
	Object.assign(window, { held: [], realFetch: fetch });
	window.fetch = (...request) => new Promise((answer) => held.push(() => realFetch(...request).then(answer)));
	return true;
})()`

// actsAreAnnounced uses the buttons of a lab whose events arrive seconds late. The headline must name each act before
// the lab has got it, and in each frame until the page shows the act.
func actsAreAnnounced(ctx context.Context, t *testing.T, _ *simulated) {
	visit(ctx, t, runLabOnProcesses(t)+"#node=2")
	await(ctx, t, "all have joined", `gossip.views[0].state.formed`)
	evaluate[bool](ctx, t, holdActs)
	for _, c := range []struct{ act, text, effect string }{
		{"kill", "Killing node2 …", `state.fate[1] === 1`},
		{"restart", "Starting node2 again …", `state.fate[1] === 0`},
		{"add", "Adding a node …", `state.n === 6`},
		{"new", "Starting a new cluster …", `state.n !== 6`},
	} {
		if c.act == "kill" || c.act == "restart" {
			onNode(ctx, t, c.act)
		} else {
			click(ctx, t, `[data-do="`+c.act+`"]`)
		}
		says := fmt.Sprintf(`%s === %q`, shows("headline"), c.text)
		await(ctx, t, "before the answer: "+c.text, says)
		snapshot(ctx, t, "under-way-"+c.act+".png")
		evaluate[bool](ctx, t, `(held.pop()(), true)`)
		await(ctx, t, "the text ends: "+c.text, `!(`+says+`)`)
		// The process of a new node starts after its act.
		if !evaluate[bool](ctx, t, `gossip.views[0].`+c.effect+` || gossip.views[0].state.news.act?.what === 'add'`) {
			t.Errorf("%q has gone before the effect", c.text)
		}
		await(ctx, t, "the effect: "+c.text, `gossip.views[0].`+c.effect)
	}
	await(ctx, t, "the new cluster has its nodes", `gossip.views[0].state.order.length > 1`)
	evaluate[bool](ctx, t, `(window.fetch = () => new Promise((_, fail) => { window.fail = fail; }), true)`)
	click(ctx, t, `[data-do="add"]`)
	await(ctx, t, "an act that will fail", shows("headline")+` === 'Adding a node …'`)
	evaluate[bool](ctx, t, `(fail(new Error('no answer')), true)`)
	await(ctx, t, "the error replaces it", shows("said")+` === 'no answer' && !`+shows("headline")+`.includes('Adding')`)
}

// pauseOfAClosedTab pauses a simulated lab in a second tab, and closes that tab.
func pauseOfAClosedTab(ctx context.Context, t *testing.T, _ *simulated) {
	address := runLab(t)
	visit(ctx, t, address)
	second, closeTab := chromedp.NewContext(ctx, chromedp.WithNewWindow(false))
	defer closeTab()
	must(t, chromedp.Do(second, chromedp.Navigate("about:blank")))
	front(second, t)
	if !evaluate[bool](ctx, t, `document.hidden`) {
		t.Fatal("the first tab is not hidden")
	}
	visit(second, t, address)
	press(second, t, " ")
	eventsStop(second, t)
	end := evaluate[float64](second, t, `gossip.views[0].history.finish`)
	closeTab()
	front(ctx, t)
	await(ctx, t, "the first tab runs", fmt.Sprintf(`%s === 'live' && gossip.player.t > %v`, shows("source"), end+1))
}

// pacesKeepTheirOrder pauses a simulated lab and plays on, over a network that delivers the last request first.
func pacesKeepTheirOrder(ctx context.Context, t *testing.T, _ *simulated) {
	visit(ctx, t, runLab(t))
	evaluate[bool](ctx, t, holdActs)
	press(ctx, t, " ")
	await(ctx, t, "the pause is on its way", `held.length === 1`)
	press(ctx, t, "l")
	evaluate[bool](ctx, t, afterFrames("true"))
	evaluate[bool](ctx, t, `(async () => {
		window.fetch = realFetch;
		while (held.length) await held.pop()();
		return true;
	})()`)
	await(ctx, t, "the lab runs", fmt.Sprintf(`%s === 'live' && gossip.player.t > %v`,
		shows("source"), evaluate[float64](ctx, t, `gossip.views[0].end`)+1))
}
