package scenario

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/syntax"
)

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
func (t *nodeNameTable) place(computers []harness.Machine, wanted int) error {
	if computers == nil {
		computers = spread(t.State.Nodes, wanted)
	}
	if wanted > 0 && len(computers) != wanted {
		return fmt.Errorf("machines %d: the nodes are on %s already; write this line before the cluster line", wanted,
			plural(len(computers), syntax.MachineWord))
	}
	if len(computers) > 0 {
		t.Machines, t.wanted = computers, wanted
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
		all[i].Name = syntax.MachineWord + strconv.Itoa(i+1)
	}
	for i, node := range nodes {
		m := &all[i%machines]
		m.Nodes = append(m.Nodes, node)
	}
	return all
}

// onMachines returns the nodes of all machines among a kill's arguments. It returns an error if no node of
// a machine is left to kill.
func (t *nodeNameTable) onMachines(args []string) ([]string, error) {
	var nodes []string
	for _, arg := range syntax.SplitNames(args) {
		m, ok, err := t.Machine(arg)
		if err != nil {
			return nil, err
		}
		if ok && !slices.ContainsFunc(m.Nodes, func(n string) bool { return !t.State.Processes[n].Ended() }) {
			return nil, fmt.Errorf("machine %s is down already: all its nodes have ended",
				strings.TrimPrefix(arg, syntax.MachineWord))
		}
		nodes = append(nodes, m.Nodes...)
	}
	return nodes, nil
}
