package replay_test

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	"github.com/google/go-cmp/cmp"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/replay"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/recording"
	"gossiprpc/internal/testfile"
	"gossiprpc/internal/viewer"
)

// beforeStories is an older version, which did not write stories.
const beforeStories = "feff13d/"

// otherRules copies a run and replaces the recorded effects. The copy looks like a run under other
// rules.
func otherRules(t *testing.T, run string) string {
	t.Helper()
	folder := testfile.Copy(t, run)
	paths, err := filepath.Glob(filepath.Join(folder, "records", "*.rec"))
	if err != nil || len(paths) == 0 {
		t.Fatalf("%d records, %v", len(paths), err)
	}
	for _, path := range paths {
		text := testfile.Read(t, path)
		r, err := recording.NewReader(bytes.NewReader(text))
		if err != nil {
			t.Fatal(err)
		}
		var changed bytes.Buffer
		other := &stranger{}
		m := recording.Wrap(other, &changed, r.Header, 0)
		for rec, err := range r.All() {
			if err != nil {
				t.Fatal(err)
			}
			other.verdicts = rec.Verdicts
			rec.Feed(m)
		}
		write(t, filepath.Dir(path), filepath.Base(path), changed.String())
	}
	return folder
}

// stranger is a machine whose effects no machine of this project has. It gives the verdicts that it is handed.
type stranger struct{ verdicts []machine.Verdict }

func (stranger) Deadline() (time.Time, bool) { return time.Time{}, false }

func (s stranger) Step(time.Time, machine.Event) []machine.Effect {
	effects := []machine.Effect{machine.Print{Text: "other rules"}}
	for _, v := range s.verdicts {
		effects = append(effects, machine.Log{Verdict: &v})
	}
	return effects
}

func why(t *testing.T, run, node string) string {
	t.Helper()
	return question(t, run, func(s *replay.Story, out io.Writer) error { return s.Why(t.Context(), out, node) })
}

func at(t *testing.T, run string, when time.Duration, name string) string {
	t.Helper()
	return question(t, run, func(s *replay.Story, out io.Writer) error { return s.At(t.Context(), out, when, name) })
}

func question(t *testing.T, run string, ask func(*replay.Story, io.Writer) error) string {
	t.Helper()
	story, err := replay.OpenStory(run)
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := ask(story, &out); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// TestRunsOfOtherRules queries runs that have no story and were recorded under other rules.
func TestRunsOfOtherRules(t *testing.T) {
	runs := map[string]string{}
	datadriven.RunTest(t, "testdata/other-rules.txt", func(t *testing.T, d *datadriven.TestData) string {
		name := d.CmdArgs[0].Key
		if runs[name] == "" {
			runs[name] = otherRules(t, storedRun(t, beforeStories+name))
		}
		d.CmdArgs = d.CmdArgs[1:]
		var out bytes.Buffer
		if err := ask(t, &out, runs[name], d); err != nil {
			fmt.Fprintln(&out, "error:", err)
		}
		return out.String()
	})
}

// TestStoredRunsOpen queries the stored runs themselves. The answers must be the same whether or
// not the rules have changed since.
func TestStoredRunsOpen(t *testing.T) {
	for _, c := range []struct {
		run, victim, verdict, word string
		observers                  int
		failed                     string // the monitor's verdict at the end
	}{
		{"single-rr-8", "node8", "(68\\.[89]|69\\.0)", "node6, heartbeat 47", 7, "node8"},
		{"revive-scrr-5", "node5", "35\\.[02]", "node2, heartbeat 20", 4, "nobody"},
		{"single-brr-4", "node4", "5\\.[789]", "node[23], heartbeat 19", 3, "node4"},
	} {
		run := storedRun(t, beforeStories+c.run)
		printed := why(t, run, c.victim)
		for _, want := range []string{
			"declared failed at " + c.verdict, "it was killed at ", "the last observer to hear of it was " + c.word,
			"  " + c.victim + " to node", fmt.Sprintf("began to suspect it; %d observers suspected it", c.observers),
		} {
			if !regexp.MustCompile(want).MatchString(printed) {
				t.Errorf("%s: why without %q:\n%s", c.run, want, printed)
			}
		}
		if end := at(t, run, time.Hour, "monitor"); !strings.Contains(end, "failed: "+c.failed+"\n") {
			t.Errorf("%s: the monitor ends with\n%s, want %s failed", c.run, end, c.failed)
		}
	}
}

// simulated runs a scenario in virtual time, and returns its folder.
func simulated(t *testing.T) string {
	t.Helper()
	o := simtest.Options(t, 7)
	o.Protocol, o.Nodes = "brr", 4
	out, err := scenario.Run(t.Context(), o, "test.txt",
		[]byte("cluster 4 brr\nawait joined\nmenu 1\nkill node4\nawait results\nexpect dead node4\n"))
	if err != nil || out.Verdict != harness.Pass {
		t.Fatalf("%s %v, %v", out.Verdict, out.Reasons, err)
	}
	return out.Folder
}

// TestARunKeepsItsStory checks that a written story no longer depends on the rules or on the
// records.
func TestARunKeepsItsStory(t *testing.T) {
	run := simulated(t)
	var played bytes.Buffer
	records := openRun(t, run)
	err := records.Stream(t.Context(), func(at time.Duration, e viewer.Event) {
		line, err := viewer.AppendLine(nil, at, e)
		if err != nil {
			t.Error(err)
		}
		played.Write(line)
	})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(played.String(), stream(t, run)); diff != "" {
		t.Errorf("played -, kept +:\n%s", diff)
	}
	before := why(t, run, "node4")
	if !strings.Contains(before, "node4 (node4:5000): declared failed at ") {
		t.Errorf("printed\n%s", before)
	}

	changed := otherRules(t, run)
	if got := why(t, changed, "node4"); got != before {
		t.Errorf("under other rules the run's story is\n%s, want\n%s", got, before)
	}
	if _, err := replay.Folder(t.Context(), io.Discard, changed); !errors.Is(err, replay.ErrDiffers) {
		t.Errorf("the check of the same run: error %v", err)
	}
	if err := os.RemoveAll(filepath.Join(changed, "records")); err != nil {
		t.Fatal(err)
	}
	if got := why(t, changed, "node4"); got != before {
		t.Errorf("without records the run's story is\n%s, want\n%s", got, before)
	}
}

func stream(t *testing.T, run string) string {
	t.Helper()
	return question(t, run, func(s *replay.Story, out io.Writer) error { return s.Write(t.Context(), out) })
}

func TestDamagedStory(t *testing.T) {
	run := simulated(t)
	file := filepath.Join(run, replay.StoryFile)
	whole := testfile.Read(t, file)
	pack := func(text string) string {
		var b bytes.Buffer
		z := gzip.NewWriter(&b)
		if _, err := io.WriteString(z, text); err != nil {
			t.Fatal(err)
		}
		if err := z.Close(); err != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	for name, c := range map[string]struct{ content, want string }{
		"empty":          {"", "story.jsonl.gz: EOF"},
		"no lines":       {pack(""), "story.jsonl.gz: EOF"},
		"a later one":    {pack(`{"t":0,"k":"run","version":2}` + "\n"), "it has version 2, this program reads version 1"},
		"something else": {pack(`{"t":0,"k":"beat","node":1}` + "\n"), "its first line does not describe a run"},
	} {
		write(t, run, replay.StoryFile, c.content)
		if _, err := replay.OpenStory(run); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: error %v, want %q", name, err, c.want)
		}
	}

	write(t, run, replay.StoryFile, string(whole[:len(whole)/2]))
	story, err := replay.OpenStory(run)
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	const want = "only the part before the damage is shown: story.jsonl.gz: unexpected EOF"
	if err := story.Write(t.Context(), &out); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("cut short: error %v, want %q", err, want)
	}
	lines := strings.Split(strings.TrimSpace(out.String()), "\n")
	at, last, err := viewer.ReadLine([]byte(lines[len(lines)-1]))
	if end, ok := last.(viewer.Log); !ok || at == 0 || !strings.Contains(end.Text, "the stream ends here") {
		t.Errorf("cut short: the stream ends with %+v at %v, error %v", last, at, err)
	}
}
