package scenario_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/replay/story"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/testfile"
)

// toldLines keeps the progress lines of a run.
type toldLines struct {
	scenario.Silent
	lines []string
}

func (p *toldLines) Event(_ time.Duration, text string) { p.lines = append(p.lines, text) }

func runTold(t *testing.T, script string) (scenario.Outcome, []string) {
	t.Helper()
	o, told := scenario.DefaultOptions(), &toldLines{}
	o.Backend, o.Runs, o.Seed, o.Unrecorded, o.Progress = sim.Backend{}, t.TempDir(), 70, true, told
	out, err := scenario.Run(t.Context(), o, "script.txt", []byte(script))
	if err != nil || out.Verdict != harness.Pass {
		t.Fatalf("%s %q, %v", out.Verdict, out.Reasons, err)
	}
	return out, told.lines
}

// loggedAt returns the times of the lines of events.jsonl that have this event, and this text in their detail.
func loggedAt(t *testing.T, out scenario.Outcome, event, detail string) (times []float64) {
	t.Helper()
	text := testfile.Read(t, filepath.Join(out.Folder, "events.jsonl"))
	for line := range bytes.Lines(text) {
		var e story.LoggedEvent
		if err := json.Unmarshal(line, &e); err != nil {
			t.Fatal(err)
		}
		if e.Event == event && bytes.Contains(e.Detail, []byte(detail)) {
			times = append(times, e.At)
		}
	}
	return times
}

// The table of a run and its progress lines must give the same time for the cluster's verdict.
func TestProgressHasTheTimesOfTheTable(t *testing.T) {
	for _, detector := range []string{"swim", "library", "brr", "all-to-all"} {
		out, lines := runTold(t, "cluster 8 "+detector+" monitor=off\nawait joined\n"+
			"kill node8\nawait dead node8\nrestart node8\nawait alive node8\n")
		for i, format := range []string{"node8 failed (%.1f s after the kill)", "node8 alive (%.1f s after the restart)"} {
			want := "the cluster declares " + fmt.Sprintf(format, out.Awaited[i].Took.Seconds())
			others := func(line string) bool { return !strings.HasPrefix(line, want[:strings.Index(want, "(")]) }
			if got := slices.DeleteFunc(slices.Clone(lines), others); !slices.Equal(got, []string{want}) {
				t.Errorf("%s: got %q, want %q", detector, got, want)
			}
		}
	}
}

func TestProgressNamesTheGroupsOfAPartition(t *testing.T) {
	for groups, want := range map[string]string{
		"node1 node2":        "its groups are also cut off from each other: node1 | node2",
		"node1..node2 node3": "its groups are also cut off from each other: node1 node2 | node3",
		"node1,node2":        "",
	} {
		_, lines := runTold(t, "cluster 8 brr\nawait joined\npartition "+groups+"\nexpect alive others\n")
		got := slices.DeleteFunc(lines, func(line string) bool { return !strings.Contains(line, "groups") })
		if strings.Join(got, "\n") != want {
			t.Errorf("partition %s: got %q, want %q", groups, got, want)
		}
	}
}

// A restart or a heal can end the nodes' agreement before any message has arrived. Nobody has declared anything then.
func TestAReturnIsToldOnlyWhenANodeHasSeenIt(t *testing.T) {
	for _, detector := range []string{"swim", "library", "brr"} {
		for _, c := range []struct{ away, back string }{
			{"kill node1", "restart node1"},
			{"leave node1", "restart node1"},
			{"partition node1", "heal"},
			{"partition node1,node2", "heal"},
			{"leave node1\nsleep 1s\npartition node1\nrestart node1", "heal"},
		} {
			out, lines := runTold(t, "cluster 7 "+detector+" monitor=off\nawait joined\nallow dead others\n"+c.away+
				"\nsleep 90s\nnetwork peers delay 100% 100ms\n"+c.back+"\nawait alive node1 within 2m\n")
			told := slices.DeleteFunc(lines, func(line string) bool {
				return !strings.HasPrefix(line, "a first node declares node1")
			})
			if len(told) != 1 || strings.Contains(told[0], "(0.0 s") {
				t.Errorf("%s, %q: %q", detector, c.away, told)
			}
			acted := loggedAt(t, out, strings.Fields(c.back)[0], "")
			if seen := loggedAt(t, out, "declared alive", "node1"); len(seen) != 1 || seen[0] <= slices.Max(acted) {
				t.Errorf("%s, %q: events.jsonl has the return at %v, and its cause at %v", detector, c.away, seen, acted)
			}
		}
	}
}

// The slow network keeps node4 from starting for some seconds. The new monitor runs meanwhile.
func TestANewMonitorIsWatchedWhileANodeStarts(t *testing.T) {
	out, _ := runTold(t, "cluster 4 rr\nawait joined\nallow dead others\nkill node2\nawait dead node2\n"+
		"network servers delay 100% 2s\nrestart monitor node4\n")
	began, seen := loggedAt(t, out, "restart", "node4"), loggedAt(t, out, "forgotten", "node2")
	if len(began) != 1 || len(seen) != 1 || seen[0]-began[0] > 0.5 {
		t.Errorf("the restart is at %v s, and the harness sees at %v s that the verdict is gone", began, seen)
	}
}

// The judge node1 was away during the verdict, and only suspects node5. Nothing from node5 can arrive.
func TestASuspicionIsNotToldAsAReturn(t *testing.T) {
	for _, detector := range []string{"swim", "library", "brr"} {
		for wait := range 8 {
			out, lines := runTold(t, fmt.Sprintf("cluster 5 %s monitor=off\nawait settled\nallow dead others\nsleep %ds\n"+
				"pause node1\nkill node5\nawait dead node5\nresume node1\ncut node5 others\nrestart node5\nsleep 20s\n",
				detector, wait))
			if text := strings.Join(lines, "\n"); strings.Contains(text, "declares node5 alive") {
				t.Errorf("%s:\n%s", detector, text)
			}
			if seen := loggedAt(t, out, "declared alive", "node5"); len(seen) > 0 {
				t.Errorf("%s: events.jsonl has a return at %v", detector, seen)
			}
		}
	}
}

// A return is told even if no judge that shared the verdict is left to withdraw it.
func TestAReturnIsToldAfterTheJudgesHaveChanged(t *testing.T) {
	for _, detector := range []string{"swim", "library", "brr", "all-to-all"} {
		for _, change := range []string{"partition node2..node4\nresume node1", "resume node1\nrestart node2..node4"} {
			out, _ := runTold(t, "cluster 5 "+detector+" monitor=off\nawait settled\nallow dead others\n"+
				"allow alive node2..node4\npause node1\nkill node5\nawait dead node5\n"+change+"\nrestart node5\nsleep 1m\n")
			if seen := loggedAt(t, out, "declared alive", "node5"); len(seen) != 1 {
				t.Errorf("%s, %q: events.jsonl has the return at %v", detector, change, seen)
			}
		}
	}
}

// The nodes on the other side of a partition have never given the verdict, so they cannot withdraw it.
func TestOtherJudgesAloneAreNoReturn(t *testing.T) {
	for _, detector := range []string{"swim", "library", "brr"} {
		for change, returns := range map[string]int{"heal\npartition node1..node4": 1, "kill node1..node4\nheal": 0} {
			out, _ := runTold(t, "cluster 7 "+detector+" monitor=off\nawait settled\nallow dead others\n"+
				"allow alive others\npartition node5..node7\nawait dead node5..node7 within 2m\n"+change+
				"\nsleep 30s\nheal\nsleep 1m\n")
			seen, healed := loggedAt(t, out, "declared alive", "node5"), slices.Max(loggedAt(t, out, "heal", ""))
			if len(seen) != returns || returns > 0 && seen[0] <= healed {
				t.Errorf("%s, %q: events.jsonl has returns at %v, want %d after %v", detector, change, seen, returns, healed)
			}
		}
	}
}

// Commas and spaces mean different things in a partition, so the line that tells it must work as a line of a script.
func TestAPartitionIsToldAsAScriptWritesIt(t *testing.T) {
	for written, want := range map[string]string{
		"node7 node7":                      "node7",
		"node7":                            "node7",
		"node6,node7":                      "node6,node7",
		"node6 node7":                      "node6 node7",
		"node5..node7":                     "node5..node7",
		"monitor,node1,node2,node4..node6": "monitor,node1,node2,node4..node6",
		"node1,node2 node7":                "node1,node2 node7",
		"node1,node2 node2,node3":          "node1,node2 node3",
		"monitor,node1 node5,node6":        "monitor,node1 node5,node6",
	} {
		_, lines := runTold(t, "cluster 7 brr\nawait joined\npartition "+written+"\nheal\nexpect alive others\n")
		if !slices.Contains(lines, "partition "+want) {
			t.Errorf("partition %s: %q, want partition %s", written, lines, want)
		}
	}
}
