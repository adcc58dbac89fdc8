package browser

import (
	"context"
	"encoding/csv"
	"fmt"
	"math"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"

	"gossiprpc/docs/tutorial"
)

// shownWork is an expression for the values of all fields, and for the run that the page shows.
const shownWork = `(() => {
	const fields = (root) => [...document.querySelectorAll(root + ' :is(input:not([type=range]), select, textarea)')]
		.filter((e) => e.type !== 'radio' || e.checked).map((e) => e.type === 'checkbox' ? e.checked : e.value);
	if (document.body.dataset.tabShown === 'course') {
		const { number, step, guess, theatre } = gossip.course;
		return JSON.stringify([number, step, guess, fields('#course'), theatre.episode?.acts]);
	}
	const [{ history, panels, chosen, timeline: { span, everyone } }] = gossip.views, { t } = gossip.player;
	return JSON.stringify([fields('#runs'), panels.shown, chosen, t, history.head.run?.seed, history.count(t),
		history.at(t).verdictAt, history.at(t).beatAt, everyone, span.to && [span.from, span.to].map((s) => s.toFixed(3))]);
})()`

// enter gives a field a value, as typing does.
func enter(ctx context.Context, t *testing.T, selector, value string) {
	t.Helper()
	evaluate[bool](ctx, t, fmt.Sprintf(`((e) => (e.value = %q, ['input', 'change'].every((type) =>
		e.dispatchEvent(new Event(type, { bubbles: true })))))(document.querySelector(%q))`, value, selector))
}

func forgetAll(ctx context.Context, t *testing.T) {
	t.Helper()
	evaluate[bool](ctx, t, `(localStorage.clear(), true)`)
}

// stays checks that the page's address gives the same state, with and without what the browser has stored.
// It returns the condition for that state.
func stays(ctx context.Context, t *testing.T) string {
	t.Helper()
	// A click into the address bar takes the focus from the page.
	address := evaluate[string](ctx, t, `(dispatchEvent(new Event('blur')), location.href)`)
	same := fmt.Sprintf(`window.gossip && %s === %q`, shownWork, evaluate[string](ctx, t, shownWork))
	load(ctx, t, address, same)
	forgetAll(ctx, t)
	load(ctx, t, address, same)
	if got := evaluate[[]string](ctx, t, `gossip.complain()`); len(got) > 0 {
		t.Errorf("%s: the page complains: %q", address, got)
	}
	return same
}

// workStays types and chooses in each place of the course and of the lab.
func workStays(t *testing.T, ctx context.Context, address string) {
	const (
		script = "# 100 % <b>mine</b> & größer\ncluster 4 $PROTOCOL\nawait joined\nkill node2\nawait dead node2\n"
		editor = `.lab textarea`
		head   = `gossip.views[0].history.head`
	)
	stop := func(at string) {
		evaluate[bool](ctx, t, `(gossip.player.playing = false, gossip.seek(`+at+`), true)`)
	}
	load(ctx, t, address+"#lesson=7", staged)
	tap(ctx, t, `[data-name="node3"]`)
	tap(ctx, t, `[data-part="start"]`)
	tap(ctx, t, `.onward [data-go="compare"]`)
	tap(ctx, t, `.steps [data-go="play"]`)
	tap(ctx, t, `[name="control0"][value="2"]`)
	tap(ctx, t, `[name="tool"][value="freezes it"]`)
	await(ctx, t, "it plays", staged)
	tap(ctx, t, `[data-name="node2"]`)
	await(ctx, t, "node2 freezes", `gossip.course.theatre.episode.acts.length === 2`)
	lesson := stays(ctx, t)

	tap(ctx, t, `[data-part="in-lab"]`)
	await(ctx, t, "the lab", `gossip.views[0]?.state?.n > 0`)
	enter(ctx, t, editor, script)
	typed := fmt.Sprintf(`((e) => e?.checkVisibility() && e.value === %q)(document.querySelector(%q))`, script, editor)
	evaluate[bool](ctx, t, `(history.back(), true)`)
	await(ctx, t, "Back leads to the lesson", lesson)
	evaluate[bool](ctx, t, `(history.forward(), true)`)
	await(ctx, t, "Forward leads to the script", typed)
	load(ctx, t, address+"#script=07-network-splits&variant=2", typed+` && gossip.views[0].state?.n > 0`)

	for field, value := range map[string]string{
		"protocol": "scrr", "nodes": "5", "seed": "21", "speed": "2", "fail": "12", "delay": "20", "drift": "50",
	} {
		enter(ctx, t, `.lab [data-at="`+field+`"]`, value)
	}
	click(ctx, t, `[data-do="new"]`)
	await(ctx, t, "the new cluster", head+`.run.seed === 21 && gossip.views[0].state.n === 5`)
	press(ctx, t, "n++++")
	await(ctx, t, "its nodes have met", head+`.t > 5`)
	onNode(ctx, t, "kill")
	await(ctx, t, "the verdict", head+`.failed.includes(true)`)
	moment := fmt.Sprint(evaluate[float64](ctx, t, `Math.ceil(`+head+`.t)`))
	await(ctx, t, "that moment has come", head+`.t > `+moment) // the simulation stops with the page
	stop(moment)
	stays(ctx, t)

	click(ctx, t, `[data-do="script"]`)
	await(ctx, t, "the script has run", head+`.end`)
	stop("5.5")
	enter(ctx, t, editor, script+"not finished")
	enter(ctx, t, `.lab [data-at="nodes"]`, "12")
	enter(ctx, t, `.lab [data-at="share"]`, "35")
	stays(ctx, t)
	atAllSizes(ctx, t, "link", func() {})
	for _, choice := range []string{"zoom-in", "everyone", "addresses"} {
		evaluate[bool](ctx, t, `(gossip.views[0].at('`+choice+`').click(), true)`)
	}
	stays(ctx, t)
	click(ctx, t, `[data-at="original"]`)
	await(ctx, t, "the lesson's script is back", `document.querySelector('`+editor+`').value.includes('node7..node8')`)
	forgetAll(ctx, t)
}

// scriptsInLinks checks that a link can do no more than the page's own fields.
func scriptsInLinks(t *testing.T, ctx context.Context, address string) {
	visit(ctx, t, address+"#seed=1")
	for _, c := range [][3]string{
		{"text", "cluster 500 rr", "want 128 at most"},
		{"text", "<b>bold</b>", "<b>bold</b>"},
		{"text", "cluster 4 rr\nmkdir x", "a word of testscript's own"},
		{"text", strings.Repeat("x", 20_001), "want 20,000 characters at most"},
		{"acts", `[{"at":1e9,"do":"heal"}]`, "first hour"},
		{"zoom", "9_3", "want two times"},
		{"lesson=0&play", "sleep 9999s\nkill node1", "600 s"},
	} {
		evaluate[string](ctx, t, fmt.Sprintf(`location.hash = %q`, c[0]+"="+url.PathEscape(c[1])))
		await(ctx, t, c[2], fmt.Sprintf(`document.getElementById('complaints').textContent.includes(%q)`, c[2]))
	}
	visit(ctx, t, runLab(t)+"#text=cluster%203%20rr")
	await(ctx, t, "a lab outside the browser shows the script, and does not run it",
		`document.querySelector('.lab textarea').value === 'cluster 3 rr' &&
		(({ n, t }) => n === 5 && t > 1)(gossip.views[0].history.head)`)
}

// answerInTheLab runs the script of the last lesson twice, and finds its answer in each row of the CSV file.
func answerInTheLab(t *testing.T, ctx context.Context, address string) {
	lessons, err := tutorial.Lessons()
	must(t, err)
	l := lessons[len(lessons)-1]
	visit(ctx, t, address+"#script="+l.Name)
	for run := range 2 {
		click(ctx, t, `[data-do="script"]`)
		await(ctx, t, "the run has a result", fmt.Sprint(`gossip.views[0].panels.results().length > `, run))
	}
	tap(ctx, t, `[data-tab="cases"]`)
	const title = "suspicions end, s"
	atAllSizes(ctx, t, "measures", func() {
		await(ctx, t, title, shows("measures")+`.includes('`+title+`')`)
		await(ctx, t, "no remark about test cases, since there are none", `gossip.views[0].at('about-cases').hidden`)
		evaluate[bool](ctx, t, `(gossip.views[0].at('measures').scrollIntoView({ block: 'center' }), true)`)
	})
	rows, err := csv.NewReader(strings.NewReader(evaluate[string](ctx, t, `new Promise((done) => {
		URL.createObjectURL = (file) => done(file.text());
		HTMLAnchorElement.prototype.click = () => {};
		document.querySelector('[data-at="csv"]:enabled').click();
	})`))).ReadAll()
	must(t, err)
	column := slices.Index(rows[0], title)
	if column < 0 || len(rows) != 3 {
		t.Fatalf("%q: want two runs with %q", rows, title)
	}
	for _, row := range rows[1:] {
		got, err := strconv.ParseFloat(row[column], 64)
		if want := l.Variants[l.Played].Answers[l.Measures[0]][0]; err != nil || math.Abs(got-want) > 0.06 {
			t.Errorf("the file has %q, but the lesson says %g", row[column], want)
		}
	}
}
