package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/timeline"
	"gossiprpc/internal/gossip"
)

// nameTable translates between the names in a script, the cluster's processes, and their addresses.
type nameTable struct {
	timeline  *timeline.Timeline
	byAddress map[gossip.Address]string
	// machines is nil unless the nodes are spread over machines.
	machines []harness.Machine
	// wanted is the number of machines that the script has asked for, or 0.
	wanted int
}

func newNameTable(c harness.Cluster, t *timeline.Timeline) *nameTable {
	names := &nameTable{timeline: t, byAddress: map[gossip.Address]string{}}
	for _, node := range c.Nodes() {
		names.add(node, c.Address(node))
	}
	return names
}

func (t *nameTable) add(node string, a gossip.Address) { t.byAddress[a] = node }

// processes reads names in a script: node3, node3..node6, others (every node
// that runs undisturbed), newest (the last node), machine 2 (its nodes), monitor, provider. Letter case
// does not matter.
func (t *nameTable) processes(args []string) ([]string, error) {
	var names []string
	for _, arg := range splitNames(args) {
		m, isMachine, err := t.machine(arg)
		if err != nil {
			return nil, err
		}
		switch first, last, isRange := strings.Cut(arg, ".."); {
		case isMachine:
			names = append(names, m.Nodes...)
		case arg == "others":
			names = append(names, t.timeline.Nodes(t.timeline.Up)...)
		case arg == "newest":
			all := t.timeline.State().Nodes
			names = append(names, all[len(all)-1])
		case arg == harness.Monitor || arg == harness.Provider || t.timeline.State().IsNode(arg):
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
				arg, t.timeline.Size(), harness.Monitor, harness.Provider)
		}
	}
	slices.SortFunc(names, harness.CompareNames)
	return slices.Compact(names), nil
}

// splitNames returns the names in a list. Spaces or commas separate them.
func splitNames(args []string) []string {
	var names []string
	for _, arg := range args {
		names = append(names, strings.Split(strings.TrimSuffix(arg, ","), ",")...)
	}
	return canonical(names)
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

// ends reads the lists FROM and TO. If just one of them is "others", it excludes the nodes of the other list.
func (t *nameTable) ends(from, to string) (senders, receivers []string, err error) {
	senders, errFrom := t.processes([]string{from})
	receivers, errTo := t.processes([]string{to})
	if strings.EqualFold(from, "others") && !strings.EqualFold(to, from) {
		senders = without(senders, func(n string) bool { return slices.Contains(receivers, n) })
	} else if strings.EqualFold(to, "others") && !strings.EqualFold(to, from) {
		receivers = without(receivers, func(n string) bool { return slices.Contains(senders, n) })
	}
	return senders, receivers, cmp.Or(errFrom, errTo)
}

func (t *nameTable) between(first, last string) ([]string, error) {
	all := t.timeline.State().Nodes
	from, to := slices.Index(all, first), slices.Index(all, last)
	if from < 0 || to < from {
		return nil, fmt.Errorf("%q is not a range of this cluster's nodes, node1 to node%d", first+".."+last, len(all))
	}
	return all[from : to+1], nil
}

// nodesOnly is like processes but refuses the monitor and the provider.
func (t *nameTable) nodesOnly(args []string) ([]string, error) {
	names, err := t.processes(args)
	if err != nil {
		return nil, err
	}
	for _, n := range names {
		if !t.timeline.State().IsNode(n) {
			return nil, fmt.Errorf("%q is not a node, want node1 to node%d", n, t.timeline.Size())
		}
	}
	return names, nil
}

// named turns addresses into the script's names, in the order of the nodes.
func (t *nameTable) named(addresses []gossip.Address) []string {
	names := make([]string, 0, len(addresses))
	for _, a := range addresses {
		names = append(names, t.nameOf(a))
	}
	slices.SortFunc(names, harness.CompareNames)
	return names
}

func (t *nameTable) nameOf(a gossip.Address) string {
	if n, ok := t.byAddress[a]; ok {
		return n
	}
	return string(a)
}

// set returns the names of the nodes in the lists. It skips addresses that do not belong to this run.
func (t *nameTable) set(lists ...[]gossip.Address) map[string]bool {
	all := map[string]bool{}
	for _, list := range lists {
		for _, a := range list {
			if name, ours := t.byAddress[a]; ours {
				all[name] = true
			}
		}
	}
	return all
}

// withNames replaces the addresses in a text with the script's names.
func (t *nameTable) withNames(text string) string {
	words := strings.Fields(text)
	for i, w := range words {
		words[i] = t.nameOf(gossip.Address(w))
	}
	return strings.Join(words, " ")
}
