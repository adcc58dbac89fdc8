package browser

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/lab/server"
	"gossiprpc/harness/internal/lab/simfeed"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/viewer"
)

// simulated has the events of a simulated cluster, in which a node dies, is declared failed and
// comes back.
type simulated struct {
	lines  []byte
	at     []time.Duration
	events []viewer.Event
}

func simulate(t testing.TB, nodes int, prepare func(*sim.Config)) *simulated {
	t.Helper()
	c := simtest.Config(t, "rr")
	c.Nodes, c.Seed = nodes, 7
	if prepare != nil {
		prepare(&c)
	}
	s := &simulated{}
	w, err := simfeed.New(c, func(at time.Duration, e viewer.Event) {
		s.at, s.events = append(s.at, at), append(s.events, e)
		lines, err := viewer.AppendLine(s.lines, at, e)
		if err != nil {
			t.Fatal(err)
		}
		s.lines = lines
	})
	if err != nil {
		t.Fatal(err)
	}
	w.Run(12 * time.Second)
	victim := fmt.Sprintf("node%d", nodes)
	w.Act("menu", nil, "1")
	w.Type("1")
	w.Act("kill", []string{victim}, "")
	w.Kill(victim)
	w.Run(30 * time.Second)
	w.Act("restart", []string{victim}, "")
	w.Restart(victim)
	w.Run(8 * time.Second)
	w.Tell(viewer.EndOfRun{})
	return s
}

// serveStream serves the page with one complete stream.
func serveStream(t testing.TB, stream []byte) string {
	t.Helper()
	mux := http.NewServeMux()
	viewer.Serve(mux, func() viewer.PageConfig {
		return viewer.PageConfig{Streams: []viewer.Feed{{NDJSON: "run.ndjson"}}}
	})
	mux.HandleFunc("GET /run.ndjson", func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write(stream) // an error means that the browser has gone
	})
	srv := httptest.NewServer(viewer.Secure(mux))
	t.Cleanup(srv.Close)
	return srv.URL + "/"
}

// TestViewer tests the viewer's page. All its subtests share one browser.
func TestViewer(t *testing.T) {
	program := chromium(t)
	run := simulate(t, 8, nil)
	ctx, cancel := context.WithTimeout(t.Context(), 10*patience)
	defer cancel()
	ctx, closeBrowser := open(ctx, t, program)
	defer closeBrowser()
	complaints := listen(ctx)
	for _, c := range []struct {
		name string
		test func(context.Context, *testing.T, *simulated)
	}{
		{"scrubbed is folded", scrubbedIsFolded},
		{"state is the machines'", stateIsTheMachines},
		{"keyboard alone", keyboardAlone},
		{"headline", headlineFollows},
		{"one first suspicion", oneFirstSuspicion},
		{"partition", partedRing},
		{"deaf monitor", deafMonitor},
		{"the band of a deaf monitor ends", deafBandEnds},
		{"notes on a run are text", notesAreText},
		{"last row", lastRow},
		{"nonsense in the address", nonsenseInTheAddress},
		{"any address", anyAddress},
		{"phone", phone},
		{"markup is text, and the reader keeps the place", readerKeepsThePlace},
		{"monitor away", monitorAway},
		{"what nodes tell of themselves", nodesOwnWord},
		{"nodes that decide by themselves", nodesDisagree},
		{"two viewers, and one that does not read", twoViewers},
		{"begin and end of a lab", beginAndEndOfALab},
		{"results of one cluster after the other", resultsStay},
		{"contrast", contrast},
		{"colours", coloursOfTheLab},
		{"print", printed},
		{"all sizes", allSizes},
		{"acts of the lab", actsOfTheLab},
		{"menu at the node", menuAtTheNode},
		{"all lanes", allLanes},
		{"two runs have one time axis", oneAxis},
		{"one of two comes back", oneOfTwoReturns},
		{"case 3", revivalIsShown},
		{"case 3 does not time the user", timeSinceTheRestart},
		{"next change follows the news", nextChangeFollowsTheNews},
		{"a caption stays with its moment", captionStaysWithItsMoment},
		{"a quiet stream is opened late", quietStreamOpenedLate},
		{"a kept cluster", keptCluster},
		{"Python nodes", pythonNodesAreMarked},
		{"a partition from either side", partitionFromEitherSide},
		{"header and picture on all screens", firstScreen},
		{"the picture answers", pictureAnswers},
		{"tags follow the latest death", tagsFollowTheLatest},
		{"panels open when asked for", panelsWhenAsked},
		{"the monitor is killed", monitorKilled},
		{"nodes without numbers", nodesWithoutNumbers},
		{"a dead node is declared alive", wronglyAlive},
		{"a verdict stands against an observer", verdictStands},
		{"a suspicion is withdrawn", withdrawnSuspicion},
		{"no verdict is predicted", noPrediction},
		{"an agreement ends", agreementEnds},
		{"accused after a return", accusedAfterAReturn},
		{"relayed news without a number", newsWithoutANumber},
		{"no time where none is known", unknownTimes},
		{"observers of many nodes", observersOfMany},
		{"killed, and not yet declared", notYetDeclared},
		{"a finger on the matrix", fingerOnTheMatrix},
		{"projector", projector},
		{"ring of bars", ringOfBars},
		{"legend without a monitor", legendOfTheMonitor},
		{"opened after the first death", openedLate},
		{"opened late, and the cluster is kept", openedLateAndKept},
		{"behind a live run", behindALiveRun},
		{"a slow user", slowUser},
		{"invalid settings", invalidSettings},
		{"faster", func(ctx context.Context, t *testing.T, _ *simulated) { faster(ctx, t, runLab(t)) }},
		{"pause", func(ctx context.Context, t *testing.T, _ *simulated) { pauseStopsTheSimulation(ctx, t, runLab(t)) }},
		{"the pause of a closed tab", pauseOfAClosedTab},
		{"paces keep their order", pacesKeepTheirOrder},
		{"acts are announced", actsAreAnnounced},
		{"lost files", func(ctx context.Context, t *testing.T, run *simulated) {
			recoversFromLostFiles(ctx, t, serveStream(t, run.lines))
		}},
		{"reloads are bounded", reloadsAreBounded},
		{"a return leads the headline", returnLeadsTheHeadline},
		{"results name their nodes", resultsNameTheirNodes},
		{"ranges of addresses", rangesOfAddresses},
		{"the library has no last heard", libraryHasNoLastHeard},
		{"situations", situationsAreTold},
		{"one node is cut off", callsEndAtTheCut},
		{"runs of releases", releasedRunsOpen},
		{"page of a file", pageOfAFile},
		{"a link to the end", linkToTheEnd},
		{"links of two runs", linksOfTwoRuns},
		{"the second run is slow or lost", secondRunIsSlowOrLost},
		{"live link, slow stream", linkIntoASlowStream},
		{"live link to the future", linkIntoTheFuture},
		{"live link of a changed lab", reloadOfAChangedLab},
		{"live link of a restarted monitor", addressOfARestartedMonitor},
		{"phi promises no timeout", phiPromisesNoTimeout},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.test(ctx, t, run)
			if bad := complaints(); len(bad) > 0 {
				t.Errorf("the browser complains: %s", strings.Join(bad, "; "))
			}
		})
	}
}

// listen collects the browser's error messages: script errors, and violations of the content
// security policy. It ignores servers that do not answer.
func listen(ctx context.Context) func() []string {
	var mu sync.Mutex
	var bad []string
	go func() {
		for m, err := range chromedp.Console(ctx) {
			if err != nil {
				return
			}
			isBad := m.IsException() || m.Type == chromedp.ConsoleError
			if isBad && !strings.Contains(m.Text, "Failed to load resource") {
				mu.Lock()
				bad = append(bad, m.String())
				mu.Unlock()
			}
		}
	}()
	return func() []string {
		mu.Lock()
		defer mu.Unlock()
		all := bad
		bad = nil
		return all
	}
}

// visit loads a page and waits until it shows a run.
func visit(ctx context.Context, t *testing.T, address string) {
	t.Helper()
	load(ctx, t, address,
		`window.gossip && gossip.views[0].history.length > 20 && gossip.views[0].state?.n > 0`)
}

// load loads a page and waits until it is ready. Chromium aborts its requests when a network
// interface of this machine appears or disappears, for example because of another test's
// containers. The page recovers from the loss of its scripts and styles. If the document or a run's
// data is lost, load tries again.
func load(ctx context.Context, t *testing.T, address, ready string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	changed := make(chan struct{}, 1)
	messages := chromedp.Console(ctx)
	go func() {
		for m, err := range messages {
			if err != nil {
				return
			}
			_, notAnAsset := fs.Stat(viewer.Assets(), filepath.Base(m.URL))
			if notAnAsset != nil && strings.Contains(m.Text, "net::ERR_NETWORK_CHANGED") {
				select {
				case changed <- struct{}{}:
				default: // the change has been reported already
				}
			}
		}
	}()
	navigate := func() {
		// If only the part after # changed, Chromium would not load the page again.
		err := chromedp.Do(ctx, chromedp.Navigate("about:blank"), chromedp.Navigate(address))
		if err != nil && !strings.Contains(err.Error(), "net::ERR_NETWORK_CHANGED") {
			t.Fatalf("%s: %v", address, err)
		}
	}
	const stays = `document.readyState === 'complete' && !document.querySelector('#loading[data-reloads]')`
	// The script may still run in the previous page, which then reports an error.
	replaced := regexp.MustCompile(`Cannot find context|context was destroyed|target navigated`)
	for navigate(); ; {
		done, err := chromedp.Run(ctx, chromedp.Evaluate[bool](stays+" && Boolean("+ready+")"))
		switch {
		case done:
			return
		case ctx.Err() != nil || err != nil && !replaced.MatchString(err.Error()):
			t.Fatalf("%s: not ready, %s: %v, %v", address, ready, err, ctx.Err())
		}
		select {
		case <-changed:
			t.Logf("%s: a network has come or gone: loaded anew", address)
			navigate()
		case <-time.After(20 * time.Millisecond): // try again
		case <-ctx.Done():
		}
	}
}

func evaluate[T any](ctx context.Context, t testing.TB, script string) T {
	t.Helper()
	v, err := chromedp.Run(ctx, chromedp.Evaluate[T](script, chromedp.EvalAwaitPromise))
	if err != nil {
		t.Fatalf("%s: %v", script, err)
	}
	return v
}

// shows returns an expression for the text of a part of the page.
func shows(part string) string {
	return `document.querySelector('[data-at="` + part + `"]').textContent`
}

// afterFrames returns an expression that is evaluated after the last changes have been drawn.
func afterFrames(value string) string {
	return `new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() => done(` + value + `))))`
}

// press types keys. As on a keyboard, a key that the page has handled does nothing else. chromedp.KeyEvent sends the
// character in an event of its own, so that a space would also scroll.
func press(ctx context.Context, t *testing.T, keys string) {
	t.Helper()
	for _, key := range keys {
		events := kb.Encode(key)
		down, up := events[0], events[len(events)-1]
		down.Text, down.UnmodifiedText = events[1].Text, events[1].UnmodifiedText
		for _, e := range []*input.DispatchKeyEventParams{down, up} {
			_, err := chromedp.Call(ctx, input.DispatchKeyEvent, *e)
			must(t, err)
		}
	}
}

// scrubbedIsFolded jumps to random times in the run. The state after each jump must be the same as
// after replaying all events from the beginning.
func scrubbedIsFolded(ctx context.Context, t *testing.T, run *simulated) {
	visit(ctx, t, serveStream(t, run.lines))
	got := evaluate[struct{ Wrong, Tried, Keyframes int }](ctx, t, `(async () => {
		const { State } = await import('./state.js');
		const history = gossip.views[0].history;
		let seed = 7;
		const draw = (n) => (seed = (seed * 1103515245 + 12345) % 2147483648) % n;
		const places = Array.from({ length: 60 }, () => draw(history.length + 1)).concat(0, history.length);
		const folds = new Map();
		const state = new State();
		const wanted = new Set(places);
		for (let i = 0; i <= history.length; i++) {
			if (wanted.has(i)) folds.set(i, JSON.stringify(state.plain()));
			if (i < history.length) state.fold(history.event(i), i);
		}
		const wrong = places.filter((p) => JSON.stringify(history.after(p).plain()) !== folds.get(p));
		return { Wrong: wrong.length, Tried: places.length, Keyframes: history.keyframes.length };
	})()`)
	if got.Wrong > 0 || got.Tried < 60 || got.Keyframes < 3 {
		t.Errorf("%+v: want no wrong one, and some keyframes", got)
	}
}

// stateIsTheMachines checks that the page and the Go package viewer compute the same state from the
// same events. Other tests compare the Go state with the machines themselves.
func stateIsTheMachines(ctx context.Context, t *testing.T, run *simulated) {
	visit(ctx, t, serveStream(t, run.lines))
	type shownState struct {
		Cells, Opinions [][2]int
		Voices, Failed  []int
	}
	for _, share := range []int{97, 35, 62, 80, 15, 100} {
		count := len(run.events) * share / 100
		want := viewer.NewState()
		for i := range count {
			want.Put(run.at[i], run.events[i])
		}
		got := evaluate[shownState](ctx, t, fmt.Sprintf(`(() => {
			const s = gossip.views[0].history.after(%d), Cells = [], Opinions = [], all = s.nodes.map((_, i) => i);
			for (const by of all) for (const of of all) {
				if (s.suspects(by, of)) Cells.push([by, of]);
				if (s.ownOpinion(by, of)) Opinions.push([by, of]);
			}
			return { Cells, Opinions, Voices: all.filter((i) => s.voice[i]), Failed: all.filter((i) => s.failed[i]) };
		})()`, count))
		var expected shownState
		for by := range want.Nodes {
			for of := range want.Nodes {
				if want.Cells[viewer.Pair{By: by, Of: of}] {
					expected.Cells = append(expected.Cells, [2]int{by, of})
				}
				if _, ok := want.Opinions[viewer.Pair{By: by, Of: of}]; ok {
					expected.Opinions = append(expected.Opinions, [2]int{by, of})
				}
			}
			if want.Eligible[by] {
				expected.Voices = append(expected.Voices, by)
			}
			if _, ok := want.Failed[by]; ok {
				expected.Failed = append(expected.Failed, by)
			}
		}
		if !slices.Equal(got.Cells, expected.Cells) || !slices.Equal(got.Opinions, expected.Opinions) ||
			!slices.Equal(got.Voices, expected.Voices) || !slices.Equal(got.Failed, expected.Failed) {
			t.Errorf("after %d events the page has %+v, want %+v", count, got, expected)
		}
	}
}

// keyboardAlone uses only the keyboard to find out why the node was declared failed.
func keyboardAlone(ctx context.Context, t *testing.T, run *simulated) {
	visit(ctx, t, serveStream(t, run.lines)+"#t=0")
	press(ctx, t, "?")
	await(ctx, t, "help is open", `document.getElementById('help').open`)
	press(ctx, t, kb.Escape)
	await(ctx, t, "help is closed", `!document.getElementById('help').open`)
	failed := `gossip.views[0].state.failed[7]`
	for range 60 {
		press(ctx, t, "]")
		if evaluate[bool](ctx, t, afterFrames(failed)) {
			break
		}
	}
	await(ctx, t, "the changes lead to the verdict", failed)
	press(ctx, t, "p")
	await(ctx, t, "the last node is selected", `gossip.views[0].chosen[0] === 7`)
	await(ctx, t, "the panel says why", `/Why is node8 failed/.test(`+shows("node-name")+`) &&
		/last to suspect it/.test(`+shows("node-parts")+`)`)
	await(ctx, t, "the address holds the moment", `/t=\d/.test(location.hash) && /node=8/.test(location.hash)`)
	before := evaluate[float64](ctx, t, `gossip.player.t`)
	press(ctx, t, ",")
	await(ctx, t, "one event back", fmt.Sprintf(`gossip.player.step !== null && gossip.player.t <= %v`, before))
	must(t, chromedp.Do(ctx, chromedp.Focus(`[data-at="matrix"]`)))
	press(ctx, t, kb.ArrowRight+kb.ArrowRight)
	await(ctx, t, "a cell says what it means",
		`/^node1 heard of node2 .* ago/.test(document.getElementById('spoken').textContent)`)
	press(ctx, t, " ")
	await(ctx, t, "it plays", `gossip.player.playing`)
}

func nonsenseInTheAddress(ctx context.Context, t *testing.T, run *simulated) {
	visit(ctx, t, serveStream(t, run.lines)+"#protocol=gossip&nodes=9&t=abc&node=99&what=%E0%A4%A&speed=1000")
	for _, want := range []string{
		"the link is for gossip, but this run uses", "t is “abc”", "unknown setting “what”",
		"speed is “1000”: want a number from 0.1 to 50", "the link is for 9 nodes, but this run has 8",
		"there is no node 99",
	} {
		await(ctx, t, want, fmt.Sprintf(`document.getElementById('complaints').textContent.includes(%q)`, want))
	}
}

// phone checks that nothing is wider than a phone's screen, and that no panel is too narrow.
func phone(ctx context.Context, t *testing.T, run *simulated) {
	must(t, chromedp.Do(ctx, chromedp.EmulateViewport(390, 844)))
	defer func() { must(t, chromedp.Do(ctx, chromedp.EmulateViewport(1440, 900))) }()
	address := serveStream(t, run.lines)
	for i, look := range []string{"#t=30&node=8", "#t=30&type=large&theme=dark"} {
		visit(ctx, t, address+look)
		for _, tab := range []string{"node", "cases", "log", "table"} {
			must(t, chromedp.Do(ctx,
				chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`gossip.views[0].panels.show(%q)`, tab))))
			wide := evaluate[int](ctx, t, afterFrames(`document.documentElement.scrollWidth`))
			if wide > 390 {
				t.Errorf("%s, %s: %d pixels wide", look, tab, wide)
			}
		}
		narrowest := evaluate[float64](ctx, t, `Math.min(...[...document.querySelectorAll('.stage > *')].map((panel) =>
			panel.getBoundingClientRect().width))`)
		if narrowest < 330 {
			t.Errorf("%s: a panel is %v pixels wide", look, narrowest)
		}
		snapshot(ctx, t, []string{"phone.png", "phone-large-dark.png"}[i])
	}
}

// live is an event stream that a test controls. The test can also make its address unavailable.
type live struct {
	fromDeath atomic.Bool // see viewer.PageConfig
	slow      atomic.Bool // the stream passes through a slowLine
	source    viewer.Source
	hub       *viewer.Hub
	page      string
	mu        sync.Mutex
	gone      bool
	cut       func()
}

func goLive(t *testing.T) *live {
	t.Helper()
	l := &live{source: viewer.Live, hub: viewer.NewHub(viewer.DefaultHistory)}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- l.hub.Run(ctx) }()
	mux := http.NewServeMux()
	viewer.Serve(mux, func() viewer.PageConfig {
		return viewer.PageConfig{
			Streams:   []viewer.Feed{{SSE: "api/v1/events"}},
			Authors:   []viewer.OriginalDuration{{Protocol: "rr", Case: 1, Nodes: 8, Seconds: 40}},
			FromDeath: l.fromDeath.Load(),
		}
	})
	mux.HandleFunc("GET /api/v1/events", func(w http.ResponseWriter, r *http.Request) {
		watching, cut := context.WithCancel(r.Context())
		defer cut()
		l.mu.Lock()
		gone := l.gone
		l.cut = cut
		l.mu.Unlock()
		if gone {
			http.Error(w, "away", http.StatusServiceUnavailable)
			return
		}
		if l.slow.Load() {
			w = &slowLine{ResponseWriter: w}
		}
		l.hub.ServeHTTP(w, r.WithContext(watching))
	})
	srv := httptest.NewServer(viewer.Secure(mux))
	t.Cleanup(func() {
		stop()
		srv.CloseClientConnections()
		srv.Close()
		must(t, <-ended)
	})
	l.page = srv.URL + "/"
	return l
}

func (l *live) setGone(gone bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.gone = gone
	if gone && l.cut != nil {
		l.cut()
	}
}

// feed puts the run's events between two times into the stream. It renames one node.
func (l *live) feed(run *simulated, from, to time.Duration, rename string) (last time.Duration) {
	for i, e := range run.events {
		if run.at[i] < from || run.at[i] >= to {
			continue
		}
		if n, ok := e.(viewer.Node); ok && n.Index == 0 && rename != "" {
			n.Name = rename
			e = n
		}
		if r, ok := e.(viewer.Run); ok {
			r.Source = l.source
			e = r
		}
		l.hub.Put(run.at[i], e)
		last = run.at[i]
	}
	return last
}

const markup = `<img src=x onerror=window.hit=1>`

func readerKeepsThePlace(ctx context.Context, t *testing.T, run *simulated) {
	l := goLive(t)
	l.feed(run, 0, 15*time.Second, markup)
	visit(ctx, t, l.page)
	must(t, chromedp.Do(ctx, chromedp.Evaluate[chromedp.Void](`(() => {
		gossip.views[0].panels.show('table');
		const panel = document.querySelector('[data-panel="table"]');
		panel.style.flex = 'none';
		panel.style.height = '120px';
	})()`)))
	await(ctx, t, "the table is there", `document.querySelectorAll('.nodes tbody tr').length === 8`)
	await(ctx, t, "markup in a name is text",
		fmt.Sprintf(`document.querySelector('.nodes tbody button').textContent === %q`, markup))
	await(ctx, t, "and nothing else", `!document.querySelector('img') && !window.hit`)
	must(t, chromedp.Do(ctx, chromedp.Evaluate[chromedp.Void](`(() => {
		const panel = document.querySelector('[data-panel="table"]');
		panel.scrollTop = 40;
		const button = document.querySelectorAll('.nodes tbody button')[5];
		button.focus({ preventScroll: true });
		getSelection().selectAllChildren(document.querySelector('.matrix .legend'));
		window.before = { button, scroll: panel.scrollTop, selected: getSelection().toString() };
	})()`)))
	last := l.feed(run, 15*time.Second, time.Minute, "")
	await(ctx, t, "all of it has come", // the End key goes to the current end of the run
		fmt.Sprintf(`gossip.views[0].history.head.t >= %v`, last.Seconds()))
	press(ctx, t, kb.End)
	await(ctx, t, "the table shows the end", `gossip.views[0].state.nodes[7].life === 2`)
	kept := evaluate[bool](ctx, t, `document.activeElement === before.button && before.button.isConnected &&
		before.scroll > 0 && document.querySelector('[data-panel="table"]').scrollTop === before.scroll &&
		before.selected.length > 20 &&
		getSelection().toString() === before.selected`)
	if !kept {
		t.Error("focus, scroll or selection is lost")
	}
}

func monitorAway(ctx context.Context, t *testing.T, run *simulated) {
	l := goLive(t)
	l.feed(run, 0, 15*time.Second, "")
	visit(ctx, t, l.page)
	source := shows("source")
	dimmed := `document.querySelector('.run').hasAttribute('data-away')`
	await(ctx, t, "it is live", source+` === 'live'`)
	l.setGone(true)
	await(ctx, t, "the header says so, and the last state stays, dimmed",
		`/^monitor unreachable since/.test(`+source+`) && `+dimmed+` && gossip.views[0].state.n === 8`)
	old := shows("headline") + `.startsWith('No news from the monitor since ')`
	atAllSizes(ctx, t, "away", func() { await(ctx, t, "the headline says that the news is old", old) })
	l.setGone(false)
	l.feed(run, 15*time.Second, 20*time.Second, "")
	await(ctx, t, "it comes back, with what has happened",
		`!`+dimmed+` && `+source+` === 'live' && gossip.views[0].history.head.t > 19`)
	l.hub.Put(21*time.Second, viewer.Away{Text: "connection refused"})
	await(ctx, t, "the server is there, and the monitor behind it is away", dimmed+` && `+old)
	l.hub.Put(22*time.Second, viewer.Away{})
	await(ctx, t, "and comes back", `!`+dimmed+` && !`+old)
	if n := evaluate[int](ctx, t, `gossip.views[0].history.events.filter((e) => e.k === 'run').length`); n != 1 {
		t.Errorf("%d runs: the stream was not taken up where it broke off", n)
	}
}

// nodesOwnWord checks that the page shows the settings that nodes have reported, and marks a node
// that does not take part.
func nodesOwnWord(ctx context.Context, t *testing.T, run *simulated) {
	l := goLive(t)
	last := l.feed(run, 0, 15*time.Second, "")
	l.hub.Put(last, viewer.Settings{Protocol: "mixed", Heartbeat: 0.2, Gossip: 0.2, Fail: 2.5, Bound: 4})
	l.hub.Put(last, viewer.Trouble{Node: 2, Text: "reaches no peer"})
	visit(ctx, t, l.page)
	await(ctx, t, "the title and the rule are about the nodes' settings",
		`/^Mixed protocols, 8 nodes/.test(`+shows("title")+`) && `+shows("rule")+`.includes('2.5 s')`)
	must(t, chromedp.Do(ctx, chromedp.Evaluate[chromedp.Void](`gossip.views[0].panels.show('table')`)))
	marked := `[...document.querySelectorAll('.nodes tbody tr')].filter((tr) => tr.cells[1].textContent.includes('reaches no peer'))`
	await(ctx, t, "one node is marked", marked+`.length === 1`)
	await(ctx, t, "the tip of the ring says why", `gossip.views[0].nodeText(2).includes('reaches no peer')`)
	l.hub.Put(last, viewer.Trouble{Node: 2})
	await(ctx, t, "the mark goes", marked+`.length === 0`)
	l.hub.Put(last, viewer.Faults{Groups: [][]string{{"node3"}}})
	evaluate[bool](ctx, t, `(location.hash = '#node=3', gossip.views[0].panels.show('node'), true)`)
	await(ctx, t, "a node that is cut off says from whom",
		`/:5000 · cut off from 7 nodes and the monitor since 1[45]\.\d+ s$/.test(`+shows("node-facts")+`)`)
}

// nodesDisagree checks that the page shows which nodes do not share the monitor's opinion.
func nodesDisagree(ctx context.Context, t *testing.T, _ *simulated) {
	run := simulate(t, 8, func(c *sim.Config) { c.Judges = harness.MonitorAndNodes })
	verdict := slices.IndexFunc(run.events, func(e viewer.Event) bool { v, ok := e.(viewer.Verdict); return ok && v.Failed })
	if verdict < 0 {
		t.Fatal("the monitor has found no death")
	}
	visit(ctx, t, serveStream(t, run.lines)+"#panel=node")
	at := (run.at[verdict] - time.Millisecond).Seconds() // the nodes find this death sooner than the monitor
	evaluate[bool](ctx, t, fmt.Sprintf(`(gossip.views[0].seek(%f), true)`, at))
	await(ctx, t, "the panel lists the nodes", `/node1, .* consider it failed, for \d+\.\d s now/.test(`+shows("node-parts")+`)`)
}

// twoViewers checks that two viewers of the same cluster do not affect each other. A third
// connection requests the stream but never reads it.
func twoViewers(ctx context.Context, t *testing.T, run *simulated) {
	l := goLive(t)
	l.feed(run, 0, 15*time.Second, "")
	second, closeTab := chromedp.NewContext(ctx)
	defer closeTab()
	must(t, chromedp.Do(second, chromedp.Navigate("about:blank")))
	host := strings.Trim(strings.TrimPrefix(l.page, "http://"), "/")
	idle, err := net.Dial("tcp", host)
	must(t, err)
	defer idle.Close()
	must(t, idle.(*net.TCPConn).SetReadBuffer(4096))
	_, err = fmt.Fprintf(idle, "GET /api/v1/events HTTP/1.1\r\nHost: %s\r\n\r\n", host)
	must(t, err)

	viewers := []context.Context{ctx, second}
	for _, v := range viewers {
		visit(v, t, l.page)
	}
	l.feed(run, 15*time.Second, 2*time.Minute, "")
	end := run.at[len(run.at)-1].Seconds()
	for _, v := range viewers {
		await(v, t, "everything is told", fmt.Sprintf(`gossip.views[0].history.head.t >= %v`, end))
	}
	evaluate[bool](second, t, `(location.hash = '#t=10&node=5', true)`)
	await(second, t, "the second looks at a moment of its own", `gossip.views[0].chosen.at(-1) === 4`)
	await(second, t, "and stays there, though the run's last seconds were playing",
		`!gossip.player.following && !gossip.player.playing && gossip.player.t === 10`)
	await(ctx, t, "the first stays at the end of the run",
		`gossip.player.t === gossip.views[0].end && gossip.views[0].chosen.at(-1) !== 4`)
}

// beginAndEndOfALab checks what the page shows before a cluster has started and after it has ended.
func beginAndEndOfALab(ctx context.Context, t *testing.T, run *simulated) {
	l := goLive(t)
	load(ctx, t, l.page, `window.gossip`)
	await(ctx, t, "a cluster is being started", `/can take a minute to start/.test(`+shows("source")+`)`)
	l.feed(run, 0, 15*time.Second, "")
	await(ctx, t, "it runs", shows("source")+` === 'live'`)
	l.hub.Put(16*time.Second, viewer.EndOfRun{
		Text:     "the cluster has broken down: node3 has ended by itself",
		Measures: []viewer.Figure{{Title: "observers wrong, %", Value: "4.5"}},
	})
	await(ctx, t, "it has broken down",
		shows("source")+` === 'ended: the cluster has broken down: node3 has ended by itself'`)
	evaluate[bool](ctx, t, `(document.querySelector('[data-tab=cases]').click(), true)`)
	await(ctx, t, "its measures", `/observers wrong, %\s+4.5/.test(document.querySelector('.measures').innerText)`)

	l = goLive(t)
	l.hub.Put(0, viewer.EndOfRun{Verdict: "unknown", Text: "start cluster: no such file"})
	load(ctx, t, l.page, `window.gossip`)
	await(ctx, t, "why no cluster has started",
		shows("source")+` === 'ended without a clear result: start cluster: no such file'`)
}

// allLanes checks the button that shows all nodes of a large cluster. At first, the page hides the
// nodes to which nothing has happened.
func allLanes(ctx context.Context, t *testing.T, _ *simulated) {
	run := simulate(t, 48, func(c *sim.Config) { c.Joined, c.Lean = true, true })
	visit(ctx, t, serveStream(t, run.lines))
	must(t, chromedp.Do(ctx, chromedp.Click(`[data-at="unfold"]`)))
	await(ctx, t, "some lanes are shown",
		`/^\d+ of 48 nodes/.test(`+shows("lanes")+`) && gossip.views[0].timeline.shown < 48`)
	must(t, chromedp.Do(ctx, chromedp.Click(`[data-at="everyone"]`)))
	await(ctx, t, "all lanes are", `gossip.views[0].timeline.shown === 48 && `+shows("everyone")+` === 'Fewer lanes'`)
	must(t, chromedp.Do(ctx, chromedp.Click(`[data-at="everyone"]`)))
	await(ctx, t, "some are again", `gossip.views[0].timeline.shown < 48 && `+shows("everyone")+` === 'All lanes'`)
}

// oneAxis compares two runs. A node dies later in the second one, but at the same place of the page.
func oneAxis(ctx context.Context, t *testing.T, run *simulated) {
	var later []byte
	for i, e := range run.events {
		at := run.at[i]
		if i > 0 {
			at += 20 * time.Second
		}
		var err error
		later, err = viewer.AppendLine(later, at, e)
		must(t, err)
	}
	mux := http.NewServeMux()
	viewer.Serve(mux, func() viewer.PageConfig {
		return viewer.PageConfig{Streams: []viewer.Feed{{NDJSON: "1.ndjson"}, {NDJSON: "2.ndjson"}}}
	})
	for name, lines := range map[string][]byte{"GET /1.ndjson": run.lines, "GET /2.ndjson": later} {
		mux.HandleFunc(name, func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(lines) })
	}
	srv := httptest.NewServer(viewer.Secure(mux))
	defer srv.Close()
	load(ctx, t, srv.URL, `window.gossip?.views.every((v) => v.state?.n > 0)`)
	await(ctx, t, "the death is at the same place in both, and so are all other times", `(([a, b]) =>
		a[0] === 0 && a[1] < a[2] && a.every((x, i) => x === b[i]))(gossip.views.map(({ history, timeline }) =>
		[history.chronicle.deaths[0].at, timeline.xOf(-10), timeline.xOf(10)]))`)
	atAllSizes(ctx, t, "two-runs", func() { await(ctx, t, "no figure covers another", apart) })
}

// oneOfTwoReturns checks what the page says when one of two dead nodes has been started again. It
// suspects the other one at once, which must not count as a reason for the earlier verdict.
func oneOfTwoReturns(ctx context.Context, t *testing.T, _ *simulated) {
	stream := []byte(`{"t":0,"k":"run","version":1,"source":"record","protocol":"rr","heartbeat":1,"gossip":3,"fail":10}
{"t":0,"k":"node","i":0,"name":"node1"}
{"t":0,"k":"node","i":1,"name":"node2"}
{"t":0,"k":"node","i":2,"name":"node3"}
{"t":1,"k":"voice","node":0,"eligible":true}
{"t":1,"k":"voice","node":1,"eligible":true}
{"t":1,"k":"voice","node":2,"eligible":true}
{"t":10,"k":"faults","down":{"node2":"killed","node3":"killed"}}
{"t":10,"k":"act","what":"kill","nodes":[1,2],"text":"node2 node3"}
{"t":21,"k":"cell","by":0,"of":1,"suspect":true}
{"t":21,"k":"verdict","node":1,"failed":true,"by":[0]}
{"t":22,"k":"cell","by":0,"of":2,"suspect":true}
{"t":22,"k":"verdict","node":2,"failed":true,"by":[0]}
{"t":30,"k":"faults","down":{"node2":"killed"}}
{"t":30,"k":"act","what":"restart","nodes":[2],"text":"node3"}
{"t":30.1,"k":"start","who":"node3","node":2,"life":2}
{"t":30.2,"k":"cell","by":2,"of":1,"suspect":true}
{"t":30.5,"k":"verdict","node":2,"failed":false,"by":[0]}
{"t":40,"k":"end-of-run","verdict":"pass"}
`)
	load(ctx, t, serveStream(t, stream)+"#t=40&node=2", `window.gossip?.views[0].state?.n > 0`)
	await(ctx, t, "the headline tells of the return, and then of the failed node",
		shows("headline")+` === 'The run has passed. node3 is back: declared alive 0.5 s after it was started again. `+
			`node2 is still declared failed.'`)
	await(ctx, t, "the reasons are those before the verdict",
		`/node1 was the last to suspect it/.test(`+shows("node-parts")+`)`)
}

// actsOfTheLab clicks buttons and checks the requests that the lab receives.
func actsOfTheLab(ctx context.Context, t *testing.T, run *simulated) {
	mux := http.NewServeMux()
	viewer.Serve(mux, func() viewer.PageConfig {
		return viewer.PageConfig{Streams: []viewer.Feed{{NDJSON: "run.ndjson"}}, Lab: &viewer.LabControl{
			Act: "lab/act", Header: "X-Lab-Token", Token: "secret", Acts: []string{"kill", "menu", "script"},
			Scripts: []viewer.Script{{Name: "mine", Text: "cluster 4 rr\nkil node4\n"}}, Protocols: []string{"rr"},
		}}
	})
	running := run.lines[:bytes.LastIndex(run.lines, []byte(`{"t":`))] // without the end of the run
	mux.HandleFunc("GET /run.ndjson", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(running) })
	asked := make(chan string, 10)
	mux.HandleFunc("POST /lab/act", func(w http.ResponseWriter, r *http.Request) {
		var body bytes.Buffer
		if _, err := io.Copy(&body, r.Body); err != nil {
			t.Error(err)
		}
		asked <- r.Header.Get("X-Lab-Token") + " " + body.String()
		if strings.Contains(body.String(), "kil ") {
			w.WriteHeader(http.StatusBadRequest)
			_ = json.NewEncoder(w).Encode(map[string]any{"error": `unknown word "kil"`, "line": 2, "column": 1})
			return
		}
		_, _ = io.WriteString(w, "{}")
	})
	srv := httptest.NewServer(viewer.Secure(mux))
	t.Cleanup(srv.Close)
	visit(ctx, t, srv.URL+"/#t=11&node=8")
	await(ctx, t, "what the lab cannot do is not there",
		`!document.querySelector('[data-do="pause"]') && document.querySelector('[data-do="add"]').hidden`)
	onNode(ctx, t, "kill")
	click(ctx, t, `[data-do="menu"][data-line="2"]`)
	for _, want := range []string{`secret {"do":"kill","nodes":["node8"]}`, `secret {"do":"menu","line":"2"}`} {
		select {
		case got := <-asked:
			if got != want {
				t.Errorf("asked %s, want %s", got, want)
			}
		case <-ctx.Done():
			t.Fatalf("not asked: %s", want)
		}
	}
	evaluate[bool](ctx, t, `(() => {
		document.querySelector('[data-at="script-part"]').open = true;
		const list = document.querySelector('[data-at="scripts"]');
		list.value = 'mine';
		return list.dispatchEvent(new Event('change'));
	})()`)
	must(t, chromedp.Do(ctx, chromedp.Click(`[data-do="script"]`)))
	await(ctx, t, "an error shows its place", shows("script-wrong")+`.startsWith(
		'Line 2, column 1: unknown word "kil"') &&
		document.querySelector('[data-at="script"]').selectionStart === 13`)
}

// pageOfAFile opens an exported run from a file.
func pageOfAFile(ctx context.Context, t *testing.T, _ *simulated) {
	o := simtest.Options(t, 3)
	o.Protocol = "rr"
	script := "cluster 4 rr\nawait joined\nkill node4\nawait dead node4\nexpect dead node4\n"
	outcome := simtest.Run(t, o, "test.txt", script)
	path, err := server.Export(t.Context(), outcome.Folder)
	must(t, err)
	if info, err := os.Stat(path); err != nil || info.Size() > 3<<20 {
		t.Errorf("%s: %v, %v", path, info, err)
	}
	visit(ctx, t, "file://"+filepath.ToSlash(path)+"#t=1000&panel=node")
	await(ctx, t, "the end of the run shows", `gossip.views[0].state.failed[3] && /recorded/.test(`+shows("source")+`)`)
	await(ctx, t, "and why", `/last to suspect it/.test(`+shows("node-parts")+`)`)
	await(ctx, t, "the picture has its styles",
		`getComputedStyle(document.querySelector('#runs .wall')).fill === 'none'`)
	await(ctx, t, "and that the link is of no moment of it",
		`document.getElementById('complaints').textContent.includes('t is 1000')`)
}
