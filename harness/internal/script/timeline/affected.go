package timeline

import "slices"

// Affected returns the nodes for which a step is a fault or a repair. A fault of all links, or of all links of another
// process, affects no node in particular.
func (t *Timeline) Affected(s *Step) []string {
	nodes := slices.Concat(s.Nodes, s.Impaired())
	if s.Verb == Heal {
		for _, earlier := range slices.Backward(t.steps) {
			if earlier.Verb == Heal && earlier != s {
				break
			}
			if slices.Contains([]Verb{Cut, Loss, Calls}, earlier.Verb) {
				nodes = append(nodes, earlier.Impaired()...)
			}
		}
	}
	return slices.DeleteFunc(nodes, func(name string) bool { return !t.state.IsNode(name) })
}

// Impaired returns the processes that an action names for a fault under which they keep running, or for its repair.
func (a Action) Impaired() (names []string) {
	if a.Verb == Slow || a.Verb == Clock {
		return a.Processes
	}
	if !a.FromAll {
		names = append(names, a.From...)
	}
	if !a.ToAll {
		names = append(names, a.To...)
	}
	return names
}
