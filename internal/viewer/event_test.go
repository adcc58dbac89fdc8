package viewer_test

import (
	"encoding/json"
	"errors"
	"math"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/internal/viewer"

	"github.com/google/go-cmp/cmp"
)

func at(seconds float64) time.Duration { return time.Duration(math.Round(seconds*1e7)) * 100 }

// examples returns the examples in testdata/kinds.jsonl, one of each kind.
func examples() (times []time.Duration, events []viewer.Event) {
	first := 0
	add := func(seconds float64, e viewer.Event) { times, events = append(times, at(seconds)), append(events, e) }
	add(0, viewer.Run{
		Version: 1, Source: viewer.Recorded, Protocol: "rr", Heartbeat: 1, Gossip: 3, Fail: 10, Freshness: "arrival",
		Aligned: true, Speed: 1, Backend: "sim", Seed: 7, Bound: 33, Start: "2026-11-24T21:55:26Z", Messages: true,
		Script: "cluster 8 rr\n", Name: "20261124-215526-revive-rr-8",
	})
	add(0, viewer.Node{Name: "node1", Address: "127.0.0.1:5001"})
	add(0, viewer.Machines{Machines: []viewer.Machine{{Name: "machine1", Nodes: []int{0, 2}}, {Name: "machine2", Nodes: []int{1}}}})
	add(0.1, viewer.Settings{Protocol: "brr", Heartbeat: 0.2, Gossip: 0.2, Fail: 2, Bound: 4.2})
	add(0.1493994, viewer.Start{Who: "node1", Node: &first, Life: 1})
	add(0.152399, viewer.Row{Suspect: []int{}})
	add(3.2, viewer.Send{ID: 17, To: 1, Message: "gossip", Round: 589086499})
	add(3.203, viewer.Heard{
		Node: 1, Message: "gossip", Of: []int{0, 2}, Beat: []int32{3, 2}, Generation: []int32{1764021326, 0},
		Renewed: []int{1, 0},
	})
	add(3.204, viewer.CallEnd{ID: 17, How: viewer.OK})
	add(4.1, viewer.Beat{Node: 1})
	add(4.1, viewer.Voice{Node: 1, Eligible: true})
	add(8, viewer.Faults{
		Down: map[string]string{"node8": "killed"}, Links: []viewer.Link{{From: "node1", To: "node2", Loss: 1}},
	})
	add(8, viewer.Act{What: "kill", Nodes: []int{7}, Text: "node8"})
	add(9, viewer.Groups{Groups: [][]string{{"node1", "monitor"}, {"node2", "node3"}}})
	add(18.5, viewer.Opinion{Node: 1, Of: 7, Suspect: true, Why: "silent"})
	add(18.5, viewer.Decision{Node: 1, Of: 7, Failed: true})
	add(18.5, viewer.Status{Node: 1, Of: 7, Status: "failed"})
	add(18.5, viewer.Note{Node: 1, Of: 7, Text: "6 questions are unanswered"})
	add(18.51, viewer.Cell{By: 1, Of: 7, Suspect: true})
	add(20, viewer.Trouble{Node: 5, Text: "reaches no peer"})
	add(26.8, viewer.Verdict{Node: 7, Failed: true, By: []int{0, 1}})
	add(27, viewer.Deaf{Text: "deaf: hears 1 of 8"})
	add(27.5, viewer.Away{Text: "the monitor does not answer"})
	add(28, viewer.Case{Number: 1, What: viewer.CaseWaits, Waiting: "0 of 1 failed"})
	add(29, viewer.Log{Who: "monitor", Text: "too many nodes"})
	add(30, viewer.Gone{Node: 7})
	add(30.5, viewer.Handover{})
	add(31, viewer.EndOfRun{Verdict: "pass"})
	return times, events
}

// TestLinesAreAsDocumented compares the encoding of each kind of event with its example. docs/API.md links to the
// examples, and quotes some.
func TestLinesAreAsDocumented(t *testing.T) {
	documented, errExamples := os.ReadFile("testdata/kinds.jsonl")
	page, errPage := os.ReadFile("../../docs/API.md")
	if err := errors.Join(errExamples, errPage); err != nil {
		t.Fatal(err)
	}
	var got []string
	times, events := examples()
	for i, e := range events {
		line, err := viewer.AppendLine(nil, times[i], e)
		if err != nil || !json.Valid(line) {
			t.Fatalf("%s: %v, want valid JSON", line, err)
		}
		got = append(got, string(line))
	}
	if diff := cmp.Diff(slices.Collect(strings.Lines(string(documented))), got); diff != "" {
		t.Errorf("testdata/kinds.jsonl -, encoded +:\n%s", diff)
	}
	for line := range strings.Lines(string(page)) {
		if strings.HasPrefix(line, `{"t":`) && !slices.Contains(got, line) {
			t.Errorf("docs/API.md quotes a line that is no example: %s", line)
		}
	}
}

func TestLinesAreReadAsWritten(t *testing.T) {
	times, events := examples()
	for i, want := range events {
		line, err := viewer.AppendLine(nil, times[i], want)
		if err != nil {
			t.Fatal(err)
		}
		at, got, err := viewer.ReadLine(line)
		if err != nil || at != times[i].Truncate(time.Microsecond) {
			t.Errorf("%s: at %v, error %v", line, at, err)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("written -, read +:\n%s", diff)
		}
	}
}

func TestLinesThatAreNoEvents(t *testing.T) {
	if at, e, err := viewer.ReadLine([]byte(`{"t":1.5,"k":"of a later version","node":"x"}`)); at != 1500*time.Millisecond || e != nil || err != nil {
		t.Errorf("an unknown kind: %v at %v, error %v", e, at, err)
	}
	for _, line := range []string{"", "{", `{"t":"soon","k":"beat"}`, `{"t":1,"k":"beat","node":"node1"}`} {
		if _, e, err := viewer.ReadLine([]byte(line)); err == nil {
			t.Errorf("%q: %v, want an error", line, e)
		}
	}
}

func TestEventThatHasNoJSON(t *testing.T) {
	_, err := viewer.AppendLine(nil, time.Second, viewer.Case{Number: 1, Result: json.RawMessage("{")})
	if err == nil || !strings.Contains(err.Error(), "event case at 1s") {
		t.Errorf("error %v, want one that names the event", err)
	}
}
