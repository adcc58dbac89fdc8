package tasks

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"gossiprpc/harness/internal/python"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/tasks/settings"
	"gossiprpc/harness/tasks/terminal"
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

// scriptsForPython returns the shipped scripts whose clusters can have Python nodes. It prints the others.
func scriptsForPython(out io.Writer, source string, o scenario.Options, names []string) []string {
	return slices.DeleteFunc(names, func(name string) bool {
		s, _ := shipped(name) // an unreadable script fails later, when it is run
		_, cluster, planned := o.Planned(s.text)
		if err := python.Check(source, cluster); planned && err != nil {
			fmt.Fprintf(out, "%s: skipped, because %v\n", name, err)
			return true
		}
		return false
	})
}
