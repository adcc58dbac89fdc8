package browser

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"gossiprpc/internal/needs"
)

// TestMoreTabsThanConnections opens the page more often than a browser opens connections to one host,
// in tabs of one window and in windows of their own. Each must show the whole run when it is in front.
func TestMoreTabsThanConnections(t *testing.T) {
	needs.Minutes(t)
	program := chromium(t)
	run := simulate(t, 4, nil)
	ctx, cancel := context.WithTimeout(t.Context(), 4*patience)
	defer cancel()
	ctx, closeBrowser := open(ctx, t, program)
	defer closeBrowser()
	l := goLive(t)
	l.feed(run, 0, 15*time.Second, "")

	tabs := []context.Context{ctx}
	for len(tabs) < 10 {
		tab, closeTab := chromedp.NewContext(ctx, chromedp.WithNewWindow(len(tabs) > 3))
		defer closeTab()
		must(t, chromedp.Do(tab, chromedp.Navigate("about:blank")))
		tabs = append(tabs, tab)
	}
	for _, tab := range tabs {
		front(tab, t)
		visit(tab, t, l.page)
	}
	last := l.feed(run, 15*time.Second, 2*time.Minute, "")
	for i, tab := range tabs {
		front(tab, t)
		await(tab, t, fmt.Sprintf("tab %d shows the end", i+1),
			fmt.Sprintf(`gossip.views[0].history.head.t >= %v`, last.Seconds()))
		if n := evaluate[int](tab, t, `gossip.views[0].history.length`); n != len(run.events) {
			t.Errorf("tab %d has %d events, want each of the %d once", i+1, n, len(run.events))
		}
		if n := l.hub.Watchers(); n > 5 {
			t.Errorf("%d streams are open: a browser could not load one more page", n)
		}
	}
}

// front brings a tab to the front of its window.
func front(tab context.Context, t *testing.T) {
	t.Helper()
	_, err := chromedp.Call(tab, page.BringToFront, cdp.Empty{})
	must(t, err)
}
