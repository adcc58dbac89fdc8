package small

import (
	"slices"
	"strings"
)

// Outlines lists all plans with up to the given number of steps, for a cluster of the given
// number of nodes. The shortest plans come first. They have no protocol yet. Outlines that
// differ only in the names of nodes, or in the order of simultaneous steps, are listed once.
func Outlines(nodes, steps int) []Outline {
	var all []Outline
	listed := map[string]bool{}
	longest := []unfinishedPlan{{nodes: make([]nodeHistory, nodes)}}
	for range steps {
		var longer []unfinishedPlan
		for _, s := range longest {
			for _, next := range s.extended() {
				if world := next.world(); !listed[world] {
					listed[world] = true
					longer = append(longer, next)
					all = append(all, Outline{Nodes: nodes, Steps: next.steps})
				}
			}
		}
		longest = longer
	}
	return all
}

// unfinishedPlan is an unfinished plan, with the effects of its steps.
type unfinishedPlan struct {
	steps   []Step
	nodes   []nodeHistory
	monitor string // the monitor's restarts
	now     string // the pauses so far, such as "soon late "
}

// nodeHistory is the history of a node. Nodes with the same fate differ only in name.
type nodeHistory struct {
	nodeState
	past string // each step about the node, with its time
}

// world describes what has happened. Sketches with the same description have the same future.
func (s unfinishedPlan) world() string {
	pasts := make([]string, len(s.nodes))
	for i, f := range s.nodes {
		pasts[i] = f.past
	}
	slices.Sort(pasts)
	return strings.Join(append(pasts, s.monitor, s.now), "|")
}

// extended lists the sketches with one more step.
func (s unfinishedPlan) extended() []unfinishedPlan {
	var longer []unfinishedPlan
	for _, when := range moments {
		at := s
		if when != AtOnce {
			at.now += when.String() + " "
		}
		for _, kind := range kinds {
			for _, node := range at.choices(kind) {
				longer = append(longer, at.with(Step{When: when, Kind: kind, Node: node}))
			}
		}
	}
	return longer
}

// choices lists the nodes that a step of kind k can be about: one node of each fate, and
// All. The list is empty if the step would change nothing. Steps that are about no node
// have the single choice 0.
func (s unfinishedPlan) choices(k Kind) []int {
	var nodes []int
	var fates []nodeHistory
	changed := 0
	for i, f := range s.nodes {
		if !f.allows(k) {
			continue
		}
		changed++
		if !slices.Contains(fates, f) {
			fates, nodes = append(fates, f), append(nodes, i)
		}
	}
	switch {
	case k == Join, k == RestartMonitor, k == Heal && changed > 0:
		return []int{0}
	case changed > 1:
		return append(nodes, All)
	}
	return nodes
}

// with returns the sketch with one more step.
func (s unfinishedPlan) with(next Step) unfinishedPlan {
	s.steps = append(slices.Clip(s.steps), next)
	s.nodes = slices.Clone(s.nodes)
	event := string(next.Kind) + " " + s.now + ";"
	switch next.Kind {
	case RestartMonitor:
		s.monitor += event
	case Join:
		s.nodes = append(s.nodes, nodeHistory{past: event})
	}
	for i := range s.nodes {
		f := &s.nodes[i]
		if next.changes(i, f.nodeState) {
			f.undergo(next.Kind)
			if next.Kind == Restart { // a crash and a restart at the same instant count as a restart
				f.past = strings.TrimSuffix(f.past, string(Crash)+" "+s.now+";")
			}
			f.past += event
		}
	}
	return s
}
