package scenario

import (
	"slices"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/script/syntax"
)

// facts returns the conditions that are known before a line runs.
func (o Options) facts() syntax.ConditionValues {
	if o.Backend == nil {
		return syntax.FactsOn()
	}
	return syntax.FactsOf(o.Holds)
}

// lines returns the lines of the script that may run, with their variables expanded.
func (p *setup) lines() []syntax.Line {
	return p.script.Assume(p.options.facts()).Expand(p.options.variables())
}

// asksForMonitorEarly reports whether the condition [monitor] stands above a cluster line, or on one.
func (p *setup) asksForMonitorEarly() bool {
	asked := false
	for _, l := range p.script.Lines {
		if asked = asked || l.Has(syntax.Monitor) || l.Has("!"+syntax.Monitor); asked && l.Command == "cluster" {
			return true
		}
	}
	return false
}

// mayExpect reports whether the script may run "expect" with one of the subjects, also within a repeat.
func (p *setup) mayExpect(subjects ...string) bool {
	for _, l := range p.lines() {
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

// mayDisturbNetwork reports whether the run may cause a network fault. A session has no script, so it always may.
func (p *setup) mayDisturbNetwork() bool {
	return len(p.script.Lines) == 0 || p.options.Power || p.options.Loss > 0 ||
		p.script.Uses(func(c syntax.Command) bool { return c.Has(syntax.DisturbsNetwork) })
}

// joinLimit returns the limit of the script's first line that awaits the nodes' joining, or 0 if it names none. The
// start of a contestant's cluster waits for the same thing, and must not give up sooner.
func (p *setup) joinLimit() time.Duration {
	for _, l := range p.lines() {
		args := l.Args
		if l.Command != "await" || len(args) == 0 || args[0] != "joined" && args[0] != "settled" {
			continue
		}
		o := p.options
		durations := syntax.DurationParser{Speed: o.Speed, Timing: o.Timing.Or(protocol.DefaultTiming()).Scaled(o.Speed)}
		limit, _ := durations.Parse(args[len(args)-1]) // the line itself reports a bad limit
		return limit
	}
	return 0
}
