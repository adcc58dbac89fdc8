package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gossiprpc/harness"
)

// machineWord begins the name of a machine: "machine 2" and machine2 are the same.
const machineWord = "machine"

// machines spreads the nodes over machines. Before the cluster line it is a request to the backend.
func (r *run) machines(args []string) error {
	n, err := machineNumber(args[0])
	switch {
	case err != nil:
		return fmt.Errorf("machines %s: %w", args[0], err)
	case r.machineList != nil:
		return fmt.Errorf("machines %d: the nodes are on %s already", n, plural(len(r.machineList), machineWord))
	case r.cluster == nil:
		r.spreadOver = n
		return nil
	}
	if err := checkSpread(n, r.spec.Nodes); err != nil {
		return err
	}
	r.spec.Machines = n
	return r.place()
}

// checkSpread returns an error if there are more machines than nodes.
func checkSpread(machines, nodes int) error {
	if machines > nodes {
		return fmt.Errorf("machines %d: the cluster has only %s, want a node for each machine", machines, plural(nodes, "node"))
	}
	return nil
}

// place finds out which node runs on which machine. It is called again when a node is added.
func (r *run) place() error {
	all := spread(r.cluster.Nodes(), r.spec.Machines)
	if placed, ok := r.cluster.(harness.Placed); ok {
		computers, err := placed.Machines(r.ctx)
		if err != nil {
			return fmt.Errorf("find out which machine runs which node: %w", err)
		}
		if computers != nil {
			all = computers
		}
		if want := r.spec.Machines; want > 0 && len(all) != want {
			return fmt.Errorf("machines %d: the nodes are on %s already; write this line before the cluster line", want,
				plural(len(all), machineWord))
		}
	}
	if len(all) == 0 {
		return nil
	}
	first := r.machineList == nil
	r.machineList = all
	r.folder.event(r.elapsed(), "machines", all)
	if first {
		r.say("%s", describeMachines(all))
	}
	return nil
}

// spread deals nodes out to machines, like cards. The result is nil if there are no machines.
func spread(nodes []string, machines int) []harness.Machine {
	if machines == 0 {
		return nil
	}
	all := make([]harness.Machine, machines)
	for i := range all {
		all[i].Name = machineWord + strconv.Itoa(i+1)
	}
	for i, node := range nodes {
		m := &all[i%machines]
		m.Nodes = append(m.Nodes, node)
	}
	return all
}

// mostListed is the number of nodes up to which a machine's nodes are listed by name.
const mostListed = 16

func describeMachines(all []harness.Machine) string {
	parts := make([]string, len(all))
	for i, m := range all {
		parts[i] = fmt.Sprintf("%s %d", machineWord, i+1)
		if m.Name != machineWord+strconv.Itoa(i+1) {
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

// machineNumber parses the number of a machine, or a number of machines.
func machineNumber(text string) (int, error) {
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		return 0, fmt.Errorf("%q is not a whole number from 1", text)
	}
	return n, nil
}

// canonical returns names in lower case, with "machine" and the number after it as one word.
func canonical(args []string) []string {
	names := make([]string, 0, len(args))
	for i := 0; i < len(args); i++ {
		name := strings.ToLower(args[i])
		if name == machineWord && i+1 < len(args) {
			i++
			name += strings.ToLower(args[i])
		}
		names = append(names, name)
	}
	return names
}

// checkMachines returns an error if a machine's number is missing or cannot be right.
func checkMachines(args []string) error {
	for i, arg := range args {
		if !strings.EqualFold(arg, machineWord) {
			continue
		}
		if i+1 == len(args) {
			return errors.New(`which machine? want a number, such as "machine 2"`)
		}
		if number, _, _ := strings.Cut(args[i+1], ","); !strings.HasPrefix(number, "$") {
			if _, err := machineNumber(number); err != nil {
				return fmt.Errorf("machine %s: %w", args[i+1], err)
			}
		}
	}
	return nil
}

// machine returns the machine that a name such as machine2 means. ok is false if the name does not
// begin like a machine's name.
func (r *run) machine(name string) (m harness.Machine, ok bool, err error) {
	number, ok := strings.CutPrefix(name, machineWord)
	if !ok {
		return m, false, nil
	}
	n, err := machineNumber(number)
	switch {
	case err != nil:
		return m, true, fmt.Errorf("machine %s: %w", number, err)
	case r.cluster == nil:
		return m, true, errNoCluster
	case r.machineList == nil:
		return m, true, fmt.Errorf(`machine %d: the nodes are not on several machines, first write "machines N"`, n)
	case n > len(r.machineList):
		return m, true, fmt.Errorf("machine %d: the nodes are on %s, want 1 to %d", n,
			plural(len(r.machineList), machineWord), len(r.machineList))
	}
	return r.machineList[n-1], true, nil
}

// lost returns the nodes of all machines among a kill's arguments. It returns an error if no node of
// a machine is left to kill.
func (r *run) lost(args []string) ([]string, error) {
	var nodes []string
	for _, arg := range splitNames(args) {
		m, ok, err := r.machine(arg)
		if err != nil {
			return nil, err
		}
		if ok && !slices.ContainsFunc(m.Nodes, func(n string) bool { return !r.nodes[n].ended }) {
			return nil, fmt.Errorf("machine %s is down already: all its nodes have ended", strings.TrimPrefix(arg, machineWord))
		}
		nodes = append(nodes, m.Nodes...)
	}
	return nodes, nil
}

func without(names []string, drop func(string) bool) []string {
	return slices.DeleteFunc(slices.Clone(names), drop)
}

// describe returns the names of processes for people. Machines that the script has named come first.
func describe(args, names []string) string {
	text := strings.Join(names, " ")
	if slices.ContainsFunc(splitNames(args), func(name string) bool { return strings.HasPrefix(name, machineWord) }) {
		return strings.Join(args, " ") + ": " + text
	}
	return text
}

// end kills processes. Those in lost die together with their machines.
func (r *run) end(names, lost []string) error {
	if cluster, ok := r.cluster.(harness.Unplugging); ok && len(lost) > 0 {
		if err := cluster.Unplug(r.ctx, lost...); err != nil {
			return err
		}
		names = without(names, func(n string) bool { return slices.Contains(lost, n) })
	}
	// A node may have ended before its machine.
	names = without(names, func(n string) bool { return slices.Contains(lost, n) && r.nodes[n].ended })
	if len(names) == 0 {
		return nil
	}
	return r.cluster.Kill(r.ctx, names...)
}
