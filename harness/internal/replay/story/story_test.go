package story_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"gossiprpc/harness/internal/replay/story"
	"gossiprpc/internal/viewer"
)

// told returns the events for lines of events.jsonl, without their times.
func told(t *testing.T, lines string) (events []string) {
	t.Helper()
	actions := story.ActionReporter{
		Index: func(name string) (int, bool) { return strings.Index("abc", name), len(name) == 1 },
		Put: func(e viewer.Event) {
			line, err := viewer.AppendLine(nil, 0, e)
			if err != nil {
				t.Fatal(err)
			}
			events = append(events, strings.ReplaceAll(string(line[len(`{"t":0,"k":`):len(line)-2]), `"`, ""))
		},
	}
	for text := range strings.Lines(lines) {
		var l story.LoggedEvent
		if err := json.Unmarshal([]byte(text), &l); err != nil {
			t.Fatal(err)
		}
		if err := actions.Read(l); err != nil {
			t.Fatal(err)
		}
	}
	return events
}

func TestActsKeepTheFormThatOlderClientsRead(t *testing.T) {
	got := told(t, `{"action":{"verb":"cluster","processes":["a","b","c","monitor"]}}
		{"action":{"verb":"unplug","processes":["c"]}}
		{"event":"groups","detail":[["a"],["b"]]}
		{"action":{"verb":"partition","groups":[["a"],["b"]]}}
		{"action":{"verb":"reunite"}}
		{"action":{"verb":"cut","from":["a"],"to":["b","monitor"]}}
		{"event":"cut","detail":["a","monitor"]}
		{"action":{"verb":"loss","share":0.07}}`)
	want := []string{
		"act,what:kill,nodes:[2],text:c,verb:unplug",
		"groups,groups:[[a],[b]]",
		"act,what:partition,nodes:[0,1],text:a b",
		"act,what:heal,verb:reunite",
		"act,what:cut,nodes:[0,1],text:a b,from:[a],to:[b]",
		"act,what:cut,nodes:[0],text:a monitor,from:[a],to:[monitor]",
		"act,what:loss,text:7%",
	}
	got = slices.DeleteFunc(got, func(e string) bool { return strings.HasPrefix(e, "faults") })
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestOldRunsShowNoCutThatMayHaveEnded(t *testing.T) {
	for mark, want := range map[string]string{
		"mend a b":      "faults,down:{c:paused},links:[{from:b,to:c,loss:1}]",
		"mend a others": "faults,down:{c:paused}",
	} {
		got := told(t, `{"event":"pause","detail":["c"]}
			{"event":"cut","detail":["a","b"]}
			{"event":"cut","detail":["b","c"]}
			{"event":"mark","detail":"`+mark+`"}`)
		if got[len(got)-2] != want {
			t.Errorf("%s: got %q, want %q before the mark", mark, got, want)
		}
	}
}

func TestJury(t *testing.T) {
	says := func(node int, status string) viewer.Event { return viewer.Status{Node: node, Of: 3, Status: status} }
	split := func(groups ...[]string) viewer.Event { return viewer.Faults{Groups: groups} }
	killed := viewer.Faults{Down: map[string]string{"d": "killed"}}
	paused := viewer.Faults{Down: map[string]string{"c": "paused"}}
	// In each case, a and b have declared d failed, and c suspects it.
	first := []viewer.Event{says(2, "suspected"), says(0, "failed"), says(1, "failed")}
	for _, c := range []struct {
		name   string
		events []viewer.Event
		want   string
	}{
		{"a majority is not enough", nil, ""},
		{"all agree", []viewer.Event{says(2, "failed")}, "true [0 1 2];"},
		{"a paused node is no juror", []viewer.Event{paused}, "true [0 1];"},
		{"a juror is cut off, and returns", []viewer.Event{split([]string{"c"}), split()}, "true [0 1];false [2];"},
		{"the first group judges", []viewer.Event{split([]string{"a"}, []string{"b", "c", "d"})}, "true [0];"},
		{"a suspicion revives nobody", []viewer.Event{killed, says(2, "unknown"), says(2, "suspected")}, "true [0 1];"},
		{"a sign of life does", []viewer.Event{killed, says(2, "failed"), says(0, "alive")}, "true [0 1 2];false [0];"},
		{"no juror knows it", []viewer.Event{says(2, "unknown"), split([]string{"a", "b"})}, "true [0 1];false [];"},
		{"leaving is no failure", []viewer.Event{says(0, "left"), says(1, "left"), says(2, "left")}, ""},
	} {
		got := ""
		j := story.NewNodeVerdictReporter(func(_ time.Duration, e viewer.Event) {
			if v, ok := e.(viewer.Verdict); ok {
				got += fmt.Sprintf("%t %v;", v.Failed, v.By)
			}
		})
		for i, name := range []string{"a", "b", "c", "d"} {
			j.Put(0, viewer.Node{Index: i, Name: name})
			j.Put(0, viewer.Start{Who: name, Node: &i})
		}
		for _, e := range slices.Concat(first, c.events) {
			j.Put(0, e)
		}
		if got != c.want {
			t.Errorf("%s: verdicts %q, want %q", c.name, got, c.want)
		}
	}
}
