package replay_test

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"gossiprpc/harness/internal/replay"
	"gossiprpc/internal/recording"
	"gossiprpc/internal/testfile"
	"gossiprpc/internal/viewer"
)

// growing copies the folder of a finished run step by step, as if the run were still going on.
// After each step the copy has all events up to the current time, and half of the next one.
type growing struct {
	t       *testing.T
	from    string
	to      string
	now     time.Time
	end     time.Time
	records map[string][]mark
}

// mark is the position of an event in a record, and the event's time.
type mark struct {
	offset int64
	at     time.Time
}

func (g *growing) read() {
	paths, err := filepath.Glob(filepath.Join(g.from, "records", "*.rec"))
	if err != nil {
		g.t.Fatal(err)
	}
	g.records = map[string][]mark{}
	for _, path := range paths {
		text := testfile.Read(g.t, path)
		r, err := recording.NewReader(bytes.NewReader(text))
		if err != nil {
			g.t.Fatal(err)
		}
		for {
			rec, err := r.Next()
			if errors.Is(err, io.EOF) {
				break
			}
			if err != nil {
				g.t.Fatal(err)
			}
			g.records[filepath.Base(path)] = append(g.records[filepath.Base(path)], mark{rec.Offset, rec.Time})
		}
	}
}

// written advances the time and copies what has happened in the meantime. It serves as the
// follower's clock.
func (g *growing) written() time.Time {
	g.now = g.now.Add(700 * time.Millisecond)
	for name, marks := range g.records {
		text, err := os.ReadFile(filepath.Join(g.from, "records", name))
		if err != nil {
			g.t.Error(err)
		}
		if marks[0].at.After(g.now) {
			continue // the process has not started yet
		}
		until := len(text)
		for i, m := range marks {
			if m.at.After(g.now) {
				until = int(m.offset)
				if i+1 < len(marks) {
					until += int(marks[i+1].offset-m.offset) / 2
				}
				break
			}
		}
		write(g.t, filepath.Join(g.to, "records"), name, string(text[:until]))
	}
	if g.now.After(g.end) {
		write(g.t, g.to, "verdict.json", `{"verdict":"pass"}`)
	}
	return g.now
}

// TestFollowedRunIsTheReplayedOne follows a run while it grows. The stream must have the same lines
// as that of the finished run.
func TestFollowedRunIsTheReplayedOne(t *testing.T) {
	folder := killed(t, "scrr").write()
	const diary = `{"at_s":0,"event":"cluster","detail":{"backend":"sim","began":"2026-03-04T05:06:12Z"}}
{"at_s":25,"event":"kill","detail":["node6"]}
{"at_s":55,"event":"restart","detail":["node6"]}
`
	write(t, folder, "events.jsonl", diary)
	write(t, folder, "verdict.json", `{"verdict":"pass"}`)
	run := openRun(t, folder)
	var finished, followed []string
	collect := func(lines *[]string) replay.Put {
		return func(at time.Duration, e viewer.Event) {
			if r, ok := e.(viewer.Run); ok {
				r.Source, r.Name = "", ""
				e = r
			}
			line, err := viewer.AppendLine(nil, at, e)
			if err != nil {
				t.Error(err)
			}
			*lines = append(*lines, string(line))
		}
	}
	if err := run.Stream(t.Context(), collect(&finished)); err != nil {
		t.Fatal(err)
	}

	g := &growing{t: t, from: folder, to: t.TempDir(), now: started, end: started.Add(91 * time.Second)}
	if err := os.Mkdir(filepath.Join(g.to, "records"), 0o755); err != nil {
		t.Fatal(err)
	}
	write(t, g.to, "events.jsonl", diary)
	g.read()
	f := replay.Follower{Folder: g.to, Written: g.written, Every: time.Microsecond}
	if err := f.Stream(t.Context(), collect(&followed)); err != nil {
		t.Fatal(err)
	}
	if len(finished) < 1000 {
		t.Errorf("%d events tell nothing", len(finished))
	}
	if diff := cmp.Diff(finished, followed); diff != "" {
		t.Errorf("finished -, followed +:\n%s", diff)
	}
}

func TestFollowedRunWithoutRecords(t *testing.T) {
	folder := t.TempDir()
	write(t, folder, "verdict.json", `{"verdict":"unknown","reasons":["no cluster"]}`)
	var events []viewer.Event
	put := func(_ time.Duration, e viewer.Event) { events = append(events, e) }
	err := replay.Follower{Folder: folder, Written: time.Now, Every: time.Microsecond}.Stream(t.Context(), put)
	if !errors.Is(err, replay.ErrUnrecorded) || !strings.HasPrefix(err.Error(), folder+": ") {
		t.Errorf("error %v", err)
	}
	if want := []viewer.Event{viewer.EndOfRun{Verdict: "unknown", Text: "no cluster"}}; !reflect.DeepEqual(events, want) {
		t.Errorf("events %v, want %v", events, want)
	}
}
