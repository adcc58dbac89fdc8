package syntax

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/timeline"
)

// NameParser reads the names of processes in a script.
type NameParser struct {
	State *timeline.State
	// Machines is nil unless the nodes are spread over machines.
	Machines []harness.Machine
	// InPlan is true for the lines of a chaos plan. Saved plans replay exactly only if names keep their order, which
	// decides the order of random draws, and if "loss 80% from node1" spares the monitor and the provider.
	InPlan bool
}

func (t NameParser) up() []string {
	return slices.DeleteFunc(slices.Clone(t.State.Nodes), func(node string) bool { return !t.State.Up(node) })
}

// Processes reads names in a script: node3, node3..node6, others (every node
// that runs undisturbed), newest (the last node), machine 2 (its nodes), monitor, provider. Letter case
// does not matter.
func (t NameParser) Processes(args []string) ([]string, error) {
	var names []string
	for _, arg := range SplitNames(args) {
		m, isMachine, err := t.Machine(arg)
		if err != nil {
			return nil, err
		}
		switch first, last, isRange := strings.Cut(arg, ".."); {
		case isMachine:
			names = append(names, m.Nodes...)
		case arg == "others":
			names = append(names, t.up()...)
		case arg == "newest":
			all := t.State.Nodes
			names = append(names, all[len(all)-1])
		case arg == harness.Monitor || arg == harness.Provider || t.State.IsNode(arg):
			names = append(names, arg)
		case isRange:
			all, err := t.between(first, last)
			if err != nil {
				return nil, err
			}
			names = append(names, all...)
		default:
			return nil, fmt.Errorf("%q is not a process of this cluster, want node1 to node%d, "+
				"ranges such as node2..node4, machine M, others, newest, %s or %s",
				arg, len(t.State.Nodes), harness.Monitor, harness.Provider)
		}
	}
	if t.InPlan {
		return names, nil
	}
	slices.SortFunc(names, harness.CompareNames)
	return slices.Compact(names), nil
}

// SplitNames returns the names in a list. Spaces or commas separate them.
func SplitNames(args []string) []string {
	var names []string
	for _, arg := range args {
		names = append(names, strings.Split(strings.TrimSuffix(arg, ","), ",")...)
	}
	return canonical(names)
}

// canonical returns names in lower case, with "machine" and the number after it as one word.
func canonical(args []string) []string {
	names := JoinMachines(args)
	for i, name := range names {
		names[i] = strings.ToLower(name)
	}
	return names
}

// ends reads the lists FROM and TO. If just one of them is "others", it excludes the nodes of the other list.
func (t NameParser) ends(from, to string) (senders, receivers []string, err error) {
	senders, errFrom := t.Processes([]string{from})
	receivers, errTo := t.Processes([]string{to})
	if strings.EqualFold(from, "others") && !strings.EqualFold(to, from) {
		senders = slices.DeleteFunc(senders, func(n string) bool { return slices.Contains(receivers, n) })
	} else if strings.EqualFold(to, "others") && !strings.EqualFold(to, from) {
		receivers = slices.DeleteFunc(receivers, func(n string) bool { return slices.Contains(senders, n) })
	}
	return senders, receivers, cmp.Or(errFrom, errTo)
}

func (t NameParser) between(first, last string) ([]string, error) {
	all := t.State.Nodes
	from, to := slices.Index(all, first), slices.Index(all, last)
	if from < 0 || to < from {
		return nil, fmt.Errorf("%q is not a range of this cluster's nodes, node1 to node%d", first+".."+last, len(all))
	}
	return all[from : to+1], nil
}

// Nodes is like Processes but refuses the monitor and the provider.
func (t NameParser) Nodes(args []string) ([]string, error) {
	names, err := t.Processes(args)
	if err != nil {
		return nil, err
	}
	for _, n := range names {
		if !t.State.IsNode(n) {
			return nil, fmt.Errorf("%q is not a node, want node1 to node%d", n, len(t.State.Nodes))
		}
	}
	return names, nil
}
