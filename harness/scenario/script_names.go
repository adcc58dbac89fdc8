package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/internal/gossip"
)

// processes reads names in a script: node3, node3..node6, others (every node
// that runs undisturbed), newest (the last node), machine 2 (its nodes), monitor, provider. Letter case
// does not matter.
func (r *run) processes(args []string) ([]string, error) {
	var names []string
	for _, arg := range splitNames(args) {
		m, isMachine, err := r.machine(arg)
		if err != nil {
			return nil, err
		}
		switch first, last, isRange := strings.Cut(arg, ".."); {
		case isMachine:
			names = append(names, m.Nodes...)
		case arg == "others":
			for _, n := range r.cluster.Nodes() {
				if r.nodes[n].up {
					names = append(names, n)
				}
			}
		case arg == "newest":
			all := r.cluster.Nodes()
			names = append(names, all[len(all)-1])
		case arg == harness.Monitor || arg == harness.Provider || r.nodes[arg] != nil:
			names = append(names, arg)
		case isRange:
			all, err := r.between(first, last)
			if err != nil {
				return nil, err
			}
			names = append(names, all...)
		default:
			return nil, fmt.Errorf("%q is not a process of this cluster, want node1 to node%d, "+
				"ranges such as node2..node4, machine M, others, newest, %s or %s",
				arg, len(r.nodes), harness.Monitor, harness.Provider)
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

// ends reads the lists FROM and TO. Beside names, others leaves those out.
func (r *run) ends(from, to string) (senders, receivers []string, err error) {
	senders, errFrom := r.processes([]string{from})
	receivers, errTo := r.processes([]string{to})
	if strings.EqualFold(from, "others") && !strings.EqualFold(to, from) {
		senders = without(senders, func(n string) bool { return slices.Contains(receivers, n) })
	} else if strings.EqualFold(to, "others") && !strings.EqualFold(to, from) {
		receivers = without(receivers, func(n string) bool { return slices.Contains(senders, n) })
	}
	return senders, receivers, cmp.Or(errFrom, errTo)
}

func (r *run) between(first, last string) ([]string, error) {
	all := r.cluster.Nodes()
	from, to := slices.Index(all, first), slices.Index(all, last)
	if from < 0 || to < from {
		return nil, fmt.Errorf("%q is not a range of this cluster's nodes, node1 to node%d", first+".."+last, len(all))
	}
	return all[from : to+1], nil
}

// nodesOnly is like processes but refuses the monitor and the provider.
func (r *run) nodesOnly(args []string) ([]string, error) {
	names, err := r.processes(args)
	if err != nil {
		return nil, err
	}
	for _, n := range names {
		if r.nodes[n] == nil {
			return nil, fmt.Errorf("%q is not a node, want node1 to node%d", n, len(r.nodes))
		}
	}
	return names, nil
}

// named turns addresses into the script's names, in the order of the nodes.
func (r *run) named(addresses []gossip.Address) []string {
	names := make([]string, 0, len(addresses))
	for _, a := range addresses {
		names = append(names, r.nameOf(a))
	}
	slices.SortFunc(names, harness.CompareNames)
	return names
}

func (r *run) nameOf(a gossip.Address) string {
	if n, ok := r.byAddress[a]; ok {
		return n
	}
	return string(a)
}
