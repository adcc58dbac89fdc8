package browser

import (
	"context"
	"testing"
	"time"

	"gossiprpc/harness/internal/lab/simfeed"
	"gossiprpc/internal/viewer"
)

// TestNotes checks that the panel of a node shows a detector's last note up to the chosen time, as text.
func TestNotes(t *testing.T) {
	program := chromium(t)
	run := recordRun(t, func(*simfeed.World) {})
	for i, text := range []string{"first", "<b>second</b>", "third"} {
		var err error
		run, err = viewer.AppendLine(run, time.Duration(21+i)*time.Second, viewer.Note{Node: 0, Of: 1, Text: text})
		must(t, err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*patience)
	defer cancel()
	ctx, closeBrowser := open(ctx, t, program)
	defer closeBrowser()
	visit(ctx, t, serveStream(t, run))
	seeks(ctx, t, 22.5)
	evaluate[bool](ctx, t, `(gossip.views[0].choose(gossip.views[0], 1, false), true)`)
	panel := shows("node-parts")
	await(ctx, t, "the panel has the second note only",
		`/node1 at 22.00 s: <b>second<.b>/.test(`+panel+`) && !/first|third/.test(`+panel+`)`)
}
