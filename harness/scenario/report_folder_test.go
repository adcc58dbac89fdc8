package scenario

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness"
	"gossiprpc/internal/testfile"
)

// told is a Progress that keeps the events.
type told struct {
	Silent
	events []string
}

func (p *told) Event(_ time.Duration, text string) { p.events = append(p.events, text) }

// TestARunWithoutAStorySaysSo checks that a run whose records cannot be replayed reports
// that it has no story, and keeps its verdict.
func TestARunWithoutAStorySaysSo(t *testing.T) {
	var p told
	o := SeededOptions()
	o.Backend, o.Runs, o.Progress = goodBackend(), t.TempDir(), &p
	o.Opened = func(folder string) {
		records := filepath.Join(folder, harness.RecordFolder)
		testfile.Write(t, filepath.Join(records, "node1-1.rec"), "something else")
	}
	out, err := Run(t.Context(), o, "mine.txt", []byte(begin+"expect alive others\n"))
	if err != nil || out.Verdict != harness.Pass {
		t.Errorf("%s %v, error %v", out.Verdict, out.Reasons, err)
	}
	const want = "the story of this run could not be kept: node1-1.rec: damaged recording"
	log, err := os.ReadFile(filepath.Join(out.Folder, "log.txt"))
	if err != nil || !strings.Contains(string(log), want) || !strings.Contains(strings.Join(p.events, "\n"), want) {
		t.Errorf("without %q: told %q, error %v; the log:\n%s", want, p.events, err, log)
	}
}

// The live web UI reads verdict.json as soon as it exists, so the file must never be written in place.
func TestTheVerdictIsWrittenInOneStep(t *testing.T) {
	path := filepath.Join(t.TempDir(), "verdict.json")
	write := func() fs.FileInfo {
		errWrite := writeJSON(path, Outcome{})
		info, err := os.Stat(path)
		if err = errors.Join(errWrite, err); err != nil {
			t.Fatal(err)
		}
		os.SameFile(info, info) // Windows reads a file's identity only when it is first compared
		return info
	}
	if first, second := write(), write(); os.SameFile(first, second) {
		t.Error("the file was overwritten in place")
	}
}

// The manual finds runs by patterns such as runs/*-single-brr-8, and simulated runs often begin in the same second.
func TestAPatternMatchesEachFolderOfItsName(t *testing.T) {
	root, now := t.TempDir(), time.Now()
	made := map[string][]string{}
	for range 12 {
		for _, name := range []string{"single-brr-8", "single-brr-8-2", "lab"} {
			folder, err := MakeFolder(root, name, now)
			if err != nil {
				t.Fatal(err)
			}
			made[name] = append(made[name], folder)
		}
	}
	for name, want := range made {
		slices.Sort(want)
		if got, err := filepath.Glob(filepath.Join(root, "*-"+name)); err != nil || !slices.Equal(got, want) {
			t.Errorf("*-%s matches %d folders, want the %d of that name: %v", name, len(got), len(want), err)
		}
	}
}
