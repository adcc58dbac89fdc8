package timeline

import (
	"maps"
	"slices"

	"gossiprpc/harness"
)

// Condition is the true state of a process.
type Condition string

// The conditions. A process that the cluster does not have has the empty one.
const (
	Running   Condition = "running"
	Paused    Condition = "paused"
	Killed    Condition = "killed" // or interrupted
	Unplugged Condition = "unplugged"
	Left      Condition = "left"
)

// Ended reports whether only a restart brings the process back.
func (c Condition) Ended() bool { return c == Killed || c == Unplugged || c == Left }

// LinkFault describes what is wrong with one direction between two processes, apart from a partition.
type LinkFault struct {
	Cut   bool
	Loss  float64
	Calls string // drop, refuse or hang; empty if calls work
}

// State is the true state of a cluster, whatever its detector concludes. The zero value has no processes.
//
// Only [State.Apply] may change the fields. It replaces the maps that it changes, so a copy of a State is a snapshot.
type State struct {
	// Nodes lists the nodes in the order of their numbers, running or not.
	Nodes     []string
	Processes map[string]Condition
	// Groups has the groups that the partition names, or is nil. All other processes form one more group.
	Groups [][]string
	// Links has only the links with a fault.
	Links map[harness.Link]LinkFault
	// Loss is the fraction of all messages between nodes that is lost.
	Loss float64

	sides    map[string]int
	previous *State
}

// Apply changes the state by an action.
func (s *State) Apply(a Action) {
	before := *s
	before.previous = nil
	switch a.Verb {
	case Start, Add, Restart:
		s.set(a.Processes, Running)
	case Kill, Interrupt:
		s.set(s.having(a.Processes, Running, Paused), Killed)
	case Unplug:
		s.set(a.Processes, Unplugged)
	case Leave:
		s.set(s.having(a.Processes, Running, Paused), Left)
	case Pause:
		s.set(s.having(a.Processes, Running), Paused)
	case Resume:
		s.set(s.having(a.Processes, Paused), Running)
	case Partition, Reunite:
		s.divide(a.Groups)
	case Heal:
		s.divide(nil)
		s.Links, s.Loss = nil, a.Share
	case Cut, Loss, Mend, Calls:
		s.changeLinks(a)
	case Undo:
		if s.previous != nil {
			*s = *s.previous
		}
		s.set(a.Processes, Killed)
	}
	s.previous = &before
}

func (s *State) having(names []string, conditions ...Condition) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return !slices.Contains(conditions, s.Processes[name])
	})
}

func (s *State) set(names []string, c Condition) {
	s.Processes, s.Nodes = writable(s.Processes), slices.Clip(s.Nodes)
	for _, name := range names {
		isNew := s.Processes[name] == ""
		s.Processes[name] = c
		if isNew && s.IsNode(name) {
			s.Nodes = append(s.Nodes, name)
		}
	}
}

func (s *State) divide(groups [][]string) {
	s.Groups, s.sides = nil, map[string]int{}
	if len(groups) > 0 {
		s.Groups = groups
	}
	for i, group := range slices.Backward(groups) { // a process in two groups belongs to the first
		for _, name := range group {
			s.sides[name] = i + 1
		}
	}
}

func (s *State) changeLinks(a Action) {
	if a.Verb == Loss && len(a.From)+len(a.To) == 0 {
		s.Loss = a.Share
		return
	}
	s.Links = writable(s.Links)
	for _, link := range harness.Links(a.From, a.To) {
		f := s.Links[link]
		switch {
		case a.Verb == Calls && a.Text == "pass":
			f.Calls = ""
		case a.Verb == Calls:
			f.Calls = a.Text
		case a.Verb != Loss:
			f.Cut, f.Loss = a.Verb == Cut, 0
		case !f.Cut:
			f.Loss = a.Share
		}
		if s.Links[link] = f; f == (LinkFault{}) {
			delete(s.Links, link)
		}
	}
}

// writable returns a copy of m that is not nil.
func writable[K comparable, V any](m map[K]V) map[K]V {
	clone := make(map[K]V, len(m))
	maps.Copy(clone, m)
	return clone
}

// IsNode reports whether the cluster has a node with this name.
func (s *State) IsNode(name string) bool {
	return s.Processes[name] != "" && name != harness.Monitor && name != harness.Provider
}

// Side returns the number of a process's group in the partition, from 1. It is 0 if no group names the process.
func (s *State) Side(name string) int { return s.sides[name] }

// Up reports whether a process is running, and is in none of the groups that the partition has cut off.
func (s *State) Up(name string) bool { return s.Processes[name] == Running && s.Side(name) == 0 }

// CutOff returns the groups that a partition cuts off from the judges of the cluster. The processes that groups does
// not name form one more side. The result therefore does not depend on which sides are named, or in which order.
//
// The judges' side is that of the monitor, or the one with the most nodes if the monitor has none. In a cluster
// without a monitor, it is the side that is not named, or the first group if all nodes are named.
func (s *State) CutOff(groups [][]string) [][]string {
	named := State{}
	named.divide(groups)
	sides := make([][]string, len(groups)+1)
	for _, name := range slices.SortedFunc(maps.Keys(s.Processes), harness.CompareNames) {
		sides[named.Side(name)] = append(sides[named.Side(name)], name)
	}
	judges := sides[named.Side(harness.Monitor)]
	sides = slices.DeleteFunc(sides, func(side []string) bool { return side == nil })
	if s.Processes[harness.Monitor] == "" {
		judges = sides[0]
	}
	slices.SortFunc(sides, func(a, b []string) int { return harness.CompareNames(a[0], b[0]) })
	if s.countNodes(judges) == 0 {
		judges = slices.MaxFunc(sides, func(a, b []string) int { return s.countNodes(a) - s.countNodes(b) })
	}
	return slices.DeleteFunc(sides, func(side []string) bool { return side[0] == judges[0] })
}

func (s *State) countNodes(names []string) (n int) {
	for _, name := range names {
		if s.IsNode(name) {
			n++
		}
	}
	return n
}

func (s *State) equal(o *State) bool {
	return maps.Equal(s.Processes, o.Processes) && maps.Equal(s.sides, o.sides) && maps.Equal(s.Links, o.Links) &&
		s.Loss == o.Loss
}
