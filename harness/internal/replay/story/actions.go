// Package story adds to the web UI's event stream the facts that no single process knows: the harness's actions, the
// faults in force, and the verdicts of a cluster without a monitor. Recorded runs, the lab and the simulator in the
// browser all use it.
package story

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/internal/viewer"
)

// Index returns the index of a node in the stream. It returns false if no node has this name.
type Index = func(name string) (int, bool)

// ActionReporter reports the actions on one cluster. Before each, it reports the faults that result from it.
type ActionReporter struct {
	Put   func(viewer.Event)
	Index Index

	state timeline.State
	// typed is true if the run's events.jsonl has a [timeline.Action] for each action.
	typed bool
	// groups belongs to the next untyped partition.
	groups [][]string
}

// do reports an action. Act.What keeps the values that older clients of the stream know.
func (s *ActionReporter) do(a timeline.Action) {
	s.apply(a)
	act := viewer.Act{What: string(a.Verb), Text: a.Command, Command: a.Command, From: a.From, To: a.To}
	switch a.Verb {
	case timeline.Start:
		return
	case timeline.Cut:
		for _, l := range harness.Links(a.From, a.To) {
			act.Nodes, act.Text = indices([]string{l.From, l.To}, s.Index), l.From+" "+l.To
			act.From, act.To = []string{l.From}, []string{l.To}
			s.Put(act)
		}
		return
	case timeline.Add: // the node gets its index when it starts
		act.Text, a.Processes = strings.Join(a.Processes, " "), nil
	case timeline.Unplug:
		act.What, act.Verb = "kill", string(a.Verb)
	case timeline.Partition:
		if a.Processes = slices.Concat(a.Groups...); len(a.Groups) > 1 {
			s.Put(viewer.Groups{Groups: a.Groups})
		}
	case timeline.Reunite:
		act.What, act.Verb, act.Text, a.Processes = "heal", string(a.Verb), "", nil
	case timeline.Heal:
		act.Text, a.Processes = "", nil
	case timeline.Loss:
		if act.Text = percent(a.Share); len(a.From) > 0 {
			act.What = "drop"
		}
	case timeline.Menu, timeline.Calls:
		act.Text = a.Text
	}
	if len(a.Processes) > 0 {
		act.Nodes, act.Text = indices(a.Processes, s.Index), strings.Join(a.Processes, " ")
	}
	s.Put(act)
}

// apply changes the true state, and reports the faults in force.
func (s *ActionReporter) apply(a timeline.Action) {
	s.state.Apply(a)
	if a.Verb == timeline.Start || a.Verb == timeline.Menu {
		return
	}
	f := viewer.Faults{Down: map[string]string{}, Groups: s.state.Groups, Loss: s.state.Loss}
	for name, condition := range s.state.Processes {
		if condition != timeline.Running {
			f.Down[name] = string(condition)
		}
	}
	for link, fault := range s.state.Links {
		if fault.Cut {
			fault.Loss = 1
		}
		f.Links = append(f.Links, viewer.Link{From: link.From, To: link.To, Loss: fault.Loss, Calls: fault.Calls})
	}
	slices.SortFunc(f.Links, func(a, b viewer.Link) int {
		return cmp.Or(byNumber(a.From, b.From), byNumber(a.To, b.To))
	})
	s.Put(f)
}

// byNumber sorts node9 before node10.
func byNumber(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) }

func percent(share float64) string { return strconv.FormatFloat(100*share, 'g', 12, 64) + "%" }

// indices returns the indices of those names that belong to nodes.
func indices(names []string, index Index) (all []int) {
	for _, name := range names {
		if i, ok := index(name); ok {
			all = append(all, i)
		}
	}
	return all
}
