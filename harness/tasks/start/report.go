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
	reports.line = os.Args[1:]
	for _, arg := range reports.line {
		_ = targets.RemoveReport(strings.ToLower(arg), os.Getenv("RUNS")) // the program reports an error
	}
}

// jointReport keeps the runs of all targets of one command line in junit.xml, which each target's program replaces.
type jointReport struct {
	// line has mage's arguments.
	line []string
	// ended counts the targets that write junit.xml and have ended, and parts has their reports.
	ended int
	parts [][]byte
	// text is the file after the last target.
	text []byte
}

var reports jointReport

// add is called when the program with these arguments has ended. It puts the earlier targets' runs back into the file.
func (r *jointReport) add(args []string, failure error) error {
	if !writesReport(args) {
		return nil
	}
	r.ended++
	file := filepath.Join(cmp.Or(os.Getenv("RUNS"), "runs"), junit.File)
	latest, err := os.ReadFile(file)
	switch {
	case err == nil && !bytes.Equal(latest, r.text):
		r.parts = append(r.parts, latest)
	case len(r.parts) == 0: // there is no report that could look like a pass
		return nil
	case failure != nil:
		why := fmt.Errorf("%s has ended without a report (%w); see its output", strings.Join(args, " "), failure)
		if r.parts, err = appendStopped(r.parts, args[0], why); err != nil {
			return err
		}
	}
	return r.write(file)
}

// write writes the runs so far, and an error for the targets that are still to come. The error is written in advance,
// because mage exits without notice if it refuses a target.
func (r *jointReport) write(file string) error {
	all, err := reportedTargets(r.line)
	if err != nil {
		return err
	}
	parts := r.parts
	if r.ended < len(all) {
		why := fmt.Errorf("mage has not run %s; see its output", strings.Join(all[r.ended:], " "))
		if parts, err = appendStopped(parts, "mage", why); err != nil {
			return err
		}
	}
	if len(parts) == 1 && r.text == nil { // the file is complete as it is
		r.text = parts[0]
		return nil
	}
	var joined bytes.Buffer
	if err := junit.Join(&joined, parts...); err != nil {
		return err
	}
	r.text = joined.Bytes()
	return os.WriteFile(file, r.text, 0o644)
}

// appendStopped appends a report that says why runs are missing.
func appendStopped(parts [][]byte, suite string, why error) ([][]byte, error) {
	var text bytes.Buffer
	err := junit.Write(&text, suite, []junit.Case{junit.Stopped(suite, why)})
	return append(parts, text.Bytes()), err
}

// writesReport reports whether the program with these arguments writes junit.xml.
func writesReport(args []string) bool {
	target, declared := targets.Named(strings.Join(args, ":")) // such as scenario:words
	if !declared && len(args) > 0 {
		target, _ = targets.Named(args[0])
	}
	return target.JUnit
}
