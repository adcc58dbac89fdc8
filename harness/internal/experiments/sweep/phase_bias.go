package sweep

import (
	"fmt"
	"slices"
	"strings"

	"gossiprpc/harness/internal/script/syntax"
)

// phaseRemark warns if the script acts on a node at about the same point of the protocol's cycle in all runs.
func (s *Sweep) phaseRemark() string {
	const bias = " at about the same point of the protocol's schedule in every run, which can bias the times. "
	for _, p := range s.Points {
		switch i := inStep(p.rehearsal.Lines); {
		case i < 0:
		case i == slices.IndexFunc(p.rehearsal.Lines, actsOnNodes):
			return "The first node dies" + bias + "Put \"await settled\" or \"sleep random\" before it.\n"
		default:
			return fmt.Sprintf("The line %q runs%sPut \"sleep random\" before it.\n", p.rehearsal.Lines[i], bias)
		}
	}
	return ""
}

// inStep returns the index of the first action on a node that is in step with the rounds, or -1. A script is in step
// from its start, and after each await, until it waits for a random point.
func inStep(lines []string) int {
	drawn := false
	for i, line := range lines {
		switch {
		case line == "sleep random" || strings.HasPrefix(line, "await settled"):
			drawn = true
		case strings.HasPrefix(line, "await "):
			drawn = false
		case !drawn && actsOnNodes(line):
			return i
		}
	}
	return -1
}

// actsOnNodes reports whether a line takes a node away or brings it back. Detection times count from such lines.
func actsOnNodes(line string) bool {
	command, args, _ := strings.Cut(line, " ")
	return syntax.Lookup(command).Has(syntax.OnNodes) && args != "monitor" && args != "provider"
}
