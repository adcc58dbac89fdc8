package timeline

import (
	"maps"
	"slices"
	"time"

	"gossiprpc/harness"
)

// ProcessState is the true state of a process.
type ProcessState string

// The conditions. A process that the cluster does not have has the empty one.
const (
	Running   ProcessState = "running"
	Paused    ProcessState = "paused"
	Killed    ProcessState = "killed" // or interrupted
	Unplugged ProcessState = "unplugged"
	Left      ProcessState = "left"
)

// Ended reports whether only a restart brings the process back.
func (c ProcessState) Ended() bool { return c == Killed || c == Unplugged || c == Left }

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
	Processes map[string]ProcessState
	// Groups has the groups that the partition cuts off, or is nil. All other processes form one more group.
	Groups [][]string
	// Links has only the links with a fault.
	Links map[harness.Link]LinkFault
	// Loss is the fraction of all messages between nodes that is lost.
	Loss float64

	named    [][]string // see Action.Named
	sides    map[string]int
	settings map[faultSetting]faultAmount
	// openEnded has the actions on links that also concern future nodes, in order.
	openEnded []openAction
	previous  *State
}

// openAction is an action with FromAll or ToAll. size is the number of nodes at its time.
type openAction struct {
	Action
	size int
}

// faultSetting is something that the verbs Slow, Clock, Distance or Network change. Its amount is zero by default.
type faultSetting struct {
	verb Verb
	// of is a node, a pair of nodes, or the text of a Network action.
	of string
}

type faultAmount struct {
	share float64
	span  time.Duration
}

// Apply changes the state by an action.
func (s *State) Apply(a Action) {
	before := *s
	before.previous = nil
	switch a.Verb {
	case Start, Restart:
		s.set(a.Processes, Running)
	case Add:
		if s.set(a.Processes, Running); a.Groups != nil { // see GroupsWith
			s.divide(a)
		} else if s.named != nil {
			s.divide(s.Orient(Action{Verb: Partition, Groups: s.named}))
		}
		for _, inherited := range a.Inherited {
			s.Apply(inherited)
		}
	case Kill, Interrupt:
		s.set(s.having(a.Processes, Running, Paused), Killed)
	case Unplug:
		hasLeft := func(p string) bool { return s.Processes[p] == Left }
		s.set(slices.DeleteFunc(slices.Clone(a.Processes), hasLeft), Unplugged)
	case Leave:
		s.set(s.having(a.Processes, Running, Paused), Left)
	case Pause:
		s.set(s.having(a.Processes, Running), Paused)
	case Resume:
		s.set(s.having(a.Processes, Paused), Running)
	case Partition, Reunite:
		s.divide(a)
	case Heal:
		s.divide(Action{})
		s.Links, s.Loss = nil, a.Share
		s.openEnded = slices.DeleteFunc(slices.Clone(s.openEnded), func(a openAction) bool { return a.Verb != Distance })
		s.changeSettings(Action{Verb: Network, Text: "servers lose"})
	case Slow, Clock, Distance, Network:
		s.changeSettings(a)
	case Cut, Loss, Mend, Calls:
		s.changeLinks(a)
	case Undo:
		if s.previous != nil {
			*s = *s.previous
		}
		s.set(a.Processes, Killed)
	}
	if a.FromAll || a.ToAll {
		s.openEnded = append(slices.Clip(s.openEnded), openAction{a, len(s.Nodes)})
	}
	s.previous = &before
}

// Inherited returns the actions that give the links of a new node the faults of lines such as "cut node1 others".
func (s *State) Inherited(node string) (all []Action) {
	for _, a := range s.openEnded {
		from, to := slices.Clip(a.From), slices.Clip(a.To)
		for _, added := range s.Nodes[a.size:] {
			if a.FromAll {
				from = append(from, added)
			}
			if a.ToAll {
				to = append(to, added)
			}
		}
		one := Action{Verb: a.Verb, Command: a.Command, Share: a.Share, Text: a.Text, Span: a.Span}
		if one.From, one.To = []string{node}, to; a.FromAll {
			all = append(all, one)
		}
		if one.From, one.To = from, []string{node}; a.ToAll {
			all = append(all, one)
		}
	}
	return all
}

func (s *State) having(names []string, conditions ...ProcessState) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return !slices.Contains(conditions, s.Processes[name])
	})
}

func (s *State) set(names []string, c ProcessState) {
	s.Processes, s.Nodes = writable(s.Processes), slices.Clip(s.Nodes)
	for _, name := range names {
		isNew := s.Processes[name] == ""
		s.Processes[name] = c
		if isNew && s.IsNode(name) {
			s.Nodes = append(s.Nodes, name)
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

func (s *State) changeSettings(a Action) {
	s.settings = writable(s.settings)
	set := func(of string, to faultAmount) {
		if s.settings[faultSetting{a.Verb, of}] = to; to == (faultAmount{}) {
			delete(s.settings, faultSetting{a.Verb, of})
		}
	}
	for _, node := range a.Processes {
		if a.Verb == Clock {
			set(node, faultAmount{span: s.Skew(node) + a.Span})
		} else {
			set(node, faultAmount{span: a.Span})
		}
	}
	for _, link := range harness.Links(a.From, a.To) {
		set(min(link.From, link.To)+" "+max(link.From, link.To), faultAmount{span: a.Span})
	}
	if a.Verb == Network {
		set(a.Text, faultAmount{a.Share, a.Span})
	}
}

// Drops returns the fraction that each link from or to a process drops, if it drops any.
func (s *State) Drops(name string) map[harness.Link]float64 {
	drops := map[harness.Link]float64{}
	for link, f := range s.Links {
		if f.Cut {
			f.Loss = 1
		}
		if f.Loss > 0 && (link.From == name || link.To == name) {
			drops[link] = f.Loss
		}
	}
	return drops
}

// Work returns the time that a slow node takes for each event, and 0 for any other node.
func (s *State) Work(node string) time.Duration { return s.settings[faultSetting{Slow, node}].span }

// Skew returns how far a node's wall clock has been moved.
func (s *State) Skew(node string) time.Duration { return s.settings[faultSetting{Clock, node}].span }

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

// LosesMonitor reports whether a partition, a cut or a loss is between a node and the monitor.
func (s *State) LosesMonitor(node string) bool {
	_, to := s.Links[harness.Link{From: node, To: harness.Monitor}]
	_, from := s.Links[harness.Link{From: harness.Monitor, To: node}]
	return to || from || s.Side(node) != s.Side(harness.Monitor)
}

// deaf reports whether the cluster has a monitor that may hear fewer than half of the nodes.
func (s *State) deaf() bool {
	monitor, heard := s.Processes[harness.Monitor], slices.DeleteFunc(s.having(s.Nodes, Running), s.LosesMonitor)
	return monitor == Paused || monitor == Running && 2*len(heard) < len(s.Nodes)
}

func (s *State) equal(o *State) bool {
	return maps.Equal(s.Processes, o.Processes) && maps.Equal(s.sides, o.sides) && maps.Equal(s.Links, o.Links) &&
		maps.Equal(s.settings, o.settings) && s.Loss == o.Loss && s.Partitioned() == o.Partitioned()
}
