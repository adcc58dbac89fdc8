package scenario

import (
	"slices"

	"gossiprpc/harness/internal/syntax"
)

// facts returns the conditions that are known before a line runs.
func (o Options) facts() syntax.Facts {
	if o.Backend == nil {
		return syntax.FactsOn()
	}
	return syntax.FactsOf(o.Holds)
}

// lines returns the lines of the script that may run, with their variables expanded.
func (r *run) lines() []syntax.Line {
	return r.script.Assume(r.options.facts()).Expand(r.options.variables())
}

// mayExpect reports whether the script may run "expect" with one of the subjects, also within a repeat.
func (r *run) mayExpect(subjects ...string) bool {
	for _, l := range r.lines() {
		if l.Command != "expect" && l.Command != "repeat" {
			continue
		}
		previous := l.Command
		for _, arg := range l.Args {
			if l.Uncertain || previous == "expect" && slices.Contains(subjects, arg) {
				return true
			}
			previous = arg
		}
	}
	return false
}

// leavesNetworkAlone has the commands that never cause a network fault.
var leavesNetworkAlone = []string{
	"add", "allow", "await", "calm", "cluster", "env", "expect", "interrupt", "kill", "menu", "pause", "restart",
	"resume", "skip", "sleep", "stop",
}

// mayDisturbNetwork reports whether the run may cause a network fault. A session has no script, so it always may.
func (r *run) mayDisturbNetwork() bool {
	if len(r.script.Lines) == 0 || r.options.Power || r.options.Loss > 0 {
		return true
	}
	return slices.ContainsFunc(r.script.Lines, func(l syntax.Line) bool {
		return !slices.Contains(leavesNetworkAlone, l.Command)
	})
}
