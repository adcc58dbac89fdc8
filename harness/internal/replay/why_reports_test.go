package replay_test

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"gossiprpc/internal/needs"
	"gossiprpc/internal/viewer"
)

// field returns the first group of a pattern in a text, or "".
func field(text, pattern string, args ...any) string {
	if m := regexp.MustCompile(fmt.Sprintf(pattern, args...)).FindStringSubmatch(text); m != nil {
		return m[1]
	}
	return ""
}

func TestWhyAgreesWithAtIfReportsAreLost(t *testing.T) {
	needs.Seconds(t)
	needs.NoRaceDetector(t)
	const script = "cluster 8 brr; network servers lose 5%; await settled; kill node4; await dead node4 within 2m"
	heldBack, first := 0, needs.BySize(44, 0)
	for seed := first; seed < needs.BySize(60, 80); seed++ {
		folder := folderOf(t, seed, script)
		verdictAt, late := lateReport(t, folder, 3)
		text := why(t, folder, "node4")
		heard, latest := map[string]float64{}, 0.0
		for observer := range strings.FieldsSeq("node1 node2 node3 node5 node6 node7 node8") {
			want := field(at(t, folder, verdictAt, observer), `(?m)^node4 +\d+ +\d+ +([\d.]+) s`)
			if got := field(text, `(?m)^%s +([\d.]+) s`, observer); got != want || want == "" {
				t.Errorf("seed %d: at says that %s last heard of node4 at %s s, and why says\n%s", seed+1, observer, want, text)
			}
			heard[observer], _ = strconv.ParseFloat(want, 64) // the comparison above has reported an empty text
			latest = max(latest, heard[observer])
		}
		if heard[field(text, `last observer to hear of it was (node\d)`)] != latest {
			t.Errorf("seed %d: at says that the observers last heard of node4 at %v, and why says\n%s", seed+1, heard, text)
		}
		if got := field(text, `(node\d).*held the verdict back`); got != late {
			t.Errorf("seed %d: the verdict has waited for a lost report of %q, and why says\n%s", seed+1, late, text)
		}
		if late != "" {
			heldBack++
		}
	}
	if heldBack == 0 {
		t.Error("no lost report has held a verdict back")
	}
}

// lateReport returns the time of the verdict on a node. It also names the observer, if any, that had suspected the node
// for a while when the monitor learnt of that, or stopped waiting for it, and at once gave the verdict.
func lateReport(t *testing.T, folder string, node int) (verdictAt time.Duration, observer string) {
	t.Helper()
	run := openRun(t, folder)
	suspects, known, freed := map[int]time.Duration{}, map[int]bool{}, map[time.Duration]string{}
	free := func(at time.Duration, by int) {
		if since, ok := suspects[by]; ok && !known[by] && at-since > time.Second/4 {
			freed[at] = fmt.Sprint("node", by+1)
		}
	}
	err := run.Stream(t.Context(), func(at time.Duration, e viewer.Event) {
		switch e := e.(type) {
		case viewer.Opinion:
			if e.Of == node && e.Suspect {
				suspects[e.Node] = at
			} else if e.Of == node {
				delete(suspects, e.Node)
			}
		case viewer.Cell:
			if e.Of == node {
				free(at, e.By)
				known[e.By] = e.Suspect
			}
		case viewer.Voice:
			if !e.Eligible {
				free(at, e.Node)
			}
		case viewer.Verdict:
			if e.Node == node && verdictAt == 0 {
				verdictAt, observer = at, freed[at]
			}
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	return verdictAt + time.Microsecond, observer // a story rounds its times
}
