package browser

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"gossiprpc/internal/testfile"
)

// losingProxy serves a page, but aborts the requests for one file during the first loads. It counts the loads.
func losingProxy(t *testing.T, page, file string, losses int32) (*http.ServeMux, string, *atomic.Int32) {
	t.Helper()
	target, err := url.Parse(page)
	must(t, err)
	mux, proxy, loads := http.NewServeMux(), httputil.NewSingleHostReverseProxy(target), new(atomic.Int32)
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == target.Path {
			loads.Add(1)
		}
		if r.URL.Path == target.Path+file && loads.Load() <= losses {
			panic(http.ErrAbortHandler)
		}
		r.URL.Path = r.URL.Path[len(target.Path):]
		proxy.ServeHTTP(w, r)
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return mux, server.URL + target.Path, loads
}

// recoversFromLostFiles loses the first script, an imported script and a style sheet.
func recoversFromLostFiles(ctx context.Context, t *testing.T, page string) {
	for _, file := range []string{"app.js", "state.js", "picture.css"} {
		_, address, loads := losingProxy(t, page, file, 1)
		visit(ctx, t, address+"#node=2")
		await(ctx, t, "the link still holds", `gossip.views[0].chosen[0] === 1`)
		if n := loads.Load(); n < 2 {
			t.Errorf("without %s, the page was loaded %d times, want a reload", file, n)
		}
	}
}

// filesOfTheHost serves a site as a web host does that adds its own scripts to each page. The page's policy blocks the
// script of another origin, and the other one is missing.
func filesOfTheHost(ctx context.Context, t *testing.T, site string) {
	page := testfile.Read(t, filepath.Join(site, "index.html"))
	other := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(other.Close)
	added := `<script src="` + other.URL + `/count.js"></script><script src="/host/count.js"></script></body>`
	var loads atomic.Int32
	mux := http.NewServeMux()
	mux.Handle("/", http.FileServer(http.Dir(site)))
	mux.HandleFunc("/{$}", func(w http.ResponseWriter, _ *http.Request) {
		loads.Add(1)
		// An error means that the browser has gone.
		_, _ = io.WriteString(w, strings.Replace(string(page), "</body>", added, 1))
	})
	host := httptest.NewServer(mux)
	t.Cleanup(host.Close)
	load(ctx, t, host.URL, staged)
	if notice := evaluate[string](ctx, t, `document.getElementById('loading').textContent`); notice != "" {
		t.Errorf("after %d loads the page says %q, want no notice", loads.Load(), notice)
	}
}

// reloadsAreBounded loses a file for good. A script in place of app.js skips the delays, and collects the notices.
func reloadsAreBounded(ctx context.Context, t *testing.T, run *simulated) {
	mux, address, loads := losingProxy(t, serveStream(t, run.lines), "picture.css", 1000)
	mux.HandleFunc("/app.js", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/javascript")
		// An error means that the browser has gone.
		_, _ = io.WriteString(w, `const later = setTimeout;
			window.setTimeout = (f) => later(() => { sessionStorage.said += document.body.innerText; f(); });`)
	})
	load(ctx, t, address, `document.body.innerText.includes('Reload the page')`)
	snapshot(ctx, t, "lost-file.png")
	notices := evaluate[int](ctx, t, `sessionStorage.said.match(/Trying again/g).length`)
	if n := loads.Load(); n != 11 || notices != 10 {
		t.Errorf("%d loads and %d notices, want the first load and 10 announced reloads", n, notices)
	}
}
