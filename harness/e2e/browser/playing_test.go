package browser

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

// playUntil plays the run until a condition holds, and returns the seconds that a viewer would have waited.
func playUntil(ctx context.Context, t *testing.T, condition string) float64 {
	t.Helper()
	await(ctx, t, "it plays", `gossip.course.theatre.playing`)
	waited := evaluate[float64](ctx, t, `(() => {
		let s = 0;
		for (; !(`+condition+`); s += 0.05) {
			if (!gossip.course.theatre.playing) return -1;
			gossip.course.theatre.pass(0.05);
		}
		return s;
	})()`)
	if waited < 0 {
		t.Fatalf("the run has ended, and never had %s", condition)
	}
	return waited
}

// has returns a condition: the page has such an element.
func has(selector string) string {
	return fmt.Sprintf(`Boolean(document.querySelector(%q))`, selector)
}

// atFourSeconds stops the run at a fixed time, so that a click has the same effect on a busy machine.
const atFourSeconds = `(({ theatre }) => (theatre.seek(theatre.episode.from + 4), true))(gossip.course)`

// opening kills a node of the first page, and follows its row in the table up to the verdict.
func opening(ctx context.Context, t *testing.T, address string) {
	load(ctx, t, address, staged)
	await(ctx, t, "one sentence", part("title")+`.textContent === 'Click a node to kill it.'`)
	playUntil(ctx, t, has(`.call`)+` && `+has(`.carried [data-is="fresh"]`))
	evaluate[bool](ctx, t, atFourSeconds)
	tap(ctx, t, `[data-name="node5"]`)
	waited := playUntil(ctx, t, has(`.carried [data-is="suspected"]`))
	row := evaluate[string](ctx, t, `document.querySelector('.carried [data-is="suspected"]').innerText`)
	if !strings.HasPrefix(row, "node5") || !strings.Contains(row, "10 s") {
		t.Errorf("the suspected row is %q, want node5 at the age of 10 s", row)
	}
	if waited += playUntil(ctx, t, has(`[data-name="node5"][data-is="failed"]`)); waited > 20 {
		t.Errorf("the death is found after %.0f s of the viewer's time, want 20 s at most", waited)
	}
	await(ctx, t, "the caption says what a click does", part("cue")+`.textContent.endsWith('Click it to restart it.')`)
	evaluate[bool](ctx, t, `gossip.course.theatre.playing = false`)
	atAllSizes(ctx, t, "opening", func() {
		await(ctx, t, "ring and table are in view", inView(".picture", 250)+" && "+inView(".carried", 120))
	})
	tap(ctx, t, `[data-name="node5"]`)
	playUntil(ctx, t, `!`+has(`[data-is="failed"]`))
}

// surprises kills some nodes of the opening, each in a new cluster. A caption must explain the first suspicion
// of a running node, and each time that the dead node's row in the table turns healthy again.
func surprises(ctx context.Context, t *testing.T, address string) {
	load(ctx, t, address+"#lesson=0", staged)
	seen := map[string]bool{}
	for _, node := range []int{1, 2, 5, 7} {
		tap(ctx, t, `[data-part="anew"]`)
		await(ctx, t, "a new cluster", staged)
		evaluate[bool](ctx, t, atFourSeconds)
		tap(ctx, t, fmt.Sprintf(`[data-name="node%d"]`, node))
		await(ctx, t, "it dies", `gossip.course.theatre.episode.acts.length === 1`)
		captions := evaluate[map[string]string](ctx, t, fmt.Sprintf(`(({ theatre }, dead = %d) => {
			const opinions = theatre.episode.events.filter((e) => e.k === 'opinion');
			const caption = (e) => e && (theatre.seek(e.t + 0.02), `+part("cue")+`.textContent);
			const ofTable = opinions.filter((e) => e.node === Number(dead === 0));
			return {
				'is still dead': caption(ofTable.find((e) => e.of === dead && !e.suspect)),
				'runs, but': caption(opinions.find((e) => e.of !== dead && e.suspect)),
			};
		})(gossip.course)`, node-1))
		for want, got := range captions {
			if seen[want] = true; !strings.Contains(got, want) {
				t.Errorf("death of node%d: the caption is %q, want %q", node, got, want)
			}
		}
	}
	if len(seen) != 2 {
		t.Errorf("the deaths have caused only %v, want both surprises", seen)
	}
}

// freePlay plays with the cluster of a finished lesson, in the chosen variant.
func freePlay(ctx context.Context, t *testing.T, address string) {
	load(ctx, t, address+"#lesson=9", staged)
	tap(ctx, t, `.steps [data-go="play"]`)
	tap(ctx, t, `[name="control0"][value="6"]`)
	await(ctx, t, "six nodes ping", staged+` && (({ pings, history }) => pings && history.head.n === 6)(
		gossip.course.theatre.episode)`)
	tap(ctx, t, `[data-name="node2"]`)
	playUntil(ctx, t, has(`[data-name="node2"][data-is="failed"]`))
}

// predictionsAsTyped checks a decimal comma, the answer "none", and that a reload keeps both.
func predictionsAsTyped(ctx context.Context, t *testing.T, address string) {
	load(ctx, t, address+"#lesson=4", staged)
	evaluate[string](ctx, t, part("number")+`.value = ''`)
	must(t, chromedp.Do(ctx, chromedp.Focus(`[data-part="number"]`)))
	press(ctx, t, "12,5")
	load(ctx, t, address+"#lesson=7", staged)
	tap(ctx, t, `[data-part="none"]`)
	tap(ctx, t, `[data-part="start"]`)
	await(ctx, t, "none is a prediction", part("said")+`.textContent === 'none'`)
	load(ctx, t, address+"#lesson=4", staged)
	await(ctx, t, "the prediction is kept", `gossip.course.guess === 12.5 && `+part("number")+`.value === '12.5'`)
}

// pictured has what a lesson's picture must show at a cue. all(selector) returns the texts of such elements.
var pictured = map[int]map[string]string{
	1: {
		"first suspicion": `all('.monitor:not([display])').length && all('.picture [data-sign="beat"]').length &&
			!episode.calls.some((c) => c.lost === 'refused') &&
			String(all('.node:has(.level:not([d=""])) .number')) === '3'`, // orange fills the suspected node
	},
	2: {"round 3": `/^12 between nodes and\n36 to the monitor/.test(all('[data-part="status"]'))`},
	5: {
		"outvoted":      `/^[23] against, [45] for.\nLast heartbeat: [1-5]\d/.test(all('.ballot + p'))`,
		"last observer": `all('[data-vote="alive"]').length === 1`,
		"verdict":       `all('[data-vote="suspected"]').length === 7`,
	},
	7: {
		"before repair": `/6–8\?/.test(all('[data-name="node1"]')) &&
			/1–5\?/.test(all('[data-name="node7"]'))`,
	},
	9: {
		"rescue":            `['ping', 'ping-req', 'ping-ack'].every((s) => all('.call [data-sign="' + s + '"]').length)`,
		"suspicion travels": `all('.call [data-sign="suspicion"]').length`,
		"refutation":        `all('.call [data-sign="refutation"]').length`,
		"own verdict":       `/“6 failed”/.test(all('.note'))`,
	},
	10: {
		"long silence": `/phi [01]\./.test(all('.aside .value'))`,
		"threshold":    `/phi 2\.0/.test(all('.aside .value'))`, // the page's phi agrees with the node's
		"verdict":      `all('[data-tag="suspects"]').length === 11`,
	},
	12: {
		"round 1": `String(all('[data-is="knows"]')) === '2'`,
		"round 2": `String(all('[data-is="knows"]')) === '2,3'`,
	},
	13: {
		"call refused":    `all('.call [data-sign="refused"]').length`,
		"call unanswered": `all('.call [data-sign="unanswered"]').length`,
		"call waits":      `all('.call [data-sign="waits"]').length`,
	},
	19: {"deaf": `document.querySelector('.wall').getAttribute('d') && !all('.picture [data-sign="beat"]').length`},
	22: {
		"alive again": `all('.carried [data-is="fresh"]').length === 7 && !all('[data-name="node6"][data-tag]').length`,
	},
}

// checkPicture checks the picture at the cues of a lesson that has just been played. Each sign must be in the
// legend, a ring may mark only a node that the caption names, and no message may leave before its cause has arrived.
func checkPicture(ctx context.Context, t *testing.T, lesson int) {
	t.Helper()
	await(ctx, t, "the run is there", staged)
	conditions := map[string]string{"": `episode.cues.every(({ t }) => (theatre.seek(t),
		[...document.querySelectorAll('.picture [data-sign]')].every((e) =>
			all('[data-part="signs"] li:not([hidden]) [data-sign="' + e.dataset.sign + '"]').length) &&
		all('[data-pointed] .number').every((n) => RegExp('node' + n + '\\b').test(all('.cue'))))) &&
		theatre.calls.every((cause) => theatre.calls.every((c) =>
			c.from !== cause.to || c.t !== cause.heard?.t || c.leaves >= cause.arrives))`}
	for moment, condition := range pictured[lesson] {
		conditions[moment] = fmt.Sprintf(`(theatre.seek(episode.cues.find((c) => c.moment === %q).t), %s)`,
			moment, condition)
	}
	for moment, condition := range conditions {
		if !evaluate[bool](ctx, t, `(({ theatre }, { episode } = theatre) => {
			const all = (selector) => [...document.querySelectorAll(selector)].map((e) => e.textContent);
			return Boolean(`+condition+`);
		})(gossip.course)`) {
			t.Errorf("lesson %d, cue %q: the picture does not have %s", lesson, moment, condition)
		}
		if moment != "" {
			snapshot(ctx, t, fmt.Sprintf("lesson-%d %s.png", lesson, moment))
		}
	}
}
