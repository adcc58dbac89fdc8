package program

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"gossiprpc/harness/internal/commands/settings"
)

// severalRuns explains the arguments of the commands that look at a run.
const severalRuns = "If several runs are given, as by runs/*-single-brr-8, the newest one is taken."

// newestRun returns the run that the arguments mean. If they name several, it returns the newest, and says so on notes.
// It expands patterns, because the shells of Windows do not.
func newestRun(notes io.Writer, args []string) (string, error) {
	var paths []string
	for _, arg := range args {
		if _, err := os.Stat(arg); err == nil {
			paths = append(paths, arg)
		} else if matches, _ := filepath.Glob(arg); len(matches) > 0 { // a malformed pattern matches nothing
			paths = append(paths, matches...)
		} else if len(args) > 1 {
			return "", settings.Wrongf("%s: there is no such run, want the folder of one", arg)
		} else {
			return arg, nil // the command explains what it expects
		}
	}
	if len(paths) == 1 {
		return paths[0], nil
	}
	// A pattern such as runs/* also matches junit.xml and the folders of other commands.
	runs := slices.DeleteFunc(slices.Clone(paths), func(path string) bool {
		_, err := os.Stat(filepath.Join(path, "events.jsonl"))
		return err != nil
	})
	if len(runs) == 0 {
		return "", settings.Wrongf("%s and %d more: none is the folder of a run; want such a folder, or a single record",
			paths[0], len(paths)-1)
	}
	newest := slices.MaxFunc(runs, compareStarts)
	if len(runs) > 1 {
		fmt.Fprintf(notes, "Taking the newest of %d runs: %s\n", len(runs), newest)
	}
	return newest, nil
}

// compareStarts orders runs by the date and time at the beginning of their names, and within one second by their first
// events. The times of the files would change when a run is copied.
func compareStarts(a, b string) int {
	second := func(run string) string { return fmt.Sprintf("%.*s", len("20060102-150405"), filepath.Base(run)) }
	if order := cmp.Compare(second(a), second(b)); order != 0 {
		return order
	}
	return cmp.Or(firstEvent(a).Compare(firstEvent(b)), cmp.Compare(filepath.Base(a), filepath.Base(b)))
}

// firstEvent returns the real time of a run's first event, or the zero time if it cannot be read.
func firstEvent(run string) time.Time {
	f, err := os.Open(filepath.Join(run, "events.jsonl"))
	if err != nil {
		return time.Time{}
	}
	defer f.Close()
	var event struct {
		Time time.Time `json:"time"`
	}
	if json.NewDecoder(f).Decode(&event) != nil {
		return time.Time{}
	}
	return event.Time
}
