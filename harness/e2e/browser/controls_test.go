package browser

import (
	"context"
	"fmt"
	"testing"

	"gossiprpc/docs/tutorial"
)

// happenings is an expression for what the nodes and the monitor do in the staged run, without the script's own acts.
const happenings = `gossip.course.theatre.episode.history.events
	.filter((e) => !['run', 'act', 'log', 'end-of-run'].includes(e.k)).map((e) => JSON.stringify(e))`

// controlsWork moves each control of each lesson in the step with the student's own cluster. Each move must give
// another run, which is not merely longer or shorter. If all is false, a control moves only to one other value.
func controlsWork(ctx context.Context, t *testing.T, address string, all bool) {
	lessons, err := tutorial.Lessons()
	must(t, err)
	load(ctx, t, address, staged)
	for i, l := range lessons {
		evaluate[bool](ctx, t, fmt.Sprintf(`(gossip.course.open(%d), gossip.course.go('play'), true)`, i+1))
		await(ctx, t, l.Name+" plays", staged)
		for c, control := range l.Controls {
			evaluate[int](ctx, t, `(window.runs = [`+happenings+`]).length`)
			for _, value := range control.Values {
				if value == l.Variants[l.Played].Values[c] {
					continue
				}
				tap(ctx, t, fmt.Sprintf(`[name="control%d"][value=%q]`, c, value))
				await(ctx, t, l.Name+" plays with "+value, staged)
				if !evaluate[bool](ctx, t, `((run) => runs.every((other) =>
					run.some((e, i) => i < other.length && e !== other[i])) && runs.push(run) > 0)(`+happenings+`)`) {
					t.Errorf("lesson %d, %s: %s gives the same run as another value", i+1, control.Label, value)
				}
				if !all {
					break
				}
			}
		}
	}
}

// ownFaults causes each kind of fault by clicks, and ends it again.
func ownFaults(ctx context.Context, t *testing.T, address string) {
	load(ctx, t, address, staged)
	try := func(lesson int) {
		evaluate[bool](ctx, t, fmt.Sprintf(`(gossip.course.open(%d), gossip.course.go('play'), true)`, lesson))
	}
	node := func(n int) string { return fmt.Sprintf(`[data-name="node%d"]`, n) }
	failed := func(want string) string {
		return `String([...document.querySelectorAll('.node[data-is="failed"] .number')].map((e) => e.textContent)
			.sort()) === '` + want + `'`
	}

	try(7)
	tap(ctx, t, `[name="control0"][value="2"]`)
	playUntil(ctx, t, failed("7,8"))
	// The second click comes before the first has taken effect.
	evaluate[bool](ctx, t, `(gossip.course.pick('node8'), gossip.course.pick('node6'), true)`)
	playUntil(ctx, t, failed("6,7"))
	tap(ctx, t, `[data-part="mend"]`)
	playUntil(ctx, t, failed(""))
	tap(ctx, t, `.monitor`)
	playUntil(ctx, t, part("status")+`.textContent.includes('I hear too little')`)

	try(1)
	playUntil(ctx, t, has(node(6)+`[data-fate="frozen"]`))
	tap(ctx, t, node(2))
	playUntil(ctx, t, failed("2,6"))
	playUntil(ctx, t, failed("2")) // the lesson wakes node6 up
	tap(ctx, t, node(2))
	playUntil(ctx, t, failed(""))

	try(21)
	playUntil(ctx, t, has(`.call [data-sign="unanswered"]`))
	tap(ctx, t, `[name="tool"][value="cuts it off"]`)
	tap(ctx, t, node(3))
	playUntil(ctx, t, failed("3"))
	tap(ctx, t, `[data-part="mend"]`)
	playUntil(ctx, t, failed(""))
	await(ctx, t, "the loss goes on", `gossip.course.theatre.episode.history.head.faults.loss === 0.2`)
}

// beginsWithTheLesson checks that phi has learnt as much in the student's own cluster as in the lesson's run.
func beginsWithTheLesson(t *testing.T, ctx context.Context, address string) {
	for _, lesson := range []int{10, 11} {
		load(ctx, t, fmt.Sprint(address, "#lesson=", lesson), staged)
		evaluate[bool](ctx, t, `(gossip.course.go('change'), true)`)
		tap(ctx, t, `[name^="control"][value$="phi"]`)
		var pasts []string
		for _, step := range []string{"watch", "play"} {
			tap(ctx, t, `.onward [data-go="`+step+`"]`)
			await(ctx, t, step, staged)
			pasts = append(pasts, evaluate[string](ctx, t, `(({ from, history }) => from + ' s and ' +
				history.events.filter((e) => e.k === 'heard' && e.t < from).length)(gossip.course.theatre.episode)`))
			atAllSizes(ctx, t, fmt.Sprint("phi-", lesson, "-", step), func() {
				evaluate[bool](ctx, t, `(({ theatre }) => (theatre.seek(theatre.episode.from + 40), true))(gossip.course)`)
			})
			evaluate[bool](ctx, t, `(gossip.course.go('change'), true)`)
		}
		await(ctx, t, "phi's table has no mark of T_fail",
			`getComputedStyle(document.querySelector('.carried .age')).borderRightWidth === '0px'`)
		if pasts[0] != pasts[1] {
			t.Errorf("lesson %d begins after %s messages, but Try it after %s", lesson, pasts[0], pasts[1])
		}
	}
}

// covered lists the remarks of the picture that cover a node, the monitor or each other, or that leave the picture.
const covered = `(() => {
	const all = (selector) => [...document.querySelectorAll(selector)], box = (e) => e.getBoundingClientRect();
	const remarks = all('[data-tag] .remarks rect, .note:not(:empty):not([data-tag] rect + *)');
	const frame = box(document.querySelector('.picture'));
	const meet = (a, b) => a.left < b.right - 1 && b.left < a.right - 1 && a.top < b.bottom - 1 && b.top < a.bottom - 1;
	const onDisc = (a, { x, y, width }, r = width / 2) =>
		Math.hypot(Math.max(0, a.left - x - r, x + r - a.right), Math.max(0, a.top - y - r, y + r - a.bottom)) < r - 1;
	return remarks.filter((e) => box(e).width && (box(e).left < frame.left - 1 || box(e).right > frame.right + 1 ||
		all('.node .body').some((disc) => onDisc(box(e), box(disc))) ||
		[...remarks, ...all('.monitor rect')].some((other) => other !== e && meet(box(e), box(other)))))
		.map((e) => e.closest('.node').ariaLabel);
})()`

// nothingCovered looks at a partition of 16 nodes, in which each node has a tag.
func nothingCovered(t *testing.T, ctx context.Context, address string) {
	load(ctx, t, address+"#lesson=24", staged)
	evaluate[bool](ctx, t, `(gossip.course.go('play'), true)`)
	await(ctx, t, "it plays", staged)
	for _, look := range []string{"normal", "large"} {
		atAllSizes(ctx, t, "tags-"+look, func() {
			for _, at := range []int{12, 48, 36, 24} {
				if got := evaluate[[]string](ctx, t, fmt.Sprintf(
					`(({ theatre }) => (theatre.seek(theatre.episode.from + %d), %s))(gossip.course)`,
					at, covered)); len(got) > 0 {
					t.Errorf("%s type, at %d s: these cover something: %q", look, at, got)
				}
			}
			if cut := evaluate[int](ctx, t, part("aside")+`.scrollWidth - `+part("aside")+`.clientWidth`); cut > 0 {
				t.Errorf("%s type: %d points of the table are cut off", look, cut)
			}
			const tags = `document.querySelectorAll('[data-tag] rect + .note:not(:empty)').length`
			if n := evaluate[int](ctx, t, tags); n != 16 {
				t.Errorf("%s type: %d tags, want 16", look, n)
			}
		})
		press(ctx, t, "b")
	}
}
