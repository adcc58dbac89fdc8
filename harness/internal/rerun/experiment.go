package rerun

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/targets"
	"gossiprpc/harness/tasks/hint"
	"gossiprpc/harness/tasks/settings"
)

// Column is the name of the CSV column with the command that repeats a run of an experiment.
const Column = "command"

// MostPrinted is the number of runs for which an experiment prints that command, among those that did not pass.
const MostPrinted = 5

// OfExperiment returns the settings that matter to a single run of measure or compare. They include the intervals from
// config_files, which the user may edit before the next experiment.
func OfExperiment(v settings.Values) Settings {
	return effective(v, func(name string) bool {
		fromFile := slices.Contains(strings.Fields(targets.Timing), name) && v.Typed(name) != ""
		ofAllRuns := slices.Contains(strings.Fields("SEED REPEAT RERUN_SEED TOGETHER FIGURES RUNS"), name)
		return fromFile || v.Given(name) && !ofAllRuns
	})
}

// BySeed returns the command line that repeats each run with these settings. The arguments begin with measure or
// compare.
func (s Settings) BySeed(arguments ...string) func(seed uint64) string {
	var words []string
	for _, argument := range arguments {
		words = append(words, hint.Path(argument))
	}
	line := s.withFlags(strings.Join(words, " "))
	return func(seed uint64) string { return fmt.Sprint(line, " --rerun-seed=", seed) }
}

// PrintKept prints the folder of a run that has been repeated, and the commands that look at it.
func PrintKept(out io.Writer, title, folder string, h history.History) {
	if here, err := os.Getwd(); err == nil {
		folder = strings.TrimPrefix(folder, here+string(filepath.Separator))
	}
	fmt.Fprintf(out, "%s: kept in %s\n", title, folder)
	if _, err := os.Stat(filepath.Join(folder, harness.RecordFolder)); errors.Is(err, fs.ErrNotExist) {
		fmt.Fprintln(out, "  It has no flight records to open or replay: other systems and clusters above 64 nodes "+
			"write none.")
		return
	}
	node := "NODE"
	if len(h.Deaths) > 0 {
		node = string(h.Deaths[0].Node) // replay takes a name or an address
		if host, _, err := net.SplitHostPort(node); err == nil && strings.Trim(host, "0123456789") == "node" {
			node = host
		}
	}
	fmt.Fprintf(out, "  %s open %s\n  %[1]s replay %[2]s why %[3]s\n", hint.Path(os.Args[0]), hint.Path(folder), node)
}
