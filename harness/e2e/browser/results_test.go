package browser

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"
)

// threeCases has the demo's test cases. The first one begins after its verdict.
const threeCases = "cluster 8 scrr\nawait joined\nkill node7\nawait dead node7\nmenu 1\nawait results\n" +
	"kill node2 node8\nmenu 2\nawait results\nsleep 1s\nrestart node8\nmenu 3\nawait results\nsleep 2s\n"

// returnLeadsTheHeadline reads the bold text from the restart to the end of the run.
func returnLeadsTheHeadline(ctx context.Context, t *testing.T, _ *simulated) {
	visit(ctx, t, serveStream(t, playScript(t, 0, threeCases).story)+"#panel=cases")
	times := evaluate[[]float64](ctx, t, `(({ events }) => [...new Set(events
		.slice(events.findIndex((e) => e.what === 'restart'))
		.filter((e) => ['act', 'case', 'verdict'].includes(e.k)).map((e) => e.t))])(gossip.views[0].history)`)
	if len(times) < 4 {
		t.Fatalf("case 3 has events at %v, want at least 4", times)
	}
	for _, at := range times {
		bold, rest, _ := strings.Cut(seeks(ctx, t, at+1e-5), ". ")
		if !regexp.MustCompile(`node8 was started again|is back`).MatchString(bold) || !strings.Contains(rest, "node7") {
			t.Errorf("at %v s the headline is %q, then %q; want the return, then the dead nodes", at, bold, rest)
		}
	}
	snapshot(ctx, t, "return-leads.png")
}

// resultsNameTheirNodes gives the nodes of one run each kind of name and address.
func resultsNameTheirNodes(ctx context.Context, t *testing.T, _ *simulated) {
	story := playScript(t, 0, threeCases).story
	for i, c := range []struct{ name, address string }{
		{"node#", "node#:5000"},
		{"[fd00::#]:5000", "[fd00::#]:5000"},
		{"2001:db8:85a3:8d3:1319:8a2e:370:734#", "[2001:db8:85a3:8d3:1319:8a2e:370:734#]:5000"},
	} {
		rename := func(text string) string {
			text = regexp.MustCompile(`node(\d):5000`).ReplaceAllString(text, strings.Replace(c.address, "#", "${1}", 1))
			return regexp.MustCompile(`node(\d)`).ReplaceAllString(text, strings.Replace(c.name, "#", "${1}", 1))
		}
		visit(ctx, t, serveStream(t, []byte(rename(string(story))))+"#panel=cases&lanes=all")
		seeks(ctx, t, evaluate[float64](ctx, t, `gossip.views[0].end`))
		snapshot(ctx, t, fmt.Sprintf("results-%d.png", i))
		await(ctx, t, "the results fit into the panel",
			`((e) => e.scrollWidth <= e.clientWidth)(document.querySelector('[data-at="results"]'))`)
		await(ctx, t, "the lanes have short names that differ", `import('./words.js').then(({ shortName }) =>
			new Set(gossip.views[0].state.nodes.map((n) => shortName(n.name).slice(0, 18))).size === 8)`)
		got := evaluate[string](ctx, t, shows("results")+` + `+shows("about-cases")+
			` + gossip.views[0].shorten('`+rename("waits for node3:5000: 1 of 6")+`')`)
		for _, want := range []string{
			"one death (node7)", "deaths at once (node2 and node8)", "a return (node8)", "rules differ",
			"waits for node3: 1 of 6",
		} {
			if !strings.Contains(got, rename(want)) {
				t.Errorf("the panel lacks %q: %s", rename(want), got)
			}
		}
	}
}

// rangesOfAddresses checks that a range never includes other nodes. After fd00::9 comes fd00::a.
func rangesOfAddresses(ctx context.Context, t *testing.T, run *simulated) {
	visit(ctx, t, serveStream(t, run.lines))
	for prefix, want := range map[string]string{
		"fd00::":     "fd00::8, fd00::9, fd00::10 and fd00::11",
		"[fd00::1]:": "[fd00::1]:8 to [fd00::1]:11",
		"10.0.0.1:":  "10.0.0.1:8 to 10.0.0.1:11",
	} {
		if got := evaluate[string](ctx, t, `import('./words.js').then(({ range }) =>
			range({ machines: [], name: (i) => '`+prefix+`' + i }, [8, 9, 10, 11]))`); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
