package browser

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"gossiprpc/internal/viewer"
)

// behindALiveRun checks that only the present is called live.
func behindALiveRun(ctx context.Context, t *testing.T, _ *simulated) {
	l := goLive(t)
	l.fromDeath.Store(true)
	l.hub.Put(0, viewer.Run{Version: viewer.Version, Faults: "all", Gossip: 3, Fail: 10})
	l.hub.Put(0, viewer.Node{Name: "node1"})
	l.hub.Put(10*time.Second, viewer.Faults{Down: map[string]string{"node1": "killed"}})
	l.hub.Put(40*time.Second, viewer.Log{})
	for _, fragment := range []string{"", "?reloaded#t=5"} {
		load(ctx, t, l.page+fragment, `window.gossip?.views[0].end >= 40`)
		await(ctx, t, "the badge has the lag", `/^[3-9]\d s behind/.test(`+shows("source")+`)`)
		snapshot(ctx, t, "behind.png")
		must(t, chromedp.Do(ctx, chromedp.Click(`[data-at="source"]`)))
		await(ctx, t, "it leads to the present", shows("source")+` === 'live' && gossip.player.t > 39`)
	}
	press(ctx, t, " ")
	await(ctx, t, "a paused page falls behind", shows("source")+`.includes(' s behind')`)
}

// slowUser starts a test case long before the kill, or after it. The detection takes equally long.
func slowUser(ctx context.Context, t *testing.T, _ *simulated) {
	for _, lines := range []string{
		"menu 1; sleep 30s; kill node4", "kill node4; sleep 30s; menu 1", "menu 2; sleep 30s; kill node3 node4",
	} {
		run := playScript(t, 0, strings.ReplaceAll("cluster 4 brr; await joined; "+lines+"; await results; ", "; ", "\n"))
		visit(ctx, t, serveStream(t, run.story)+"#t=1000&panel=cases")
		want := fmt.Sprintf(`^%.1f s.*since the death · at most .* the test case ran for`, run.outcome.Measures["verdict_s"])
		if got := evaluate[string](ctx, t, afterFrames(shows("results"))); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%s: the result is %q, want %q", lines, got, want)
		}
		snapshot(ctx, t, "slow-user.png")
	}
}

func invalidSettings(ctx context.Context, t *testing.T, _ *simulated) {
	page, err := fs.ReadFile(viewer.Assets(), "index.html")
	must(t, err)
	for _, settings := range []string{`{"streams":`, "null"} {
		mux := http.NewServeMux()
		viewer.Serve(mux, func() viewer.PageConfig { return viewer.PageConfig{} })
		mux.HandleFunc("GET /broken", func(w http.ResponseWriter, _ *http.Request) {
			// An error means that the browser has gone.
			_, _ = io.WriteString(w, strings.Replace(string(page), `id="config">{}`, `id="config">`+settings, 1))
		})
		server := httptest.NewServer(mux)
		t.Cleanup(server.Close)
		load(ctx, t, server.URL+"/broken", `window.gossip`)
		await(ctx, t, "the page says why", `document.getElementById('complaints').innerText.includes('cannot be read')`)
	}
}
