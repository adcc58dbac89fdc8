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

// machineNumber parses the number of a machine, or a number of machines.
func machineNumber(text string) (int, error) {
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		return 0, fmt.Errorf("%q is not a whole number from 1", text)
	}
	return n, nil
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

// checkSpread returns an error if there are more machines than nodes.
func checkSpread(machines, nodes int) error {
	if machines > nodes {
		return fmt.Errorf("machines %d: the cluster has only %s, want a node for each machine",
			machines, plural(nodes, "node"))
	}
	return nil
}

// place records which node runs on which machine. computers is nil if the backend has no real machines. wanted is the
// number of machines that the script asks for, or 0.
func (t *nameTable) place(computers []harness.Machine, wanted int) error {
	if computers == nil {
		computers = spread(t.timeline.State().Nodes, wanted)
	}
	if wanted > 0 && len(computers) != wanted {
		return fmt.Errorf("machines %d: the nodes are on %s already; write this line before the cluster line", wanted,
			plural(len(computers), machineWord))
	}
	if len(computers) > 0 {
		t.machines, t.wanted = computers, wanted
	}
	return nil
}

// spread assigns the nodes to the machines in round-robin order. The result is nil if there are no machines.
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

// machine returns the machine that a name such as machine2 means. ok is false if the name does not
// begin like a machine's name.
func (t *nameTable) machine(name string) (m harness.Machine, ok bool, err error) {
	number, ok := strings.CutPrefix(name, machineWord)
	if !ok {
		return m, false, nil
	}
	n, err := machineNumber(number)
	switch {
	case err != nil:
		return m, true, fmt.Errorf("machine %s: %w", number, err)
	case t.machines == nil:
		return m, true, fmt.Errorf(`machine %d: the nodes are not on several machines, first write "machines N"`, n)
	case n > len(t.machines):
		return m, true, fmt.Errorf("machine %d: the nodes are on %s, want 1 to %d", n,
			plural(len(t.machines), machineWord), len(t.machines))
	}
	return t.machines[n-1], true, nil
}

// onMachines returns the nodes of all machines among a kill's arguments. It returns an error if no node of
// a machine is left to kill.
func (t *nameTable) onMachines(args []string) ([]string, error) {
	var nodes []string
	for _, arg := range splitNames(args) {
		m, ok, err := t.machine(arg)
		if err != nil {
			return nil, err
		}
		if ok && !slices.ContainsFunc(m.Nodes, func(n string) bool { return !t.timeline.HasEnded(n) }) {
			return nil, fmt.Errorf("machine %s is down already: all its nodes have ended",
				strings.TrimPrefix(arg, machineWord))
		}
		nodes = append(nodes, m.Nodes...)
	}
	return nodes, nil
}
