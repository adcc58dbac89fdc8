package scenario

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/internal/script/timeline"
)

// spreadNodes spreads the nodes over machines. Before the cluster line it is a request to the backend.
func (r *run) spreadNodes(l line) error {
	n, err := syntax.MachineNumber(l.args[0])
	switch {
	case err != nil:
		return fmt.Errorf("machines %s: %w", l.args[0], err)
	case r.cluster == nil:
		r.setup.machines = n
		return nil
	case r.names.Machines != nil:
		return fmt.Errorf("machines %d: the nodes are on %s already", n, plural(len(r.names.Machines), syntax.MachineWord))
	}
	if err := checkSpread(n, r.timeline.Size()); err != nil {
		return err
	}
	return r.commands.place(n)
}

// place finds out which node runs on which machine. wanted is the number of machines that the script asks for, or 0.
func (c *actionRunner) place(wanted int) (err error) {
	var computers []harness.Machine
	if placed, ok := c.cluster.(harness.Placed); ok {
		if computers, err = placed.Machines(c.ctx); err != nil {
			return fmt.Errorf("find out which machine runs which node: %w", err)
		}
	}
	first := c.names.Machines == nil
	if err := c.names.place(computers, wanted); err != nil || c.names.Machines == nil {
		return err
	}
	c.timeline.Reach(c.cluster.Now(), timeline.Placed, c.names.Machines)
	if first {
		c.log.say("%s", describeMachines(c.names.Machines))
	}
	return nil
}

// mostListed is the number of nodes up to which a machine's nodes are listed by name.
const mostListed = 16

func describeMachines(all []harness.Machine) string {
	parts := make([]string, len(all))
	for i, m := range all {
		parts[i] = fmt.Sprintf("%s %d", syntax.MachineWord, i+1)
		if m.Name != syntax.MachineWord+strconv.Itoa(i+1) {
			parts[i] += " (" + m.Name + ")"
		}
		if len(m.Nodes) <= mostListed {
			parts[i] += " has " + strings.Join(m.Nodes, " ")
		} else {
			parts[i] += " has " + plural(len(m.Nodes), "node")
		}
	}
	return strings.Join(parts, ", ")
}

// describe returns the names of processes for people. Machines that the script has named come first.
func describe(args, names []string) string {
	text := strings.Join(names, " ")
	if slices.ContainsFunc(syntax.SplitNames(args), func(name string) bool { return strings.HasPrefix(name, syntax.MachineWord) }) {
		return strings.Join(args, " ") + ": " + text
	}
	return text
}
