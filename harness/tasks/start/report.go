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

// jointReport keeps the runs of all targets of one command line in junit.xml. Each target's program adds its own runs,
// so that they survive a kill of mage.
type jointReport struct {
	// line has mage's arguments.
	line []string
	// ended counts the targets that write junit.xml and have ended.
	ended int
	// text is the file after the last of them.
	text []byte
}

var reports jointReport

// variable returns the entry of the environment that tells a program whether to keep the report.
func (r *jointReport) variable(args []string) string {
	if r.text != nil && writesReport(args) {
		return junit.Continued + "=on"
	}
	return junit.Continued + "="
}

// add is called when the program with these arguments has ended. It writes an error for the targets that are still to
// come. That happens in advance, because mage exits without notice if it refuses a target.
func (r *jointReport) add(args []string, failure error) error {
	if !writesReport(args) {
		return nil
	}
	r.ended++
	runs := cmp.Or(os.Getenv("RUNS"), "runs")
	file := filepath.Join(runs, junit.File)
	latest, _ := os.ReadFile(file) // the program has reported an unusable folder
	if latest == nil {
		return nil // there is no report that could look like a pass
	}
	all, err := reportedTargets(r.line)
	if err != nil {
		return err
	}
	var missing []junit.Case
	if failure != nil && bytes.Equal(latest, r.text) {
		why := fmt.Errorf("%s has ended without a report (%w); see its output", strings.Join(args, " "), failure)
		missing = append(missing, junit.Stopped(args[0], why))
	}
	if r.ended < len(all) {
		why := fmt.Errorf("mage has not completed %s; see its output", strings.Join(all[r.ended:], " "))
		missing = append(missing, junit.Stopped("mage", why))
	}
	if len(missing) > 0 || r.text != nil {
		if err := junit.ReplaceSuite(runs, "mage", missing); err != nil {
			return err
		}
	}
	r.text, err = os.ReadFile(file)
	return err
}

// writesReport reports whether the program with these arguments writes junit.xml.
func writesReport(args []string) bool {
	target, declared := targets.Named(strings.Join(args, ":")) // such as scenario:words
	if !declared && len(args) > 0 {
		target, _ = targets.Named(args[0])
	}
	return target.JUnit
}
