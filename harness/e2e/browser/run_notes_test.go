package browser

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/internal/lab/simfeed"
	"gossiprpc/internal/viewer"
)

// shownNotes is the visible text of the notes on a run, one on each line.
const shownNotes = `[...document.querySelectorAll('[data-at="run-notes"] li')]
	.filter((li) => li.checkVisibility()).map((li) => li.textContent).join('\n')`

// scriptsGetNotes runs a script that passes only because of a slip. The lab at the address must show its note with the
// result, and drop it for the next script.
func scriptsGetNotes(ctx context.Context, t *testing.T, address string) {
	const earlier = "kill node3; menu 1; await results; kill node4; menu 1; sleep 40s; expect victims node3"
	visit(ctx, t, address)
	// Each script has its own number of nodes, which tells its result from the one before it.
	for i, c := range []struct{ lines, notes string }{
		{earlier, `/^Note: a result was checked although a later test case had begun.*$/`},
		{"kill node3; menu 1; await results; expect victims node3; stop", `/^$/`},
	} {
		nodes := 6 + i
		play(ctx, t, strings.ReplaceAll(fmt.Sprintf("cluster %d brr; await settled; %s", nodes, c.lines), "; ", "\n"))
		await(ctx, t, c.lines+": passed", fmt.Sprintf(`gossip.views[0].history.head.n === %d && %s === 'passed'`,
			nodes, shows("source")))
		await(ctx, t, c.lines+": its notes", c.notes+`.test(`+shownNotes+`)`)
		snapshot(ctx, t, fmt.Sprintf("notes-%d.png", i+1))
	}
}

// TestLabShowsNotes does the same in the lab that gossiprpc serves, where the notes come from the run's folder.
func TestLabShowsNotes(t *testing.T) {
	program := chromium(t)
	address := runLab(t)
	ctx, cancel := context.WithTimeout(t.Context(), 4*patience)
	defer cancel()
	ctx, closeBrowser := open(ctx, t, program)
	defer closeBrowser()
	scriptsGetNotes(ctx, t, address)
}

// notesAreText checks that a stored run shows its notes from its first moment on, and never as markup.
func notesAreText(ctx context.Context, t *testing.T, _ *simulated) {
	run, err := viewer.AppendLine(recordRun(t, func(*simfeed.World) {}), time.Minute,
		viewer.EndOfRun{Verdict: "pass", Notes: []string{"<b>one</b>"}})
	must(t, err)
	visit(ctx, t, serveStream(t, run))
	seeks(ctx, t, 1)
	await(ctx, t, "the note", shownNotes+` === 'Note: <b>one</b>'`)
}
