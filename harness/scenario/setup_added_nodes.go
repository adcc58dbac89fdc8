package scenario

import (
	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/internal/script/timeline"
)

// addedNodes returns how many nodes the script may add to its cluster.
func (p *setup) addedNodes() (added int) {
	for _, l := range p.lines() {
		if syntax.Check(l.Command, l.Args) != nil {
			continue // the line reports its error when it runs
		}
		times, lines, _ := syntax.Unfold(l.Command, l.Args) // Check has read them
		for _, l := range lines {
			if syntax.Lookup(l.Command).Verb == timeline.Add {
				added += times
			}
		}
	}
	return added
}
