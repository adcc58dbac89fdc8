package mage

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

// jointReport keeps the runs of all targets of one command line in junit.xml. Each target's program adds its own runs,
// so that they survive a kill of mage.
type jointReport struct {
	// text is the file as mage last saw it. It is nil until a target has written one.
	text []byte
}

var reports jointReport

// variable returns the entry of the environment that tells a program whether to keep the report.
func (r *jointReport) variable(args []string) string {
	if r.continuedBy(args) {
		return junit.Continued + "=on"
	}
	return junit.Continued + "="
}

func (r *jointReport) continuedBy(args []string) bool { return r.text != nil && writesReport(args) }

// begin adds an error for the program with these arguments, which stays if that program never reports. The runs of
// the earlier targets would otherwise look like a pass.
func (r *jointReport) begin(args []string) error {
	if !r.continuedBy(args) {
		return nil
	}
	if r.text = readReport(); r.text == nil { // a user's own target has removed the runs
		return nil
	}
	why := fmt.Errorf("mage has not completed %s; see its output", strings.Join(args, " "))
	err := junit.ReplaceSuite(runsFolder(), "mage", []junit.Case{junit.Stopped("mage", why)})
	r.text = readReport()
	return err
}

// end removes that error, unless the program has failed without adding to the report.
func (r *jointReport) end(args []string, failure error) error {
	if !writesReport(args) {
		return nil
	}
	before := r.text
	if r.text = readReport(); before == nil || r.text == nil || failure != nil && bytes.Equal(before, r.text) {
		return nil
	}
	return junit.ReplaceSuite(runsFolder(), "mage", nil)
}

func runsFolder() string { return cmp.Or(os.Getenv("RUNS"), "runs") }

// readReport returns nil if there is no report.
func readReport() []byte {
	text, _ := os.ReadFile(filepath.Join(runsFolder(), junit.File)) // the program reports an unusable folder
	return text
}

// writesReport reports whether the program with these arguments writes junit.xml.
func writesReport(args []string) bool {
	target, _ := targets.Named(args[0])
	return target.JUnit
}
