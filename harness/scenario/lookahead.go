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
