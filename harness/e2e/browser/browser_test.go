// Package browser tests the monitor's web page in Chromium while a real cluster runs.
package browser

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"go.uber.org/goleak"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
	"gossiprpc/monitor/dashboard"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// patience is how long the page may take to show an event.
const patience = time.Minute

// TestPageShowsAKillWithoutAReload opens the page before a node is killed, and watches it until the
// test case has a result.
func TestPageShowsAKillWithoutAReload(t *testing.T) {
	program := chromium(t)
	ctx, cancel := context.WithTimeout(t.Context(), 3*patience)
	defer cancel()
	cluster := startCluster(ctx, t)
	page := serve(t, cluster)
	ctx, closeBrowser := open(ctx, t, program)
	defer closeBrowser()

	row := fmt.Sprintf(`[...document.querySelectorAll('[data-at="table"] tr')].find(`+
		`(tr) => tr.cells[5].textContent === %q)`, cluster.Address("node4"))
	visit(ctx, t, page)
	// A reload would delete this mark.
	evaluate[bool](ctx, t, `window.markedBeforeTheKill = true`)
	must(t, chromedp.Do(ctx, chromedp.Click(`[data-tab="table"]`)))
	await(ctx, t, "all four nodes are alive",
		`document.querySelectorAll('[data-at="table"] [data-is="alive"]').length === 4`)

	must(t, cluster.Menu(ctx, "1"))
	must(t, cluster.Kill(ctx, "node4"))
	await(ctx, t, "a first suspicion of the victim shows", `/^[1-9] of/.test(`+row+`.cells[3].textContent)`)
	await(ctx, t, "the verdict shows", row+`.cells[1].textContent === 'failed'`)
	await(ctx, t, "and so does the headline", shows("headline")+`.includes(' was declared failed ')`)
	await(ctx, t, "the case is over", `gossip.views[0].state.testcase === null`)
	await(ctx, t, "the page was never loaded again", `window.markedBeforeTheKill === true`)

	must(t, cluster.Restart(ctx, "node4"))
	await(ctx, t, "the node is alive again, in its second life",
		row+`.cells[1].textContent === 'alive' && `+fmt.Sprintf(
			`gossip.views[0].state.nodes.find((n) => n.address === %q).life === 2`, cluster.Address("node4")))
}

// original behaves like an original monitor, which answers only queries about its current
// conclusions.
type original struct {
	wire.MonitorHandler // for the nodes' reports, which the page never sends
	dead                atomic.Bool
}

func (o *original) Mapping(context.Context) (map[gossip.Address]int, error) {
	return map[gossip.Address]int{"node1:5000": 0, "node2:5000": 1}, nil
}

func (o *original) SuspectMatrix(context.Context) ([][]int, error) {
	if o.dead.Load() {
		return [][]int{{0, 1}, {0, 0}}, nil
	}
	return [][]int{{0, 0}, {0, 0}}, nil
}

func (o *original) AliveDead(context.Context) (live, dead []gossip.Address, err error) {
	if o.dead.Load() {
		return []gossip.Address{"node1:5000"}, []gossip.Address{"node2:5000"}, nil
	}
	return []gossip.Address{"node1:5000", "node2:5000"}, nil, nil
}

func (o *original) Results(context.Context) (string, error) { return "", errors.New("no such file") }

// TestPageOfAnOriginalMonitor checks that the page shows a failure with a monitor that reports no
// messages, no protocol and no heartbeats.
func TestPageOfAnOriginalMonitor(t *testing.T) {
	program := chromium(t)
	var o original
	methods := xmlrpctest.NewServer(t, wire.MonitorMethods(&o), xmlrpc.DefaultServerOptions())
	monitor := httptest.NewServer(methods)
	t.Cleanup(monitor.Close)
	page := serveMonitor(t, strings.TrimPrefix(monitor.URL, "http://"))
	ctx, cancel := context.WithTimeout(t.Context(), 2*patience)
	defer cancel()
	ctx, closeBrowser := open(ctx, t, program)
	defer closeBrowser()

	load(ctx, t, page, `window.gossip`)
	must(t, chromedp.Do(ctx, chromedp.Click(`[data-tab="table"]`)))
	table := `[...document.querySelectorAll('[data-at="table"] tr')].map((tr) => tr.dataset.is).join()`
	await(ctx, t, "both nodes are alive", table+` === 'alive,alive'`)
	await(ctx, t, "the page says that messages are not seen",
		`/does not see messages/.test(`+shows("pattern")+`) && document.querySelector('.run').dataset.messages === 'no'`)
	press(ctx, t, "n1")
	await(ctx, t, "the page claims nothing about heartbeats", shows("node-head")+
		` === 'Not declared failed: no heartbeat at the monitor is known; suspected by 0 of 1 observer.' && `+
		shows("headline")+` === 'The monitor has declared no node failed.'`)
	press(ctx, t, "4")
	o.dead.Store(true)
	await(ctx, t, "the verdict shows", table+` === 'alive,failed'`)
	load(ctx, t, page+"plain", `document.getElementById('nodes')`)
	await(ctx, t, "the plain page has it too",
		`document.querySelector('[data-node="node2:5000"]').textContent.includes('failed')`)
}

// await waits until a condition holds in the page. chromedp.Poll may address the page from before a navigation.
func await(ctx context.Context, t *testing.T, what, condition string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	poll := `(async () => { while (!await (` + condition + `)) await new Promise(requestAnimationFrame); return true; })()`
	if _, err := chromedp.Run(ctx, chromedp.Evaluate[bool](poll, chromedp.EvalAwaitPromise)); err != nil {
		t.Fatalf("%s: %v", what, err)
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// chromium returns the browser's path, and says that the test needs it.
func chromium(t testing.TB) (path string) {
	t.Helper()
	needs.Browser(t)
	var err error
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome"} {
		if path, err = exec.LookPath(name); err == nil {
			break
		}
	}
	needs.Present(t, "Chromium", err)
	return path
}

func startCluster(ctx context.Context, t *testing.T) harness.Cluster {
	t.Helper()
	spec, _ := catalog.ByName("rr")
	cluster, err := new(local.Backend).Start(ctx, harness.ClusterSpec{
		Protocol: spec, Timing: protocol.DefaultTiming().Scaled(5),
		Aligned: true, Nodes: 4, Seed: 1, Dir: t.TempDir(),
	})
	must(t, err)
	t.Cleanup(func() { must(t, cluster.Close()) })
	for {
		missing, err := cluster.Joined(ctx)
		must(t, err)
		if len(missing) == 0 {
			return cluster
		}
		must(t, cluster.Wait(ctx, 50*time.Millisecond))
	}
}

func serve(t *testing.T, cluster harness.Cluster) string {
	t.Helper()
	monitor, ok := cluster.(interface{ MonitorHostPort() string })
	if !ok {
		t.Fatalf("%T does not say where its monitor is", cluster)
	}
	return serveMonitor(t, monitor.MonitorHostPort())
}

// serveMonitor serves the page for a monitor, and returns the page's address.
func serveMonitor(t *testing.T, monitor string) string {
	t.Helper()
	client, err := xmlrpc.NewClient(xmlrpc.DefaultClientOptions())
	must(t, err)
	l := xmlrpctest.Listen(t)
	page := dashboard.New(dashboard.Options{
		Monitor: wire.Monitor{Client: client, HostPort: monitor}, Logger: slog.New(slog.DiscardHandler),
	})
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- page.Serve(ctx, l) }()
	t.Cleanup(func() {
		stop()
		must(t, <-ended)
		client.Close()
	})
	return "http://" + l.Addr().String() + "/"
}

func open(ctx context.Context, t testing.TB, program string) (context.Context, func()) {
	t.Helper()
	return openWith(ctx, t, program)
}

func openWith(
	ctx context.Context, t testing.TB, program string, more ...chromedp.ExecAllocatorOption,
) (context.Context, func()) {
	t.Helper()
	ctx, endBrowser := chromedp.NewExecAllocator(ctx, append([]chromedp.ExecAllocatorOption{
		chromedp.ExecPath(program), chromedp.NoSandbox, chromedp.Headless, chromedp.DisableGPU, chromedp.NoFirstRun,
		chromedp.UserDataDir(t.TempDir()),
		chromedp.Flag("disable-quic", true), chromedp.Flag("disable-background-networking", true),
		chromedp.Flag("disable-component-update", true), chromedp.Flag("disable-sync", true),
		// A change of the network can also abort the document, when the page reloads itself.
		chromedp.Flag("enable-auto-reload", true),
		// Otherwise each page that is loaded starts a process of its own.
		chromedp.Flag("disable-features", "BackForwardCache,ProactivelySwapBrowsingInstance"),
		chromedp.Flag("disable-site-isolation-trials", true),
	}, more...)...)
	ctx, closeTab := chromedp.NewContext(ctx)
	// chromedp ends the browser with the context of its first action, so this action must not have
	// a shorter one.
	must(t, chromedp.Do(ctx, chromedp.EmulateViewport(1440, 900), chromedp.Navigate("about:blank")))
	return ctx, func() {
		closeTab()
		endBrowser()
	}
}
