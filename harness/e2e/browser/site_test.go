package browser

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"gossiprpc/harness/internal/lab/server"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// TestSite finds a dead node in a simulation. The site is served from a subfolder of a plain file
// server.
func TestSite(t *testing.T) {
	program := chromium(t)
	ctx, cancel := context.WithTimeout(t.Context(), 20*patience)
	defer cancel()
	root := t.TempDir()
	site := filepath.Join(root, "some", "where")
	t.Chdir(root) // outside the checkout, as after go install
	must(t, server.Site(ctx, site))
	simulator := testfile.Read(t, filepath.Join(site, "sim.wasm"))
	// Every visitor downloads this file. The script engine takes 2 MB.
	if mib := float64(len(simulator)) / (1 << 20); mib > 12.5 {
		t.Errorf("sim.wasm has %.1f MiB, want 12.5 at most: what does it import? net/http alone adds 1.5 MiB", mib)
	}
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-cache") // the last subtest removes a file
		http.FileServer(http.Dir(root)).ServeHTTP(w, r)
	}))
	t.Cleanup(srv.Close)
	ctx, closeBrowser := open(ctx, t, program)
	defer closeBrowser()
	complaints := listen(ctx)
	for _, c := range []struct {
		name string
		test func(*testing.T, context.Context, string)
	}{
		{"killed by a click", killedByAClick},
		{"faster", func(t *testing.T, ctx context.Context, address string) { faster(ctx, t, address+"#seed=1") }},
		{"pause", func(t *testing.T, ctx context.Context, at string) { pauseStopsTheSimulation(ctx, t, at) }},
		{"lost files", func(t *testing.T, ctx context.Context, at string) { recoversFromLostFiles(ctx, t, at) }},
		{"files that the host adds", func(t *testing.T, ctx context.Context, _ string) {
			filesOfTheHost(ctx, t, site)
			if bad := complaints(); len(bad) == 0 {
				t.Error("the page's policy has not blocked the script of another origin")
			}
		}},
		{"script panel", scriptPanel},
		{"a new cluster", aNewCluster},
		{"scripts", scriptsOfTheSite},
		{"notes on scripts", func(t *testing.T, ctx context.Context, at string) { scriptsGetNotes(ctx, t, at+"#seed=1") }},
		{"side by side", sideBySide},
		{"the second simulation fails", secondSimulationFails},
		{"without a server", func(t *testing.T, ctx context.Context, _ string) { withoutAServer(t, ctx, site) }},
		{"every lesson", func(t *testing.T, ctx context.Context, _ string) { everyLesson(ctx, t, site) }},
		{"every control", func(t *testing.T, ctx context.Context, at string) { controlsWork(ctx, t, at, false) }},
		{"every value of every control", func(t *testing.T, ctx context.Context, address string) {
			needs.Minutes(t)
			controlsWork(ctx, t, address, true)
		}},
		{"own faults", func(t *testing.T, ctx context.Context, address string) { ownFaults(ctx, t, address) }},
		{"the sandbox allows any verdict", sandboxAllowsAnyVerdict},
		{"the sandbox survives clicks", sandboxSurvivesClicks},
		{"released links play", releasedLinksPlay},
		{"saved scripts run", savedScriptsRun},
		{"surprises", func(t *testing.T, ctx context.Context, address string) { surprises(ctx, t, address) }},
		{"own rule", func(t *testing.T, ctx context.Context, address string) { ownRule(ctx, t, address) }},
		{"work stays", workStays},
		{"links keep saved work", linksKeepSavedWork},
		{"deleting asks", deletingAsks},
		{"scripts in links", scriptsInLinks},
		{"the answer in the lab", answerInTheLab},
		{"try it begins with the lesson", beginsWithTheLesson},
		{"nothing is covered", nothingCovered},
		{"a lesson by keyboard", lessonByKeyboard},
		{"events before the lab has begun", func(t *testing.T, ctx context.Context, at string) {
			pageEvents(ctx, t, at+"#lesson=1")
		}},
		{"stored progress", storedProgress},
		{"a lesson on all screens", lessonOnAllScreens},
		{"addresses of the course", courseAddresses},
		{"simulator missing", func(t *testing.T, ctx context.Context, address string) {
			must(t, os.Remove(filepath.Join(site, "sim.wasm")))
			simulatorMissing(t, ctx, address)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.test(t, ctx, srv.URL+"/some/where/")
			if bad := complaints(); len(bad) > 0 {
				t.Errorf("the browser complains: %s", strings.Join(bad, "; "))
			}
		})
	}
}

// pageEvents sends a lesson each event that the browser gives to a whole page. No listener may throw an error.
func pageEvents(ctx context.Context, t *testing.T, address string) {
	load(ctx, t, address, staged)
	thrown := evaluate[[]string](ctx, t, `((errors) => {
		addEventListener('error', (e) => errors.push(e.message));
		for (const type of ['visibilitychange', 'blur', 'focus', 'resize', 'pagehide', 'pageshow', 'offline', 'online']) {
			document.dispatchEvent(new Event(type, { bubbles: true }));
		}
		return errors;
	})([])`)
	if len(thrown) > 0 {
		t.Errorf("the page throws %q", thrown)
	}
}

// click waits until a button of the lab is enabled, and clicks it.
func click(ctx context.Context, t *testing.T, selector string) {
	t.Helper()
	selector = ".lab " + selector
	must(t, chromedp.Do(ctx, chromedp.Evaluate[chromedp.Void](
		`gossip.views[0].panels.show('lab');
		document.querySelectorAll('.lab details').forEach((d) => { d.open = true; })`)))
	hit(ctx, t, selector)
}

// hit waits until the pointer can reach a button, and clicks it in the same frame. chromedp.Click measures first and
// clicks later, so it misses if the button moves in between, for example when the legend gets a second line.
func hit(ctx context.Context, t *testing.T, selector string) {
	t.Helper()
	await(ctx, t, selector+" can be pressed", fmt.Sprintf(`((button) => {
		if (button?.disabled !== false) return false;
		button.scrollIntoViewIfNeeded();
		const { x, y, width, height } = button.getBoundingClientRect();
		if (!button.contains(document.elementFromPoint(x + width / 2, y + height / 2))) return false;
		button.focus();
		button.click();
		return true;
	})(document.querySelector(%q))`, selector))
}

// onNode opens the menu of the selected node in the first cluster, and clicks one of its acts.
func onNode(ctx context.Context, t *testing.T, act string) {
	t.Helper()
	must(t, chromedp.Do(ctx, chromedp.Evaluate[chromedp.Void](`gossip.views[0].menu.show(false)`)))
	hit(ctx, t, `.run:first-child .acts [data-do="`+act+`"]`)
}

func killedByAClick(t *testing.T, ctx context.Context, address string) {
	visit(ctx, t, address+"#nodes=6&seed=7&node=4&speed=5")
	await(ctx, t, "it runs, and follows",
		shows("source")+`.startsWith('simulation, running') && gossip.player.following`)
	await(ctx, t, "all are joined", `gossip.views[0].history.head.n === 6 && gossip.views[0].history.head.t > 5`)
	click(ctx, t, `[data-do="menu"][data-line="1"]`)
	onNode(ctx, t, "kill")
	await(ctx, t, "the verdict", `gossip.views[0].state.failed[3]`)
	await(ctx, t, "the result", `gossip.views[0].history.head.results.length === 1`)
	await(ctx, t, "and why",
		`(gossip.views[0].panels.show('node'), /last to suspect it/.test(`+shows("node-parts")+`))`)
	snapshot(ctx, t, "site.png")
	onNode(ctx, t, "restart")
	await(ctx, t, "it is back", `gossip.views[0].state.nodes[3].life === 2 && !gossip.views[0].state.failed[3]`)
}

func aNewCluster(t *testing.T, ctx context.Context, address string) {
	visit(ctx, t, address+"#seed=1")
	set := func(values string) {
		t.Helper()
		must(t, chromedp.Do(ctx, chromedp.Evaluate[chromedp.Void](
			`for (const [k, v] of Object.entries(`+values+`)) {
				document.querySelector('.lab [data-at="' + k + '"]').value = v;
			}`)))
	}
	set(`{protocol: 'scrr', nodes: 5, seed: 21, speed: 5, fail: 2, delay: 20, drift: 50}`)
	click(ctx, t, `[data-do="new"]`)
	await(ctx, t, "what is wrong with it", shows("said")+`.includes('want more than the gossip interval')`)
	set(`{fail: 20}`)
	click(ctx, t, `[data-do="new"]`)
	await(ctx, t, "the new one", `(({ protocol, seed, fail }) => protocol === 'scrr' && seed === 21 && fail === 4)(
		gossip.views[0].history.head.run) && gossip.views[0].history.head.n === 5`)
}

// scriptsOfTheSite runs valid and invalid scripts, both from the list and typed.
func scriptsOfTheSite(t *testing.T, ctx context.Context, address string) {
	visit(ctx, t, address+"#script=12-partition&node=2")
	await(ctx, t, "the script that the address names", `gossip.views[0].panels.controls.picked === '12-partition'`)
	click(ctx, t, `[data-do="script"]`)
	await(ctx, t, "its verdict", `gossip.views[0].history.head.end?.verdict === 'pass'`)
	await(ctx, t, "that the page says so", shows("source")+` === 'passed'`)
	first := evaluate[float64](ctx, t, `gossip.views[0].history.events.find((e) => e.k === 'act' && e.what === 'partition').t`)
	await(ctx, t, "that the page plays it, from shortly before the first act",
		fmt.Sprintf(`gossip.player.playing && gossip.player.t > %v && gossip.player.t < %v`, first-5, first+patience.Seconds()))
	press(ctx, t, kb.End)
	await(ctx, t, "the end", `gossip.player.t === gossip.views[0].history.finish`)
	nothingToKill(ctx, t)
	snapshot(ctx, t, "site-script.png")
	acts := evaluate[[]string](ctx, t, `gossip.views[0].history.events.filter((e) => e.k === 'act').map((e) => e.what)`)
	if want := []string{"mark", "partition", "heal", "mark"}; !slices.Equal(slices.Compact(acts), want) {
		t.Errorf("acts %v, want %v", acts, want)
	}
	play(ctx, t, "cluster 4 rr\n  burn node1\n")
	await(ctx, t, "where it is wrong", shows("script-wrong")+`.startsWith('Line 2, column 3: ') &&
		document.querySelector('.lab [data-at="script"]').selectionStart === 15`)
	play(ctx, t, "cluster 4 brr\nawait joined\nexpect dead node2\n")
	await(ctx, t, "that it failed, and why", `(({ end, n }) => n === 4 && end?.verdict === 'fail' &&
		end.text.includes('script.txt:3: expected dead'))(gossip.views[0].history.head)`)
	click(ctx, t, `[data-do="new"]`)
	await(ctx, t, "a cluster that goes on", `gossip.views[0].present !== null && gossip.views[0].history.head.t > 5`)
}

// play enters a script and runs it.
func play(ctx context.Context, t *testing.T, script string) {
	t.Helper()
	quoted, err := json.Marshal(script)
	must(t, err)
	must(t, chromedp.Do(ctx, chromedp.Evaluate[chromedp.Void](
		`document.querySelector('.lab [data-at="script"]').value = `+string(quoted))))
	click(ctx, t, `[data-do="script"]`)
}

func sideBySide(t *testing.T, ctx context.Context, address string) {
	visit(ctx, t, address+"compare.html#node=2&speed=5")
	await(ctx, t, "both run", `gossip.views.length === 2 &&
		gossip.views.every((v) => v.history.head.n === 8 && v.history.head.t > 5)`)
	await(ctx, t, "two protocols of one seed", `((a, b) =>
		a.protocol === 'rr' && b.protocol === 'brr' && a.seed === b.seed)(
		...gossip.views.map((v) => v.history.head.run))`)
	onNode(ctx, t, "kill")
	await(ctx, t, "the verdict in both", `gossip.views.every((v) => v.history.head.failed[1])`)
	snapshot(ctx, t, "compare.png")
	onNode(ctx, t, "restart")
	await(ctx, t, "the return in both", `gossip.views.every((v) => !v.history.head.failed[1])`)
	times := evaluate[[]string](ctx, t, `gossip.views.map((v) =>
		String(v.history.chronicle.entries.filter((e) => e.kind === 'act').map((e) => e.t)))`)
	if times[0] != times[1] {
		t.Errorf("the acts came at %q, want the same times in both, because a link repeats them so", times)
	}
	play(ctx, t, "cluster 4 $PROTOCOL\nawait joined\nkill node2\nawait dead node2\n")
	await(ctx, t, "a script in both, each by its protocol", `gossip.views.every((v) => v.history.head.end?.verdict === 'pass' &&
		v.history.head.n === 4) && gossip.views[0].history.head.run.protocol === 'rr' &&
		gossip.views[1].history.head.run.protocol === 'brr'`)
}

func simulatorMissing(t *testing.T, ctx context.Context, address string) {
	load(ctx, t, address, `window.gossip`)
	await(ctx, t, "the course says so", part("waiting")+`.textContent.includes('sim.wasm: 404')`)
	must(t, chromedp.Do(ctx, chromedp.Click(`#parts [value="lab"]`)))
	await(ctx, t, "and so does the lab", shows("source")+`.includes('sim.wasm: 404')`)
}

// picturesIn is the environment variable with the folder for pictures.
const picturesIn = "BROWSER_PICTURES"

// snapshot saves a picture of the page to that folder, if the variable is set.
func snapshot(ctx context.Context, t *testing.T, name string) {
	t.Helper()
	dir := os.Getenv(picturesIn)
	if dir == "" {
		return
	}
	picture, err := chromedp.Run(ctx, chromedp.CaptureScreenshot())
	must(t, err)
	must(t, os.WriteFile(filepath.Join(dir, name), picture, 0o644))
}
