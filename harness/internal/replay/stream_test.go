package replay_test

import (
	"bytes"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/lab/simfeed"
	"gossiprpc/harness/internal/replay"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/viewer"

	"github.com/google/go-cmp/cmp"

	"gossiprpc/internal/testfile"
)

// lines collects a stream as lines of text. It replaces the numbers of calls, because they depend
// on the order of simultaneous events.
type lines struct {
	t     testing.TB
	all   []string
	calls map[uint64]string
}

func (l *lines) put(at time.Duration, e viewer.Event) {
	prefix := ""
	switch call := e.(type) {
	case viewer.Run, viewer.EndOfRun:
		return // the source and the verdict may differ
	case viewer.Send:
		id := call.ID
		call.ID = 0
		e = call
		l.calls[id] = fmt.Sprintf("%v %+v: ", at, call)
	case viewer.CallEnd:
		prefix = l.calls[call.ID]
		call.ID = 0
		e = call
	}
	line, err := viewer.AppendLine([]byte(prefix), at, e)
	if err != nil {
		l.t.Error(err)
	}
	l.all = append(l.all, string(line))
}

func (l *lines) sorted() []string {
	slices.Sort(l.all)
	return l.all
}

// TestStreamOfRecordsIsThatOfTheRun checks that replaying a run's records gives the same stream as
// the run itself.
func TestStreamOfRecordsIsThatOfTheRun(t *testing.T) {
	for _, spec := range protocol.All() {
		t.Run(spec.Name, func(t *testing.T) {
			r := &rehearsal{t: t, records: map[string]*bytes.Buffer{}}
			c := sim.DefaultConfig(spec)
			c.Nodes, c.Epoch, c.Wrap = 8, started, r.wrap
			live := lines{t: t, calls: map[uint64]string{}}
			w, err := simfeed.New(c, live.put)
			if err != nil {
				t.Fatal(err)
			}
			r.World = w.World
			r.Run(30 * time.Second)
			r.Kill("node6")
			r.Type("1")
			r.Run(30 * time.Second)
			r.Restart("node6", "monitor")
			r.Run(30 * time.Second)

			run := openRun(t, r.write())
			recorded := lines{t: t, calls: map[uint64]string{}}
			if err := run.Stream(t.Context(), recorded.put); err != nil {
				t.Fatal(err)
			}
			if len(live.all) < 1000 {
				t.Errorf("%d events: too few to tell anything", len(live.all))
			}
			if diff := cmp.Diff(live.sorted(), recorded.sorted()); diff != "" {
				t.Errorf("live -, recorded +:\n%s", diff)
			}
		})
	}
}

// TestStreamHasWhatTheHarnessDid checks that the stream has the harness's actions at the right
// times, on the cluster's clock.
func TestStreamHasWhatTheHarnessDid(t *testing.T) {
	r := killed(t, "rr")
	folder := r.write()
	write(t, folder, "events.jsonl", `{"at_s":0,"event":"cluster","detail":{"backend":"sim","seed":3,"began":"2026-03-04T05:06:08Z"}}
{"at_s":0,"event":"machines","detail":[{"name":"a","nodes":["node1","node6"]},{"name":"b","nodes":["node2","node99"]}]}
{"at_s":5,"event":"joined","detail":null}
{"at_s":29,"event":"kill","detail":["node6"]}
{"at_s":30,"event":"groups","detail":[["node1"],["monitor"]]}
{"at_s":30,"event":"partition","detail":["node1","monitor"]}
{"at_s":31,"event":"loss","detail":0.1}
{"at_s":32,"event":"heal","detail":null}
{"at_s":33,"event":"declared dead","detail":["node6"]}
{"at_s":34,"event":"menu","detail":"status"}
{"at_s":35,"event":"wrong","detail":"node1 is running"}
{"at_s":36,"event":"restart","detail":["no`)
	write(t, folder, "verdict.json", `{"verdict":"fail","reasons":["one","two"],"notes":["three"]}`)
	run := openRun(t, folder)
	var got []string
	var first viewer.Event
	if err := run.Stream(t.Context(), func(at time.Duration, e viewer.Event) {
		if first == nil {
			first = e
		}
		switch e := e.(type) {
		case viewer.Act:
			got = append(got, fmt.Sprintf("%v {What:%s Nodes:%v Text:%s}",
				at.Round(time.Second), e.What, e.Nodes, e.Text))
		case viewer.Machines, viewer.Groups, viewer.Log, viewer.EndOfRun:
			got = append(got, fmt.Sprintf("%v %+v", at.Round(time.Second), e))
		}
	}); err != nil {
		t.Fatal(err)
	}
	want := []string{
		"0s {Machines:[{Name:a Nodes:[0 5]} {Name:b Nodes:[1]}]}",
		"5s {What:mark Nodes:[] Text:all have heard of each other}",
		"29s {What:kill Nodes:[5] Text:node6}",
		"30s {Groups:[[node1] [monitor]]}",
		"30s {What:partition Nodes:[0] Text:node1 monitor}",
		"31s {What:loss Nodes:[] Text:10%}",
		"32s {What:heal Nodes:[] Text:}",
		"34s {What:menu Nodes:[] Text:status}",
		"35s {Who:harness Text:node1 is running}",
		"1m29s {Verdict:fail Text:one; two Measures:[] Notes:[three]}",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("want -, got +:\n%s", diff)
	}
	if about, ok := first.(viewer.Run); !ok || about.Protocol != "rr" || about.Backend != "sim" || about.Seed != 3 ||
		about.Fail != 10 || about.Bound != 33 || about.Source != viewer.Recorded {
		t.Errorf("the stream begins with %+v", first)
	}
}

// TestWhyNamesALostMachine checks that Why says whether a node died alone or with its machine.
func TestWhyNamesALostMachine(t *testing.T) {
	for hit, want := range map[string]string{
		`"node6"`:         "it was killed at 29.000 s\n",
		`"node5","node6"`: "it was killed at 29.000 s, with all nodes of machine2\n",
	} {
		folder := killed(t, "rr").write()
		write(t, folder, "events.jsonl", `{"at_s":0,"event":"cluster","detail":{"backend":"sim","began":"2026-03-04T05:06:08Z"}}
{"at_s":0,"event":"machines","detail":[{"name":"machine1","nodes":["node1"]},{"name":"machine2","nodes":["node5","node6"]}]}
{"at_s":29,"event":"kill","detail":[`+hit+`]}
`)
		if out := why(t, folder, "node6"); !strings.Contains(out, want) {
			t.Errorf("without %q:\n%s", want, out)
		}
	}
}

func TestDiaryThatIsNone(t *testing.T) {
	for text, want := range map[string]string{
		`{"event":"kill"}` + "\n": `events.jsonl, line 1: "kill", want cluster`,
		"{\n":                     "events.jsonl, line 1: unexpected end of JSON input",
		`{"event":"cluster","detail":{}}` + "\n" + `{"event":"kill","detail":7}` + "\n": "events.jsonl: kill: json: cannot unmarshal",
	} {
		folder := killed(t, "rr").write()
		write(t, folder, "events.jsonl", text)
		run := openRun(t, folder)
		err := run.Stream(t.Context(), func(time.Duration, viewer.Event) {})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: error %v, want %q", text, err, want)
		}
	}
}

// openRun reads the records in a run's folder.
func openRun(t testing.TB, folder string) *replay.Run {
	t.Helper()
	run, err := replay.Open(folder)
	if err != nil {
		t.Fatal(err)
	}
	return run
}

func write(t *testing.T, folder, name, text string) {
	t.Helper()
	testfile.Write(t, filepath.Join(folder, name), text)
}
