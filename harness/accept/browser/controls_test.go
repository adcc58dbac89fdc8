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
	await(ctx, t, "the loss goes on", `gossip.course.theatre.episode.history.head.loss === '20%'`)
}
