package program

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"gossiprpc/harness/tasks/settings"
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
	// A run's name begins with its date and time. The times of its files change when it is copied.
	newest := slices.MaxFunc(runs, func(a, b string) int { return cmp.Compare(filepath.Base(a), filepath.Base(b)) })
	if len(runs) > 1 {
		fmt.Fprintf(notes, "Taking the newest of %d runs: %s\n", len(runs), newest)
	}
	return newest, nil
}
