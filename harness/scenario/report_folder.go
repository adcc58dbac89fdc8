package scenario

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/replay"
)

// runFolder is the folder of a run. It contains:
//
//	script.txt     the scenario as it was given
//	log.txt        the harness's messages, with times since the cluster's start
//	engine.txt     the script engine's own log
//	events.jsonl   actions and observations, for machines
//	*.log, *.out   standard error and output of each process (local)
//	results.*      the monitor's results
//	verdict.json   pass, fail or unknown, the reasons, the test cases and the measures
//	records/       flight records of all processes, in runs that keep them
//	story.jsonl.gz the run's events, computed from the files above (harness/internal/replay)
type runFolder struct {
	path   string
	events *os.File
	lines  *os.File
	// onEvent receives each line of events.jsonl. Optional.
	onEvent func(line []byte)
	// err is the first failure to write. It is reported at the end.
	err error
}

// MakeFolder creates a folder for one run under root, and returns its path. If root is new, a .gitignore file keeps
// it out of Git.
func MakeFolder(root, name string, now time.Time) (string, error) {
	name = strings.ReplaceAll(name, ":", "-") // as in mine:misses=5; Windows allows no colon
	root, err := filepath.Abs(root)
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(root, 0o755); err != nil {
		return "", fmt.Errorf("folder for runs: %w", err)
	}
	others, err := os.ReadDir(root)
	if err == nil && len(others) == 0 { // else Git would also ignore the user's own files
		err = os.WriteFile(filepath.Join(root, ".gitignore"), []byte("*\n"), 0o644)
	}
	if err != nil {
		return "", fmt.Errorf("folder for runs: %w", err)
	}
	second := filepath.Join(root, now.Format("20060102-150405"))
	path := second + "-" + name
	for i := 2; ; i++ {
		err := os.Mkdir(path, 0o755)
		if err == nil {
			return path, nil
		}
		if !errors.Is(err, os.ErrExist) {
			return "", fmt.Errorf("folder for this run: %w", err)
		}
		path = fmt.Sprintf("%s.%d-%s", second, i, name) // the name stays last, for patterns such as runs/*-single-brr-8
	}
}

func newRunFolder(root, name string, now time.Time) (*runFolder, error) {
	path, err := MakeFolder(root, name, now)
	if err != nil {
		return nil, err
	}
	f := &runFolder{path: path}
	if f.events, err = os.Create(filepath.Join(path, "events.jsonl")); err != nil {
		return nil, err
	}
	if f.lines, err = os.Create(filepath.Join(path, "log.txt")); err != nil {
		return nil, errors.Join(err, f.events.Close())
	}
	return f, nil
}

func (f *runFolder) event(e eventLine) {
	line, err := json.Marshal(e)
	if err == nil {
		_, err = f.events.Write(append(line, '\n'))
	}
	if err == nil && f.onEvent != nil {
		f.onEvent(line)
	}
	f.note(err)
}

func (f *runFolder) log(at time.Duration, text string) {
	_, err := fmt.Fprintf(f.lines, "%8.2f  %s\n", at.Seconds(), strings.TrimSpace(text))
	f.note(err)
}

// keep writes a whole file. It does nothing if text is empty or if the backend has
// already written the file.
func (f *runFolder) keep(name string, text []byte) error {
	path := filepath.Join(f.path, name)
	if _, err := os.Stat(path); err == nil || len(text) == 0 {
		return nil
	}
	err := os.WriteFile(path, text, 0o644)
	f.note(err)
	return err
}

func (f *runFolder) note(err error) { f.err = cmp.Or(f.err, err) }

// storyGrace is how long the story may still take once the run's context has ended. Without it, the records are replayed
// when the run is opened.
const storyGrace = 3 * time.Second

// finish writes verdict.json, which tells the live web UI that the run has ended. Then it saves the story, the list of
// events that the web UI shows. If the folder could not be written, the verdict becomes unknown, because a full disk
// also makes checks fail. A story that cannot be made is reported, but does not change the verdict.
func (f *runFolder) finish(ctx context.Context, o *Outcome, p Progress) error {
	if printer, ok := p.(*Printer); ok {
		printer.screen.Clear() // remove the status line of the last wait
	}
	saving, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(storyGrace, cancel) })()
	if o.Backend != "sim" { // the simulator reports its errors when it is closed
		f.note(replay.RecordError(saving, f.path))
	}
	if f.err != nil {
		o.Verdict, o.Reasons = harness.Unknown, append([]string{f.err.Error()}, o.Reasons...)
	}
	f.note(writeJSON(filepath.Join(f.path, "verdict.json"), o))
	if err := replay.KeepStory(saving, f.path); errors.As(err, new(*fs.PathError)) {
		f.note(err)
	} else if err != nil {
		text := fmt.Sprintf("the story of this run could not be kept: %v", err)
		f.log(o.Took, text)
		p.Event(o.Took, text)
	}
	return f.close()
}

// writeJSON writes a file in one step, because the live web UI may be waiting for it. It does not wait for the disk,
// which would slow down a sweep of many short runs.
func writeJSON(path string, v any) error {
	text, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return err
	}
	draft := path + ".new"
	if err := os.WriteFile(draft, append(text, '\n'), 0o644); err != nil {
		return err
	}
	return os.Rename(draft, path)
}

func (f *runFolder) close() error {
	return errors.Join(f.err, f.events.Close(), f.lines.Close())
}
