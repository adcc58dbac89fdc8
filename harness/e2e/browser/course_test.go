package browser

import (
	"context"
	"fmt"
	"math"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"gossiprpc/docs/tutorial"
	"gossiprpc/harness/internal/lab/server"
)

// staged is true when the lesson's run can be played.
const staged = `Boolean(window.gossip?.course?.theatre.episode)`

// part returns an expression for a part of the course's page.
func part(name string) string { return `document.querySelector('[data-part="` + name + `"]')` }

// tap clicks an element of the course, which must be visible and enabled.
func tap(ctx context.Context, t *testing.T, selector string) {
	t.Helper()
	if !evaluate[bool](ctx, t, fmt.Sprintf(`((e) => e.checkVisibility({ visibilityProperty: true }) && !e.disabled &&
		e.dispatchEvent(new MouseEvent('click', { bubbles: true })))(document.querySelector(%q))`, selector)) {
		t.Fatalf("%s cannot be clicked", selector)
	}
}

// predictions returns a wrong and a right prediction for a lesson.
func predictions(l tutorial.Lesson) (wrong, right []string) {
	answer := func(v tutorial.Variant) float64 { return v.Answers[l.Measures[0]][0] }
	switch l.Predict {
	case "nodes":
		return l.Nodes[:1], l.Nodes[1:] // the first node stays picked
	case "highest":
		top := slices.MaxFunc(l.Variants, func(a, b tutorial.Variant) int { return int(answer(a) - answer(b)) })
		return l.Variants[l.Played].Values, top.Values
	}
	return []string{l.Predict}, []string{fmt.Sprint(math.Round(answer(l.Variants[l.Played])))}
}

// predict enters a prediction, and starts the run.
func predict(ctx context.Context, t *testing.T, l tutorial.Lesson, prediction []string) {
	t.Helper()
	for _, value := range prediction {
		switch l.Predict {
		case "nodes":
			tap(ctx, t, `[data-name="`+value+`"]`)
		case "highest":
			tap(ctx, t, `[name="guess"][value="`+value+`"]`)
		default:
			evaluate[bool](ctx, t,
				`((e) => (e.value = `+value+`, e.dispatchEvent(new Event('input'))))(`+part("number")+`)`)
		}
	}
	tap(ctx, t, `[data-part="start"]`)
}

// playToTheEnd plays a lesson's run. It returns the clock at each cue.
func playToTheEnd(ctx context.Context, t *testing.T) map[string]string {
	t.Helper()
	await(ctx, t, "it plays", `gossip.course.theatre.playing`)
	return evaluate[map[string]string](ctx, t, `(() => {
		const { theatre } = gossip.course, clocks = {};
		for (; theatre.playing; theatre.pass(2)) {
			if (`+part("cue")+`.textContent) clocks[theatre.cue.moment] ??= `+part("clock")+`.textContent;
		}
		return clocks;
	})()`)
}

// everyLesson plays the whole course from the offline page, with a wrong and a right prediction each. It uses the
// screen of a projector, with large type.
func everyLesson(ctx context.Context, t *testing.T, site string) {
	file := filepath.Join(site, server.OfflinePage)
	info, err := os.Stat(file)
	must(t, err)
	if info.Size() > 20e6 {
		t.Errorf("%s has %d bytes, want 20 MB at most", file, info.Size())
	}
	lessons, err := tutorial.Lessons()
	must(t, err)
	address := "file://" + filepath.ToSlash(file)
	opening(ctx, t, address)
	must(t, chromedp.Do(ctx, chromedp.EmulateViewport(1024, 768)))
	defer func() { must(t, chromedp.Do(ctx, chromedp.EmulateViewport(1440, 900))) }()
	press(ctx, t, "b")
	tap(ctx, t, `[data-part="onward"]`)
	for i, l := range lessons {
		await(ctx, t, l.Name+" opens, and does not run without a prediction", fmt.Sprintf(
			`%s && location.hash.startsWith('#lesson=%d&') && %s.disabled &&
			document.querySelector('[data-go="run"]').disabled`,
			staged, i+1, part("start")))
		checkLooks(ctx, t, l.Name)
		wrong, right := predictions(l)
		for j, prediction := range [][]string{wrong, right} {
			tap(ctx, t, `[data-go="predict"]`)
			await(ctx, t, "the ring is there", staged)
			if predict(ctx, t, l, prediction); j == 0 {
				await(ctx, t, "it plays", `gossip.course.theatre.playing`)
				checkLooks(ctx, t, l.Name)
				tap(ctx, t, `.onward [data-go="compare"]`)
			} else {
				checkCues(t, l, playToTheEnd(ctx, t))
			}
			got := evaluate[string](ctx, t, `((e) => e.hidden ? 'hidden' : e.dataset.is)(`+part("outcome")+`)`)
			if want := []string{"wrong", "right"}[j]; got != want {
				t.Errorf("%s: the outcome of %v is %s, want %s", l.Name, prediction, got, want)
			}
		}
		checkPicture(ctx, t, i+1)
		checkLooks(ctx, t, l.Name)
		tap(ctx, t, `.primary[data-go="change"]`)
		checkLooks(ctx, t, l.Name)
		before := evaluate[string](ctx, t, part("plots")+`.innerHTML`)
		tap(ctx, t, `[name="control0"]:not(:checked)`)
		after := evaluate[string](ctx, t, part("plots")+`.innerHTML`)
		if after == before || strings.Contains(after, "NaN") {
			t.Errorf("%s: the plot does not answer the control: %s", l.Name, after)
		}
		if i+1 < len(lessons) {
			tap(ctx, t, `[data-part="onward"]`)
		}
	}
	freePlay(ctx, t, address)
	predictionsAsTyped(ctx, t, address)
}

// checkLooks checks the current step: labels of drawings can be read, a run's ring has room, and buttons that do
// different things have different names.
func checkLooks(ctx context.Context, t *testing.T, lesson string) {
	t.Helper()
	for _, wrong := range evaluate[[]string](ctx, t, afterFrames(`(() => {
		const seen = (selector) => [...document.querySelectorAll('#course ' + selector)]
			.filter((e) => e.checkVisibility() && e.textContent);
		const height = (e) => parseFloat(getComputedStyle(e).fontSize) * e.getScreenCTM().a;
		const does = (e) => e.dataset.go ?? e.dataset.part, buttons = seen('button');
		return [
			...seen('svg text:not(.number)').filter((e) => height(e) < 12).map((e) => e.textContent + ' is too small'),
			...seen('.picture').filter((e) => gossip.course.step === 'run' && e.getScreenCTM().a < 0.65)
				.map(() => 'the ring is too small'),
			...buttons.filter((a) => buttons.some((b) => (a.textContent === b.textContent) && does(a) !== does(b)))
				.map((e) => 'two buttons are called ' + e.textContent),
		].map((text) => gossip.course.step + ': ' + text);
	})()`)) {
		t.Errorf("%s, %s", lesson, wrong)
	}
}

// checkCues checks that a run has shown all cues, and that its clock has agreed with the stored answer.
func checkCues(t *testing.T, l tutorial.Lesson, clocks map[string]string) {
	t.Helper()
	if len(clocks) != len(l.Cues) {
		t.Errorf("%s: the run has shown the cues %v, want %d", l.Name, clocks, len(l.Cues))
	}
	moment, timed := map[string]string{
		"time to the verdict, s": l.Cues[len(l.Cues)-1].Moment, "time to the first suspicion, s": "first suspicion",
		"time until all suspect, s": "all suspect", "time until suspicions end, s": "all cleared",
		"time until all know, rounds": "all know",
	}[l.Measures[0]]
	if !timed {
		return
	}
	got, err := strconv.ParseFloat(strings.Trim(clocks[moment], "Round s"), 64)
	if want := l.Variants[l.Played].Answers[l.Measures[0]][0]; err != nil || math.Abs(got-want) > 0.11 {
		t.Errorf("%s: the clock says %q at %q, but the stored answer is %g", l.Name, clocks[moment], moment, want)
	}
}

// lessonByKeyboard takes the first lesson without a mouse, and finds its progress again.
func lessonByKeyboard(t *testing.T, ctx context.Context, address string) {
	load(ctx, t, address+"#lesson=1", staged)
	reach := func(selector, keys string) {
		t.Helper()
		for range 80 {
			if evaluate[bool](ctx, t, fmt.Sprintf(`document.activeElement.matches(%q)`, selector)) {
				press(ctx, t, keys)
				return
			}
			press(ctx, t, kb.Tab)
		}
		t.Fatalf("Tab does not lead to %s", selector)
	}
	reach(`[data-name="node3"]`, " ")
	reach(`[data-name="node6"]`, " "+kb.Enter)
	await(ctx, t, "it plays", `gossip.course.theatre.playing`)
	press(ctx, t, kb.PageDown)
	await(ctx, t, "Next plays to the next caption, and waits there",
		`(({ playing, cue, t }) => !playing && cue.moment === 'kill' && t === cue.t)(gossip.course.theatre)`)
	press(ctx, t, kb.PageDown)
	await(ctx, t, "it plays on, and does not jump",
		`(({ playing, cue }) => playing && cue.moment === 'kill')(gossip.course.theatre)`)
	press(ctx, t, strings.Repeat(kb.ArrowRight, 10)) // a second press jumps
	await(ctx, t, "the outcome has the focus", `document.activeElement.textContent === 'Well predicted'`)
	reach(`.primary[data-go="change"]`, kb.Enter)
	reach(`[name="control0"]`, kb.ArrowRight)
	reach(`[data-go="watch"]`, kb.Enter)
	await(ctx, t, "a run with a longer freeze plays", `gossip.course.theatre.playing &&
		(([, pause, resume]) => Math.round(resume.t - pause.t) === 40)(gossip.course.theatre.episode.acts)`)
	load(ctx, t, address, staged)
	await(ctx, t, "the course goes on with lesson 2",
		`location.hash === '#lesson=2' && document.querySelector('.numbers .done').textContent === '1'`)
}

// lessonOnAllScreens checks that each step has its picture or its button in view, and readable texts.
func lessonOnAllScreens(t *testing.T, ctx context.Context, address string) {
	load(ctx, t, address+"#lesson=4&theme=light", staged)
	evaluate[bool](ctx, t, `(gossip.course.predict(10), true)`)
	for _, look := range []string{"light", "dark-large"} {
		for _, step := range [][2]string{
			{"predict", ".question"}, {"run", ".cue"}, {"compare", ".pair"}, {"change", ".plots svg"},
		} {
			tap(ctx, t, `[data-go="`+step[0]+`"]:enabled`)
			evaluate[bool](ctx, t, `gossip.course.theatre.playing = false`)
			atAllSizes(ctx, t, "lesson-"+step[0]+"-"+look, func() {
				await(ctx, t, step[1]+" is in view, and the text fits", inView(step[1], 20)+
					` && ((e) => e.scrollHeight <= e.clientHeight)(document.querySelector('.guide'))`)
			})
			if weak := evaluate[[]string](ctx, t, weakTexts); len(weak) > 0 {
				t.Errorf("%s, %s: too little contrast: %q", look, step[0], weak)
			}
		}
		press(ctx, t, "db")
	}
}

// courseAddresses follows links into the course, from there to the lab, and back. The course is served as by
// gossiprpc course, whose usual port is taken.
func courseAddresses(t *testing.T, ctx context.Context, _ string) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer taken.Close()
	address := served(t, func(ctx context.Context, ready func(string)) error {
		return server.Course(ctx, taken.Addr().String(), ready)
	})
	load(ctx, t, address+"#lesson=99", staged)
	await(ctx, t, "a complaint",
		`document.getElementById('complaints').textContent.startsWith('there is no lesson 99')`)
	evaluate[string](ctx, t, `location.hash = '#lesson=3'`)
	await(ctx, t, "lesson 3", part("title")+`.textContent === 'News travels'`)
	must(t, chromedp.Do(ctx, chromedp.Focus(`[data-part="number"]`)))
	press(ctx, t, "44"+kb.Enter)
	await(ctx, t, "44 is refused",
		`gossip.course.step === 'predict' && `+part("hint")+`.textContent.includes('0 to 16')`)
	press(ctx, t, kb.Backspace+kb.Enter)
	tap(ctx, t, `.onward [data-go="compare"]`)
	tap(ctx, t, `.primary[data-go="change"]`)
	tap(ctx, t, `[name="control0"][value="24"]`)
	tap(ctx, t, `[data-part="in-lab"]`)
	await(ctx, t, "the lab has the chosen variant", `((e) => e?.checkVisibility() && e.value.includes('cluster 24 brr'))(
		document.querySelector('.lab textarea'))`)
	// The browser complains if the server ends while the simulator is being loaded.
	await(ctx, t, "the lab runs", `gossip.views[0].history.length > 0`)
	evaluate[bool](ctx, t, `(history.back(), true)`)
	await(ctx, t, "the lesson is where it was", part("plots")+`.checkVisibility()`)
}
