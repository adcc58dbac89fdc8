package timeline

import (
	"slices"
	"time"
)

// Flaps returns how often in a row the present process of a node may have been declared failed before the last change.
// A longer time than gap between two failures begins a new row. repaired is when the last failure can have ended.
//
// A pause or partition counts even without a verdict of all judges, because some of them may have given theirs.
func (t *Timeline) Flaps(node string, gap time.Duration) (failures int, repaired time.Time) {
	var last time.Time
	for i, s := range t.steps[1:] {
		previous := t.steps[i]
		count := 0
		for _, c := range t.changes[node] {
			if c.change == DeclaredDead && c.up && previous.atEpoch <= c.epoch && c.epoch < s.atEpoch {
				count++
			}
		}
		if slices.Contains(previous.Nodes, node) && !previous.Returns {
			count++
		}
		if count > 0 {
			if previous.At.Sub(last) > gap {
				failures = 0
			}
			failures, last = failures+count, s.At
		}
		concerned := slices.Contains(s.Nodes, node)
		if concerned || previous.after.lossy() {
			repaired = s.At
		}
		if concerned && s.Verb == Restart {
			failures = 0
		}
	}
	return failures, repaired
}

// lossy reports whether a fault is in force that can make a node look dead while it is up.
func (s *State) lossy() bool { return len(s.Links) > 0 || s.Loss > 0 || len(s.settings) > 0 }
