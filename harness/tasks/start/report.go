package start

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"gossiprpc/harness/internal/support/junit"
	"gossiprpc/harness/internal/support/targets"
)

// RemoveReport removes the previous junit.xml if a target on mage's command line writes one. The target's program does
// that too, but it never starts if mage refuses the arguments or if the code does not compile.
func RemoveReport() {
	if os.Getenv("MAGEFILE_HELP") != "" {
		return
	}
	for _, arg := range os.Args[1:] {
		_ = targets.RemoveReport(strings.ToLower(arg), os.Getenv("RUNS")) // the program reports an error
	}
}

// jointReport keeps the runs of all targets of one command line in junit.xml, which each target's program replaces.
type jointReport struct {
	text []byte // the file after the last target; empty: no target has written it yet
}

var reports jointReport

// add is called when the program with these arguments has ended. It puts the earlier targets' runs back into the file.
func (r *jointReport) add(args []string, failure error) error {
	if len(args) == 0 {
		return nil
	}
	if target, _ := targets.Named(args[0]); !target.JUnit {
		return nil
	}
	file := filepath.Join(cmp.Or(os.Getenv("RUNS"), "runs"), junit.File)
	latest, err := os.ReadFile(file)
	switch {
	case len(r.text) == 0:
		r.text = latest // if there is no report, there is nothing to keep
		return nil
	case err == nil && !bytes.Equal(latest, r.text):
	case failure != nil:
		var stopped bytes.Buffer
		why := fmt.Errorf("%s has ended without a report (%w); see its output", strings.Join(args, " "), failure)
		if err := junit.Write(&stopped, args[0], []junit.Case{junit.Stopped(args[0], why)}); err != nil {
			return err
		}
		latest = stopped.Bytes()
	default: // the target has no runs, like scenario:words
		return nil
	}
	var joined bytes.Buffer
	if err := junit.Join(&joined, r.text, latest); err != nil {
		return err
	}
	r.text = joined.Bytes()
	return os.WriteFile(file, r.text, 0o644)
}
