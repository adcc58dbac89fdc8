package browser

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/google/go-cmp/cmp"

	"gossiprpc/harness/internal/lab/server"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/internal/viewer"
)

// runSingle simulates the test case single with seed 3, and returns the run's folder.
func runSingle(t *testing.T, protocol string, nodes int) string {
	t.Helper()
	o := simtest.Options(t, 3)
	o.Protocol, o.Nodes = protocol, nodes
	return simtest.Run(t, o, "single.txt", simtest.Shipped(t, "single.txt")).Folder
}

// linkedView is what a link must restore, and the messages about it.
type linkedView struct {
	Time, Zoom string
	Lanes      bool
	Chosen     [][]int // in each run
	Complaints []string
}

func viewNow(ctx context.Context, t *testing.T) linkedView {
	t.Helper()
	return evaluate[linkedView](ctx, t, afterFrames(`{
		Time: document.getElementById('now').textContent, Chosen: gossip.views.map((v) => v.chosen),
		Zoom: Object.values(gossip.views[0].timeline.window()).map((t) => t.toFixed(1)).join(),
		Lanes: gossip.views[0].timeline.span.open,
		Complaints: [...document.querySelectorAll('#complaints li')].map((li) => li.textContent),
	}`))
}

// ownLink returns the part of the address after #. The page writes it when the user goes to copy it.
func ownLink(ctx context.Context, t *testing.T) string {
	t.Helper()
	return evaluate[string](ctx, t, `(dispatchEvent(new Event('blur')), location.hash)`)
}

// linkToTheEnd plays an exported run to its end, which lies between two milliseconds.
func linkToTheEnd(ctx context.Context, t *testing.T, _ *simulated) {
	path, err := server.Export(t.Context(), runSingle(t, "rr", 4))
	must(t, err)
	page := "file://" + filepath.ToSlash(path)
	visit(ctx, t, page+"#speed=50")
	press(ctx, t, " ")
	await(ctx, t, "the run has played", `!gossip.player.playing && gossip.player.t === gossip.views[0].end`)
	want, link := viewNow(ctx, t), ownLink(ctx, t)
	linked := evaluate[float64](ctx, t, `Number(new URLSearchParams(location.hash.slice(1)).get('t'))`)
	if end := evaluate[float64](ctx, t, `gossip.views[0].end`); linked <= end {
		t.Fatalf("the link has the time %g, and the run ends at %g: the test needs a later one", linked, end)
	}
	visit(ctx, t, page+link)
	if diff := cmp.Diff(want, viewNow(ctx, t)); diff != "" {
		t.Errorf("%s: written -, opened +:\n%s", link, diff)
	}
	visit(ctx, t, fmt.Sprintf("%s#t=%.3f", page, linked+0.001))
	if got := viewNow(ctx, t).Complaints; len(got) != 1 {
		t.Errorf("a millisecond later: the page says %q, want that the run has ended", got)
	}
}

// comparison is the page of two stored runs. The test decides which run loads last.
type comparison struct {
	stories [2][]byte // nil: the server has lost the run
	late    int       // the run that loads last
}

// open opens a link. It calls meanwhile when only the early run has loaded, or has failed to.
func (c comparison) open(ctx context.Context, t *testing.T, link string, meanwhile func()) {
	t.Helper()
	held := make(chan struct{})
	release := sync.OnceFunc(func() { close(held) })
	defer release()
	mux := http.NewServeMux()
	viewer.Serve(mux, func() viewer.PageConfig {
		return viewer.PageConfig{Streams: []viewer.Feed{{NDJSON: "0.ndjson"}, {NDJSON: "1.ndjson"}}}
	})
	for i, story := range c.stories {
		mux.HandleFunc(fmt.Sprintf("GET /%d.ndjson", i), func(w http.ResponseWriter, r *http.Request) {
			if i == c.late {
				<-held
			}
			if story == nil {
				http.NotFound(w, r)
				return
			}
			_, _ = w.Write(story) // an error means that the browser has gone
		})
	}
	srv := httptest.NewServer(viewer.Secure(mux))
	t.Cleanup(srv.Close)
	const answered = `window.gossip && gossip.views[%d].connection.state !== 'opening'`
	load(ctx, t, srv.URL+"/"+link, fmt.Sprintf(answered, 1-c.late))
	viewNow(ctx, t) // the page draws the early run alone
	if meanwhile != nil {
		meanwhile()
	}
	release()
	await(ctx, t, "the late run", fmt.Sprintf(answered, c.late))
}

// linksOfTwoRuns opens links with each run in each place, and with both orders of loading. Counted from the death,
// the run of scrr ends at 13.58 s, and that of brr at 18.27 s. The run of scrr begins earlier.
func linksOfTwoRuns(ctx context.Context, t *testing.T, _ *simulated) {
	stories := map[string][]byte{}
	for _, protocol := range []string{"scrr", "brr"} {
		stories[protocol] = readStory(t, runSingle(t, protocol, 6))
	}
	for _, p := range [][2]string{{"scrr", "brr"}, {"brr", "scrr"}} {
		for late := range 2 {
			c := comparison{[2][]byte{stories[p[0]], stories[p[1]]}, late}
			t.Run(fmt.Sprintf("%s and %s, %s is late", p[0], p[1], p[late]), func(t *testing.T) {
				c.opensOwnLinks(ctx, t)
				c.open(ctx, t, "#t=18.269&protocol="+p[1], nil)
				got := viewNow(ctx, t)
				if diff := cmp.Diff([]string{
					fmt.Sprintf("the link is for %s, but this run uses %s", p[1], p[0]),
					"t is 18.269: this run ends at 18.27 s",
				}, got.Complaints); diff != "" || got.Time != "18.27 s" {
					t.Errorf("a wrong link shows %s, with these messages (want -, got +):\n%s", got.Time, diff)
				}
			})
		}
	}
}

// opensOwnLinks moves about with keys, and opens each link in a new page and in a page that is open already.
func (c comparison) opensOwnLinks(ctx context.Context, t *testing.T) {
	for _, move := range []struct{ name, to, keys string }{
		{"the end", kb.End, ""},
		{"the beginning", kb.Home, ""},
		{"a node", kb.ArrowRight, "nn"},
		{"a zoom that only the longer run reaches", kb.End + kb.ArrowLeft + kb.ArrowLeft, "zzzz"},
	} {
		c.open(ctx, t, "", nil)
		must(t, chromedp.Do(ctx, chromedp.KeyEvent(move.to)))
		press(ctx, t, move.keys)
		want, link := viewNow(ctx, t), ownLink(ctx, t)
		if move.to == kb.End && want.Time != "18.27 s" {
			t.Fatalf("%s is at %s, want 18.27 s", move.name, want.Time)
		}
		c.open(ctx, t, link, nil)
		if diff := cmp.Diff(want, viewNow(ctx, t)); diff != "" {
			t.Errorf("%s in a new page, %s: written -, opened +:\n%s", move.name, link, diff)
		}
		c.open(ctx, t, "", nil)
		evaluate[bool](ctx, t, fmt.Sprintf(`new Promise((done) => {
			addEventListener('hashchange', () => done(true));
			location.hash = %q;
		})`, link))
		if diff := cmp.Diff(want, viewNow(ctx, t)); diff != "" {
			t.Errorf("%s in an open page, %s: written -, opened +:\n%s", move.name, link, diff)
		}
	}
}

// secondRunIsSlowOrLost checks that the first run is of use without the second.
func secondRunIsSlowOrLost(ctx context.Context, t *testing.T, _ *simulated) {
	story := readStory(t, runSingle(t, "scrr", 6))
	check := func(what, time string, complaints ...string) {
		t.Helper()
		if got := viewNow(ctx, t); got.Time != time || !slices.Equal(got.Complaints, complaints) {
			t.Errorf("%s: the page shows %s and says %q, want %s and %q", what, got.Time, got.Complaints, time, complaints)
		}
	}
	both := comparison{[2][]byte{story, readStory(t, runSingle(t, "brr", 6))}, 1}
	for linked, reached := range map[string]string{"5": "5.00 s", "18": "13.58 s"} {
		var want linkedView
		both.open(ctx, t, "#node=3&lanes=all&t="+linked, func() {
			check("before the second run", reached)
			seeks(ctx, t, 7)
			press(ctx, t, "nt") // selects node4, and closes the lanes
			want = viewNow(ctx, t)
		})
		got := viewNow(ctx, t)
		want.Zoom = got.Zoom // the time axis has grown
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("t=%s: the second run has undone what the user did (-):\n%s", linked, diff)
		}
	}
	both.open(ctx, t, "#t=18&zoom=15_18", func() { press(ctx, t, "w") })
	if got := viewNow(ctx, t); got.Time != "18.00 s" || got.Zoom != "-33.8,18.3" {
		t.Errorf("the user has zoomed out: the page is at %s and shows %s, want 18 s and all", got.Time, got.Zoom)
	}
	for late := range 2 {
		comparison{[2][]byte{story, nil}, late}.open(ctx, t, "#t=15", nil)
		check(fmt.Sprintf("the second run is lost, and run %d is late", late+1), "13.58 s",
			"t is 15: this run ends at 13.58 s")
	}
	comparison{}.open(ctx, t, "#t=15", nil)
	check("both runs are lost", "0.00 s")
}

// secondSimulationFails opens a link whose second simulation cannot run. The first must still reach the time.
func secondSimulationFails(t *testing.T, ctx context.Context, address string) {
	visit(ctx, t, address+"compare.html#protocol=rr&other=nosuch&t=20")
	await(ctx, t, "the message, and the first run at 20 s",
		`gossip.complain().some((c) => c.includes('this link cannot run')) && gossip.player.t >= 20`)
}
