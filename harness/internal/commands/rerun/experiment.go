package rerun

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/commandhint"
	"gossiprpc/harness/internal/support/targets"
	"gossiprpc/internal/gossip"
)

// Column is the name of the CSV column with the command that repeats a run of an experiment.
const Column = "command"

// MostPrinted is the number of runs for which an experiment prints that command, among those that did not pass.
const MostPrinted = 5

// OfExperiment returns the settings that matter to a single run of measure or compare. They include the intervals from
// config_files.
func OfExperiment(v settings.Values) Settings {
	s := effective(v, func(name string) bool {
		fromFile := slices.Contains(strings.Fields(targets.Timing), name) && v.Typed(name) != ""
		ofAllRuns := slices.Contains(strings.Fields("SEED REPEAT RERUN_SEED TOGETHER FIGURES"), name)
		return fromFile || v.Given(name) && !ofAllRuns
	})
	if v.Given("RUNS") { // the experiment itself may have no use for it
		s["RUNS"] = v.Runs
	}
	return s
}

// BySeed returns the command line that repeats each run with these settings. The arguments begin with measure or
// compare. The command ignores variables and config_files, which may change before the user runs it.
func (s Settings) BySeed(arguments ...string) func(seed uint64) string {
	var words []string
	for _, argument := range arguments {
		words = append(words, commandhint.Path(argument))
	}
	line := s.withFlags(strings.Join(words, " "))
	return func(seed uint64) string { return fmt.Sprint(line, " --flags-only --rerun-seed=", seed) }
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
	node := string(subject(h)) // replay takes a name or an address
	if host, _, err := net.SplitHostPort(node); err == nil && strings.Trim(host, "0123456789") == "node" {
		node = host
	}
	fmt.Fprintf(out, "  %s open %s\n  %[1]s replay %[2]s why %[3]s\n", commandhint.Program(),
		commandhint.Path(folder), node)
}

// subject returns the node that a reader of the run asks about first: the one whose death took longest to detect.
// Without a death, it is a node with a fault, or else one that was wrongly declared failed.
func subject(h history.History) gossip.Address {
	took := func(d history.Death) time.Duration {
		if d.Verdicts.Last() == history.None && !d.Tolerated {
			return math.MaxInt64
		}
		return d.Verdicts.Last()
	}
	switch {
	case len(h.Deaths) > 0:
		return slices.MaxFunc(h.Deaths, func(a, b history.Death) int { return cmp.Compare(took(a), took(b)) }).Node
	case len(h.Faulty.Nodes) > 0:
		return h.Faulty.Nodes[0]
	case len(h.Mistakes) > 0:
		return h.Mistakes[0].Node
	}
	return "node1"
}
