package browser

import (
	"bytes"
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"gossiprpc/harness/internal/replay"
	"gossiprpc/internal/testfile"
)

// situation is a script, and what the page must say just after the last event e for which a condition is true.
type situation struct {
	name, cluster, lines, when string
	// want matches the headline, the verdict and the caption, with " | " between them. VERDICT stands for the detection
	// time that the harness has measured.
	want string
}

var situations = []situation{
	{
		"votes", "brr monitor=off", "kill node8; await dead node8", `e.k === 'cell' && e.of === 7`,
		`^node8 was killed\. All 7 observers suspect it.*No verdict on node8 yet”\s*7 of 7 nodes suspect node8`,
	},
	{"calm", "scrr monitor=off", "sleep 60s", `e.k === 'send'`, `^All 8 nodes are alive\. \|.*“All are alive”`},
	{
		"swim", "swim monitor=off", "kill node8; await dead node8", `e.k === 'verdict'`,
		`^node8 was declared failed VERDICT s after the death\..*7 of 7 nodes consider node8 failed`,
	},
	{
		"sides", "library", "partition node1..node5; sleep 20s", `e.k === 'send'`,
		`node1 to node5 have declared the other 3 failed\. node6, node7 and node8 only suspect the other 5\.`,
	},
	{
		"dead-on-one-side", "brr monitor=off", "kill node8; await dead node8; partition node1,node2; sleep 20s",
		`e.k === 'cell' && e.suspect && e.by > 1 && e.of < 2 && ` +
			`[0, 1].every((of) => !gossip.views[0].history.at(e.t - 1e-3).count[of])`,
		`\. node4, node5 and node6 only suspect some of the other 2\. \|`, // all begin to suspect at the same instant
	},
	{"cut", "brr", "cut node3 node4", `e.what === 'cut'`, `though everything that node3 sends to node4 is lost\. \|`},
	{
		"mend", "brr", "cut node3 node4; sleep 5s; mend node3 node4", `e.what === 'mend'`,
		`^The cut from node3 to node4 ends\. All 8 nodes are alive\. \|`,
	},
	{"loss", "brr", "loss 30% from node4", `e.what === 'drop'`, `though 30% of what node4 sends to all others is lost`},
	{"unplug", "brr", "unplug node4", `e.what === 'kill'`, `^node4 was unplugged\.`},
	{
		"leave", "library", "leave node3; sleep 5s", `e.k === 'send'`,
		`^node3 has left the cluster\. \|.*No node has failed`,
	},
	{
		"return", "scrr", "kill node8; await dead node8; restart node8; menu 3", `e.k === 'verdict'`,
		`^node8 is back.*has withdrawn its verdict on node8`,
	},
	{
		"overlap", "brr", "kill node3; sleep 2s; pause node5; sleep 2s; resume node5; await dead node3",
		`e.k === 'verdict'`, `^node3 was declared failed VERDICT s after the death\.`,
	},
	{
		"new-monitor", "brr", "kill node8; await dead node8; restart monitor; sleep 5s", `e.k === 'beat'`,
		`node8 was killed\. 7 nodes suspect it, but the monitor counts no suspicion yet.*“7 nodes are alive”`,
	},
	{"early", "brr", "sleep 5s", `e.k === 'send' && e.t < 6`, `calls the (next one|one [24] positions ahead)$`},
}

func (s situation) script() string {
	return fmt.Sprintf("cluster 8 %s\nawait settled\nallow dead others\n%s\nsleep 2s\n",
		s.cluster, strings.ReplaceAll(s.lines, "; ", "\n"))
}

func situationsAreTold(ctx context.Context, t *testing.T, _ *simulated) {
	for _, s := range situations {
		run := playScript(t, 0, s.script())
		visit(ctx, t, serveStream(t, run.story))
		at := evaluate[float64](ctx, t, `gossip.views[0].history.events.findLast((e) => `+s.when+`).t`)
		got := seeks(ctx, t, at+1e-5) +
			evaluate[string](ctx, t, `' | ' + `+shows("verdict")+` + ' | ' + `+shows("pattern"))
		want := strings.ReplaceAll(s.want, "VERDICT", fmt.Sprintf("%.1f", run.outcome.Measures["verdict_s"]))
		if !regexp.MustCompile("(?s)" + want).MatchString(strings.TrimPrefix(got, "The run has passed. ")) {
			t.Errorf("%s: the page says %q, want %q", s.name, got, want)
		}
		snapshot(ctx, t, "situation-"+s.name+".png")
	}
}

// callsEndAtTheCut cuts off one node of the lab.
func callsEndAtTheCut(ctx context.Context, t *testing.T, _ *simulated) {
	const cutOff = `.acts [data-do="partition"]`
	visit(ctx, t, runLab(t))
	for range 3 { // among eight nodes, the wall is close to the node
		evaluate[bool](ctx, t, `gossip.views[0].panels.controls.press(document.querySelector('[data-do=add]'))
			.then(() => true)`)
	}
	await(ctx, t, "all have joined", `gossip.views[0].state.voices === 8`)
	press(ctx, t, "na")
	must(t, chromedp.Do(ctx, chromedp.Click(cutOff)))
	await(ctx, t, "a call is lost", `document.querySelector('.call [data-sign="unanswered"]') &&
		gossip.views[0].state.cutAt !== null && !gossip.views[0].menu.open`)
	farthest := evaluate[float64](ctx, t, `(({ ring: { picture }, state }) => {
		const [wall] = picture.walls, [alone, ...others] = state.order;
		const calls = others.flatMap((i) => [{ from: alone, to: i, cut: true }, { from: i, to: alone, cut: true }]);
		const ends = calls.map((call) => picture.way(state, call).at(-1));
		return Math.max(...ends.map(([x, y]) => Math.abs(x * wall.to[0] + y * wall.to[1] - wall.at)));
	})(gossip.views[0])`)
	if farthest > 3 {
		t.Errorf("a call ends %.0f units from the cut", farthest)
	}
	press(ctx, t, "na")
	await(ctx, t, "a second cut is disabled, with the reason", `document.querySelector('`+cutOff+`').ariaDisabled &&
		document.querySelector('.acts').innerText.includes('Heal it first')`)
	snapshot(ctx, t, "situation-lab.png")
	must(t, chromedp.Do(ctx, chromedp.Click(`.acts [data-do="heal"]`)))
	await(ctx, t, "the cut ends", `gossip.views[0].state.cutAt === null && !gossip.views[0].menu.open`)
	press(ctx, t, "a")
	await(ctx, t, "a cut is possible again", `!document.querySelector('`+cutOff+`').ariaDisabled`)
	must(t, chromedp.Do(ctx, chromedp.Navigate("about:blank")))
}

// releasedRunsOpen shows the first verdict in the stored runs of all releases.
func releasedRunsOpen(ctx context.Context, t *testing.T, _ *simulated) {
	runs, err := filepath.Glob(testfile.Unzip(t, "../../internal/replay/testdata/*.zip") + "/*/*/records")
	if err != nil || len(runs) == 0 {
		t.Fatalf("stored runs: %v, %v", runs, err)
	}
	// One run restarts its node at the instant of the verdict, one begins with a false failure under loss, and one
	// cuts a node off.
	want := regexp.MustCompile(`node\d was declared failed [\d.]+ s after the death\.$|still considers it failed|` +
		`although it is running\. 25% of the messages|^node4 was declared failed [\d.]+ s after the cut\.`)
	for _, run := range runs {
		visit(ctx, t, serveStream(t, readStory(t, run))+"#panel=node")
		got := seeks(ctx, t, evaluate[float64](ctx, t,
			`gossip.views[0].history.events.find((e) => e.k === 'verdict').t + 1e-6`))
		if !want.MatchString(got) {
			t.Errorf("%s: the headline says %q", run, got)
		}
	}
}

func readStory(t *testing.T, run string) []byte {
	t.Helper()
	story, err := replay.OpenStory(run)
	must(t, err)
	var lines bytes.Buffer
	must(t, story.Write(t.Context(), &lines))
	return lines.Bytes()
}
