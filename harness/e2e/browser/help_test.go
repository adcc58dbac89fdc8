package browser

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"gossiprpc/harness/internal/lab/server"
)

// promise is what the help says about a key or its button, as JavaScript. The scripts can use the names of their
// [helpPage], and was, which has the page's state just before the key or the click.
type promise struct {
	prepare string // runs before the page enters the state
	effect  string // becomes true if the control works
	// excuse is true where the control need not work. The page must then hide or dim the control's button.
	excuse string
	sign   string // replaces that button, for a key that has none: true if the page shows that the key is unavailable
}

// helpPage is the lab or the course.
type helpPage struct {
	names    string // declares the names that all scripts use
	keys     string // the kbd elements of the help
	buttons  string // the elements whose titles say what they do
	enter    string // brings the page into the state, which is live, paused or rewound
	snapshot string // the value of was
	promises map[string]promise
}

func opensPanel(name string) promise {
	return promise{effect: `v.at('side').checkVisibility() && v.panels.shown === '` + name + `'`}
}

const (
	zoomedIn = `v.zoom(0.25, p.t)`
	realTime = `state === 'live' && !paced && !replay`
	// jumped is true if a playing page has gone to a time, and a paused one stays there.
	jumped = `const jumped = (t) => p.playing ? now.t === t : Math.abs(p.t - t) < 1e-6 && !p.following;`
)

var (
	largeType = promise{effect: `document.documentElement.dataset.type !== was.type`}
	darkTheme = promise{effect: `document.documentElement.dataset.theme !== was.theme`}
)

var labHelp = helpPage{
	names: `const [v] = gossip.views, p = gossip.player, { history: h, timeline: { span } } = v;
		const beat = h.head.run.heartbeat, replay = v.present === null, paced = v.pace !== null;
		const zoom = () => span.to === null ? Infinity : span.to - span.from;` + jumped,
	keys:    `all('#help dt kbd')`,
	buttons: `all('[title]').filter((e) => !e.closest('#course') && keysOf(e).length)`,
	enter: `if (replay) gossip.seek(h.chronicle.deaths[0].at + 1); else $('#live').click();
		p.playing = replay;
		await frame();
		if (state !== 'live') {
			$('#play').click();
			await frame();
			gossip.seek(state === 'paused' ? v.end : h.chronicle.entries.find((e) => e.kind === 'suspicion').t + 0.001);
		}
		p.rate = 2;`,
	snapshot: `{ t: p.t, runs: p.playing || p.following, count: p.step ?? h.count(p.t), end: v.end, zoom: zoom(),
		nearest: v.state.nearest() }`,
	promises: map[string]promise{
		"space": {effect: `(p.playing || p.following) !== was.runs && (was.runs || p.t !== now.t)`},
		",":     {effect: `p.step === was.count - 1`},
		".":     {effect: `p.step === was.count + 1`, excuse: `replay && state === 'paused'`},
		"←":     {effect: `jumped(was.t - beat)`},
		"→": {
			effect: `jumped(was.t + beat)`, excuse: `replay && state === 'paused'`, sign: `unavailable($('#forth'))`,
		},
		"[": {effect: `jumped(h.chronicle.previous(was.t).t)`},
		"]": {
			// A paused simulation runs on to the next change, so there must be one to come.
			prepare: `if (paced && state === 'paused') {
				p.rate = 0.1;
				await frame();
				v.chosen = [h.head.fate.indexOf(0)];
				await v.menu.press('kill');
			}`,
			effect: `jumped(h.chronicle.next(was.t)?.t)`, excuse: `state === 'live' || state === 'paused' && !paced`,
		},
		"Home": {effect: `jumped(h.start)`},
		"End":  {effect: `now.t >= was.end && now.t <= now.end`},
		"-":    {effect: `$('#speed').value === '1' && !$('#speed').disabled`, excuse: realTime},
		"+":    {effect: `$('#speed').value === '5'`, excuse: realTime},
		"l":    {effect: `p.following && !v.behind`, excuse: `replay`},
		"t":    {effect: `v.at('zoom-in').checkVisibility()`},
		"z":    {prepare: zoomedIn, effect: `zoom() < was.zoom`},
		"x":    {prepare: zoomedIn, effect: `zoom() > was.zoom`},
		"w":    {prepare: zoomedIn, effect: `was.zoom < Infinity && zoom() === Infinity`},
		"n":    {prepare: `v.chosen = [h.head.order[1]]`, effect: `v.chosen[0] === h.head.order[2]`},
		"p":    {prepare: `v.chosen = [h.head.order[1]]`, effect: `v.chosen[0] === h.head.order[0]`},
		"a": {
			prepare: `v.chosen = [0]`, effect: `v.menu?.root.contains(document.activeElement)`,
			excuse: `replay`, sign: `unavailable($('[data-tab="lab"]'))`,
		},
		"v":   {effect: `v.chosen[0] === was.nearest`, excuse: `state !== 'rewound'`, sign: `v.state.nearest() < 0`},
		"Esc": {prepare: `v.panels.show('log')`, effect: `!v.at('side').checkVisibility()`},
		"1":   opensPanel("node"),
		"2":   opensPanel("cases"),
		"3":   opensPanel("log"),
		"4":   opensPanel("table"),
		"5":   {effect: opensPanel("lab").effect, excuse: `replay`},
		"s":   {effect: `v.at('settings-box').open`},
		"b":   largeType,
		"d":   darkTheme,
		"?":   {effect: `$('#help').open`},
	},
}

var (
	previousMoment = promise{effect: `!theatre.playing && theatre.t === cues.findLast((c) => c.t < was.t).t`}
	nextMoment     = promise{
		effect: `(theatre.pass(1), course.step !== was.step ||
			!theatre.playing && theatre.t === cues.find((c) => c.t > was.t)?.t)`,
		excuse: `course.step === 'compare' && state === 'paused'`,
	}
)

var courseHelp = helpPage{
	names:   `const { course } = gossip, { theatre } = course, cues = theatre.episode?.cues;`,
	keys:    `all('#course kbd').filter((e) => e.checkVisibility())`,
	buttons: `all('.playback button, .tools button').filter((e) => e.checkVisibility())`,
	enter: `if (course.step !== step) course.go(step);
		while (!theatre.episode) await frame();
		theatre.seek(theatre.episode.cues.at(state === 'paused' ? -1 : 1).t + (state === 'paused' ? 0 : 0.001));
		if (state === 'live') theatre.toggle();
		theatre.rest = Infinity; // the run must not end before the control is tried`,
	snapshot: `{ t: theatre.t, runs: theatre.playing, step: course.step }`,
	promises: map[string]promise{
		"space": {effect: `theatre.playing !== was.runs`},
		"←":     previousMoment, "Previous moment": previousMoment,
		"→": nextMoment, "Next moment": nextMoment,
		"b": largeType, "d": darkTheme,
	},
}

// TestEachControlInEachState tries all keys and buttons that the page's help names. A new one fails until it has a
// [promise].
func TestEachControlInEachState(t *testing.T) {
	program := chromium(t)
	ctx, cancel := context.WithTimeout(t.Context(), 15*patience)
	defer cancel()
	root := t.TempDir()
	must(t, server.Site(ctx, root))
	site := httptest.NewServer(http.FileServer(http.Dir(root)))
	t.Cleanup(site.Close)
	ctx, closeBrowser := open(ctx, t, program)
	defer closeBrowser()
	must(t, chromedp.Do(ctx, chromedp.EmulateViewport(1100, 700))) // a small window is drawn faster
	complaints := listen(ctx)
	for _, c := range []struct {
		name    string
		address func(*testing.T) string
	}{
		{"the lab in the browser", func(*testing.T) string { return site.URL + "/#seed=1&speed=20" }},
		{"the simulated lab", func(t *testing.T) string { return runLab(t) + "#speed=5" }},
		{"the lab on processes", runLabOnProcesses},
		{"a replay", func(t *testing.T) string { return serveStream(t, simulate(t, 5, nil).lines) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			visit(ctx, t, c.address(t))
			if evaluate[bool](ctx, t, `Boolean(gossip.views[0].menu)`) {
				await(ctx, t, "all have joined", `gossip.views[0].state.formed`)
				press(ctx, t, "p")
				onNode(ctx, t, "kill")
			}
			await(ctx, t, "a verdict", `gossip.views[0].history.chronicle.entries.some((e) => e.kind === 'verdict')`)
			labHelp.tryAll(ctx, t, "")
		})
	}
	for _, step := range []string{"run", "compare"} {
		t.Run("the course at "+step, func(t *testing.T) {
			load(ctx, t, site.URL+"/#lesson=4&guess=10&step="+step, staged)
			courseHelp.tryAll(ctx, t, step)
		})
	}
	if bad := complaints(); len(bad) > 0 {
		t.Errorf("the browser complains: %s", strings.Join(bad, "; "))
	}
}

// control is a key, or a button if Title is not empty.
type control struct{ Name, Title string }

// tryAll tries each control in each state. step is that of the course.
func (p helpPage) tryAll(ctx context.Context, t *testing.T, step string) {
	// A dash between two keys stands for the digits in between.
	controls := evaluate[[]control](ctx, t, p.script("", step, `
		const named = (e) => e.nextSibling?.data !== '–' ? [e.textContent] :
			[...'0123456789'].filter((k) => k >= e.textContent && k < e.nextElementSibling.textContent);
		const buttons = `+p.buttons+`, keys = new Set([...`+p.keys+`.flatMap(named), ...buttons.flatMap(keysOf)]);
		return [...[...keys].map((Name) => ({ Name })),
			...buttons.filter((e) => e.matches('button')).map((e) => ({ Name: keysOf(e)[0] ?? e.title, Title: e.title }))];`))
	if len(controls) < 5 {
		t.Fatalf("the help names only %v", controls)
	}
	for _, state := range []string{"live", "paused", "rewound"} {
		for _, c := range controls {
			t.Run(state+"/"+cmp.Or(c.Title, "key "+c.Name), func(t *testing.T) { p.try(ctx, t, state, step, c) })
		}
		if step == "" {
			evaluate[bool](ctx, t, p.script(state, step, p.enter+` return true;`))
			liveMeansRunning(ctx, t)
		}
	}
}

// try brings the page into a state, uses a control, and waits for its effect.
func (p helpPage) try(ctx context.Context, t *testing.T, state, step string, c control) {
	want, ok := p.promises[c.Name]
	if !ok {
		t.Fatalf("the help names %q, but this test does not know its effect", c.Name)
	}
	sign := cmp.Or(want.sign, fmt.Sprintf(
		`%s.filter((e) => e.title === %q || keysOf(e).includes(%q)).some(unavailable)`, p.buttons, c.Title, c.Name))
	evaluate[bool](ctx, t, p.script(state, step, fmt.Sprintf(`
		for (const dialog of all('dialog[open]')) dialog.close();
		for (const view of gossip.views) {
			view.chosen = [];
			view.menu?.close();
			view.panels.show('none');
			view.unfold(false);
		}
		document.activeElement.blur();
		%s;
		%s
		await frame();
		const look = () => ({ ...document.documentElement.dataset, ...%s, off: %s }), title = %q;
		window.was = window.now = null;
		addEventListener(title ? 'click' : 'keydown', () => { was = look(); }, { capture: true, once: true });
		addEventListener(title ? 'click' : 'keydown', () => { now = look(); }, { once: true });
		if (title) %s.find((e) => e.title === title).click();
		return true;`, want.prepare, p.enter, p.snapshot, sign, c.Title, p.buttons)))
	if c.Title == "" {
		codes := map[string]string{
			"space": " ", "←": kb.ArrowLeft, "→": kb.ArrowRight, "Home": kb.Home, "End": kb.End, "Esc": kb.Escape,
		}
		press(ctx, t, cmp.Or(codes[c.Name], c.Name))
	}
	await(ctx, t, "it has its effect, or is visibly unavailable", p.script(state, step,
		`return now && (was.off ? `+cmp.Or(want.excuse, want.effect)+` : `+want.effect+`);`))
	if step == "" && state != "live" && evaluate[bool](ctx, t, `gossip.player.following`) {
		liveMeansRunning(ctx, t)
	}
}

// script returns an expression that runs statements with the page's names.
func (p helpPage) script(state, step, statements string) string {
	return fmt.Sprintf(`(async () => {
		const state = %q, step = %q, frame = () => new Promise(requestAnimationFrame);
		const $ = (s) => document.querySelector(s), all = (s) => [...document.querySelectorAll(s)];
		const keysOf = (e) => [...e.title.matchAll(/\((\S+)\)/g)].map((match) => match[1]);
		const unavailable = (e) => !e.checkVisibility() || e.disabled || getComputedStyle(e).opacity < 0.6;
		%s
		%s
	})()`, state, step, p.names, statements)
}

// liveMeansRunning waits until the clock has passed all that the page has now, or the page stops saying that it runs.
func liveMeansRunning(ctx context.Context, t *testing.T) {
	t.Helper()
	beyond := evaluate[float64](ctx, t, `(({ history: h }) => h.finish + h.head.run.heartbeat + 0.01)(gossip.views[0])`)
	await(ctx, t, "a page that says live has a running clock", fmt.Sprintf(`!/^live|running/.test(%s) ||
		parseFloat(document.getElementById('now').textContent) > %v`, shows("source"), beyond))
}
