package sweep

import (
	"slices"
	"strings"
)

// phaseRemark warns if the first node dies at about the same point of the protocol's cycle in all runs.
func (s *Sweep) phaseRemark() string {
	if !slices.ContainsFunc(s.Points, func(p *Point) bool { return fixesPhase(p.plan.Lines) }) {
		return ""
	}
	return "The first node dies at about the same point of the protocol's schedule in every run, which can bias " +
		"the times. Put \"await settled\" before it: that waits until a random point.\n"
}

// fixesPhase reports whether a node dies, and the last await before that is not the one that draws a phase.
func fixesPhase(lines []string) bool {
	drawn := false
	for _, line := range lines {
		switch word, args, _ := strings.Cut(line, " "); word {
		case "await":
			drawn = strings.HasPrefix(args, "settled")
		case "kill", "unplug", "pause":
			if args != "monitor" && args != "provider" {
				return !drawn
			}
		}
	}
	return false
}
