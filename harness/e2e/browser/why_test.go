package browser

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	"gossiprpc/harness/internal/replay"
	"gossiprpc/internal/viewer"
)

// compareWhy returns the facts about a run's verdicts on which the Why panel and replay why differ. It needs the page
// of loadCheck.
func compareWhy(ctx context.Context, t *testing.T, folder string) []string {
	t.Helper()
	story, names, answers := string(readStory(t, folder)), map[int]string{}, map[int][]string{}
	for line := range strings.Lines(story) {
		_, e, err := viewer.ReadLine([]byte(line))
		must(t, err)
		if n, ok := e.(viewer.Node); ok {
			names[n.Index] = n.Name
		}
		if v, ok := e.(viewer.Verdict); ok && v.Failed && answers[v.Node] == nil {
			answers[v.Node] = answer(t, folder, func(s *replay.Story, out *strings.Builder) error {
				return s.Why(ctx, out, names[v.Node])
			})[1:]
		}
	}
	arguments, err := json.Marshal([]any{story, answers})
	must(t, err)
	return evaluate[[]string](ctx, t, "import('/why.js').then((m) => m.check(..."+string(arguments)+"))")
}

// libraryHasNoLastHeard reads the panel, a tooltip and the legend, before and after a verdict.
func libraryHasNoLastHeard(ctx context.Context, t *testing.T, _ *simulated) {
	run := playScript(t, 0, "cluster 4 library\nawait settled\nkill node4\nawait dead node4\n")
	visit(ctx, t, serveStream(t, run.story)+"#node=4")
	for _, kind := range []string{"faults", "verdict"} {
		seeks(ctx, t, evaluate[float64](ctx, t, `gossip.views[0].history.events.findLast((e) => e.k === '`+kind+`').t`))
		got := evaluate[string](ctx, t, `document.body.innerText + gossip.views[0].cellText({ row: 0, column: 3 })`)
		if strings.Contains(got, "heard") || strings.Contains(got, "→") || !strings.Contains(got, "suspect it") {
			t.Errorf("after the last %s event, want suspicions only: %s", kind, got)
		}
		snapshot(ctx, t, "library-"+kind+".png")
	}
}
