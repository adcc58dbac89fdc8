package timeline

import (
	"maps"
	"slices"

	"gossiprpc/harness"
)

// Partitioned reports whether a partition is in force.
func (s *State) Partitioned() bool { return s.Groups != nil }

func (s *State) divide(a Action) {
	s.Groups, s.named, s.sides = nil, a.Named, map[string]int{}
	if len(a.Groups) > 0 {
		s.Groups = a.Groups
	}
	for i, group := range slices.Backward(a.Groups) { // a process in two groups belongs to the first
		for _, name := range group {
			s.sides[name] = i + 1
		}
	}
}

// Orient rewrites a partition so that it names exactly the sides that are cut off from the judges of the cluster.
// Other actions stay as they are.
//
// The judges' side is that of the monitor, or the one with the most nodes if the monitor has none. The result then does
// not depend on which sides the script has named, or in which order. In a cluster without a monitor, it is the side
// that is not named, or the first group if all nodes are named. The other groups keep their order, because the first
// of them judges while none of these judges runs.
func (s *State) Orient(a Action) Action {
	if a.Verb != Partition {
		return a
	}
	named := State{}
	named.divide(a)
	sides := make([][]string, len(a.Groups)+1)
	for _, name := range slices.SortedFunc(maps.Keys(s.Processes), harness.CompareNames) {
		sides[named.Side(name)] = append(sides[named.Side(name)], name)
	}
	judges, namesAll := sides[named.Side(harness.Monitor)], sides[0] == nil
	sides = slices.DeleteFunc(sides, func(side []string) bool { return side == nil })
	if s.Processes[harness.Monitor] == "" {
		judges = sides[0]
	} else {
		slices.SortFunc(sides, func(x, y []string) int { return harness.CompareNames(x[0], y[0]) })
	}
	if s.countNodes(judges) == 0 {
		judges = slices.MaxFunc(sides, func(x, y []string) int { return s.countNodes(x) - s.countNodes(y) })
	}
	sides = slices.DeleteFunc(sides, func(side []string) bool { return side[0] == judges[0] })
	if namesAll { // the judges become the side that is not named, so that added nodes join them
		a.Groups = sides
	} else if !slices.EqualFunc(sides, a.Groups, slices.Equal) {
		a.Named, a.Groups = a.Groups, sides
	}
	a.Processes = slices.SortedFunc(slices.Values(slices.Concat(a.Groups...)), harness.CompareNames)
	return a
}

// GroupsWith returns the partition with a new node in its first group, if that group judges because the cluster has no
// monitor and all other nodes have ended. Otherwise it returns nil, and the node joins the side that is not named.
func (s *State) GroupsWith(node string) [][]string {
	remains := func(n string) bool { return s.Side(n) == 0 && !s.Processes[n].Ended() }
	if s.Groups == nil || s.Processes[harness.Monitor] != "" || slices.ContainsFunc(s.Nodes, remains) {
		return nil
	}
	groups := slices.Clone(s.Groups)
	groups[0] = append(slices.Clip(groups[0]), node)
	return groups
}

func (s *State) countNodes(names []string) (n int) {
	for _, name := range names {
		if s.IsNode(name) {
			n++
		}
	}
	return n
}
