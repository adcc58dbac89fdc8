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
	return "The script fixes the instant of the first death, so its times may hold for only one phase of the " +
		"protocol's cycle. After \"await settled\", each seed has another phase.\n"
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
