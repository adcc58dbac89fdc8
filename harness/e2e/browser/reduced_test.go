package browser

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/internal/script/scriptgen"
	"gossiprpc/internal/needs"
)

// longHost is appended to the names of the nodes in half of the runs.
const longHost = ".rack-12.failure-lab.eu-central.example.org"

// eventfulScript returns a script with deaths and verdicts.
func eventfulScript(r *rand.Rand, c scriptgen.ClusterShape, seed int) string {
	order := r.Perm(c.Nodes)
	first, second := fmt.Sprint("node", order[0]+1), fmt.Sprint("node", order[1]+1)
	var lines []string
	switch seed % 5 {
	case 0: // all nodes die
		lines = []string{"kill " + first, "await dead " + first, fmt.Sprintf("sleep %ds", r.IntN(15))}
		for _, i := range order[1:] {
			lines = append(lines, fmt.Sprint("kill node", i+1), fmt.Sprintf("sleep %ds", r.IntN(3)))
		}
	case 1: // a second death after case 3, or during it
		lines = []string{"kill " + first, "await dead " + first, "restart " + first, "[monitor] menu 3"}
		if seed%15 != 11 {
			lines = append(lines, "[monitor] await results", fmt.Sprintf("sleep %ds", r.IntN(5)))
		}
		lines = append(lines, "kill "+second)
	case 2:
		lines = append(c.Episode(r), c.Overlapping(r, 1)...)
	default:
		lines = c.Overlapping(r, 3)
	}
	return fmt.Sprintf("cluster %d %s\nawait joined\nallow dead others\n%s\nsleep 30s\n",
		c.Nodes, c.Detector, strings.Join(lines, "\n"))
}

// TestReducedViewsSayNothingFalse records generated scripts in full, and then views each run with less: without the
// records of some nodes, with the monitor's records alone, through the monitor's feed, and through the polls of a
// dashboard that is opened late. A reduced view may say less, but nothing that the full record contradicts.
//
// testdata/reduced.js checks headline, picture, Why panel and table. checkAnswers checks replay why and replay at.
func TestReducedViewsSayNothingFalse(t *testing.T) {
	ctx, closeBrowser := open(t.Context(), t, chromium(t))
	defer closeBrowser()
	loadCheck(ctx, t, "reduced.js")
	for seed := range 300 {
		// In 217, a heal ends the nodes' agreement before any of them withdraws its verdict.
		if seed >= needs.BySize(5, 300) && seed != 217 {
			continue
		}
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(uint64(seed), 1))
			c := scriptgen.Cluster(seed, 5+r.IntN(2))
			script, nodes := eventfulScript(r, c, seed), c.Nodes
			run := tapScript(t, seed, script)
			unrecorded := fmt.Sprintf("node[%d%d%d]", 1+r.IntN(nodes), 1+r.IntN(nodes), 1+r.IntN(nodes))
			folders, views := map[string]string{}, map[string]string{}
			reductions := map[string][]string{"without " + unrecorded: {"records/" + unrecorded + "-*"}}
			if c.Monitor {
				views["polls"] = run.polled(t, r)
				reductions["the monitor's records"] = []string{"records/[np]*", "*.json*", "*.txt"}
			}
			for name, lacking := range reductions {
				folders[name], views[name] = run.without(t, lacking...)
			}
			for life, feed := range run.feeds {
				views[fmt.Sprint("feed ", life+1)] = run.lines(t, feed)
				views[fmt.Sprint("end of feed ", life+1)] = run.lines(t, joinedLate(feed, 1+r.IntN(len(feed))))
			}
			wrong := checkAnswers(t, run.folder, folders, nodes, time.Duration(r.IntN(len(run.polls)))*time.Second)
			wrong = append(wrong, compareWhy(ctx, t, run.folder)...)
			suffix := []string{longHost, ""}[seed%2]
			arguments, err := json.Marshal([]any{string(readStory(t, run.folder)), views, suffix})
			must(t, err)
			if wrong = append(wrong, evaluate[[]string](ctx, t, "check(..."+string(arguments)+")")...); len(wrong) > 0 {
				t.Errorf("%s\nin this script:\n%s", strings.Join(wrong, "\n"), script)
			}
		})
	}
}
