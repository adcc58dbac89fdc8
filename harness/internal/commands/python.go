package commands

import (
	"bytes"
	"fmt"
	"io"
	"path"
	"slices"
	"strconv"
	"strings"

	"gossiprpc/harness/internal/backend/python"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/scenario"
)

const pythonAllowances = `Python nodes change these limits and checks:
  - The worst-case detection time (bound) is doubled, because their rounds do not follow the clock.
  - Case 3 may count two false failures, because they restart without a new generation.
  - A restarted Python node counts its heartbeats from 0. Until it has passed its old count, all nodes that hear it ` +
	`only through others go on suspecting it, Go nodes too. So case 3 ends on one peer's report, and the rules check ` +
	`only that a Go node stops suspecting it after a direct answer.
  - Joining, the spread of gossip and the protocol's rules are checked only for Go nodes.
  - The message count is not checked.
`

// introducePython prints which nodes are Python nodes, if any, and how that changes the checks.
func introducePython(out io.Writer, v settings.Values) error {
	if v.PythonNodes == "" {
		return nil
	}
	nodes, err := python.Nodes(v.Mix, v.Nodes)
	if err != nil {
		return err
	}
	source := "from the image " + v.PythonNodes
	if v.PythonNodes == python.StandIns {
		source = "imitations of the original"
	}
	text := fmt.Sprintf(v.Spell("Python nodes (%s, MIX=%s of %d): %s. All other processes are Go's.\n"), source, v.Mix,
		v.Nodes, strings.Join(nodes, " "))
	screen := terminal.On(out).Bounded()
	_, err = fmt.Fprintln(screen, screen.Fill(text+pythonAllowances, 4))
	return err
}

// scriptsForPython returns the shipped scripts that can pass with the Python nodes. It prints the others.
func scriptsForPython(out io.Writer, v settings.Values, o scenario.Options, names []string) []string {
	return slices.DeleteFunc(names, func(name string) bool {
		s, _ := shipped(name) // an unreadable script fails later, when it is run
		why := originalsBug(v, o, s)
		cluster, planned := o.Planned(s.text)
		if err := python.Check(v.PythonNodes, cluster.ClusterSpec); planned && err != nil {
			why = err.Error()
		}
		if why != "" {
			fmt.Fprintf(out, "%s: skipped, because %s\n", name, why)
		}
		return why != ""
	})
}

// noteOriginalsBug warns before a single script that scenario:extra would skip.
func noteOriginalsBug(out io.Writer, v settings.Values, o scenario.Options, s script) {
	if why := originalsBug(v, o, s); why != "" {
		screen := terminal.On(out).Bounded()
		fmt.Fprintf(screen, "%s\n\n", screen.Fill("note: this script will probably fail, because "+why, 2))
	}
}

// The bugs of the original that rule scripts out.
const (
	needsMonitor  = "a Python node stops for good once a call to the monitor fails (a bug of the original)"
	needsProvider = "a Python node cannot start without the provider, and under brr and scrr it stops for good " +
		"once a call to the provider fails (a bug of the original)"
	blocks = "a Python node's calls have no timeout, so it sends no heartbeats while a peer does not answer " +
		"(a bug of the original)"
)

// originalsBugs has the shipped scripts that a bug of the original rules out. Some of them pass if the right nodes are
// Go's: a Go node keeps calling a blocked Python node, whose answers then show the monitor that it runs.
var originalsBugs = map[string]struct {
	bug string
	// hits reports whether the bug affects a cluster, given for each node whether it is Python's. nil: it always does.
	hits func(isPython []bool) bool
}{
	"early-deaths":           {needsMonitor, func(is []bool) bool { return is[0] }},
	"lossy":                  {needsMonitor, nil},
	"monitor-away":           {needsMonitor, nil},
	"monitor-restarted":      {needsMonitor, func(is []bool) bool { return slices.Contains(is[:len(is)-1], true) }},
	"one-way-to-the-monitor": {needsMonitor, nil},
	"slow-monitor":           {needsMonitor, func(is []bool) bool { return is[1] }},
	"provider-away":          {needsProvider, nil},
	"cut-off":                {blocks, onlyPython},
	"deaf":                   {blocks, onlyPython},
	"firewall":               {blocks, nil},
	"machine-dies":           {blocks, machineOfPython},
	"one-way":                {blocks, onlyPython},
	"pause":                  {blocks, onlyPython},
}

func onlyPython(isPython []bool) bool { return !slices.Contains(isPython, false) }

// machineOfPython reports whether one of two machines has no Go node. The nodes are on the machines in turn.
func machineOfPython(isPython []bool) bool {
	var hasGo [2]bool
	for i, is := range isPython {
		hasGo[i%2] = hasGo[i%2] || !is
	}
	return !hasGo[0] || !hasGo[1]
}

// originalsBug returns the bug that rules out a shipped script with the chosen Python nodes, or "".
func originalsBug(v settings.Values, o scenario.Options, s script) string {
	name := strings.TrimSuffix(path.Base(s.file), ".txt")
	entry, listed := originalsBugs[name]
	if ours, _ := shipped(name); v.PythonNodes == "" || !listed || !bytes.Equal(ours.text, s.text) {
		return ""
	}
	cluster, _ := o.Planned(s.text)
	nodes, _ := python.Nodes(v.Mix, cluster.Nodes) // the settings have checked MIX
	isPython := make([]bool, cluster.Nodes)
	for i := range isPython {
		isPython[i] = slices.Contains(nodes, "node"+strconv.Itoa(i+1))
	}
	if len(nodes) == 0 || entry.hits != nil && !entry.hits(isPython) {
		return ""
	}
	return entry.bug
}
