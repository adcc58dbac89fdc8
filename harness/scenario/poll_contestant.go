package scenario

import (
	"fmt"
	"slices"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
)

// A contestant is another system, such as memberlist. Its members report only changes of their opinions, so a member
// that says nothing about a node must not be counted as agreeing with the others.

// ofContestant reports whether these are the views of a contestant's members. v may be nil, also in the methods below.
func (v *nodeViews) ofContestant() bool { return v != nil && v.setup.foreign() }

// undecided returns the members of a contestant that were running when a node died, and have not yet declared it
// failed.
func (v *nodeViews) undecided(node string) []string {
	if !v.ofContestant() || v.timeline.Up(node) || v.metrics.suspended(node) {
		return nil
	}
	for _, d := range slices.Backward(v.metrics.watcher.Recorder.History().Deaths) {
		if d.Node == v.Address(node) {
			return without(v.judges, func(judge string) bool { return d.Verdicts.By[v.Address(judge)] != history.None })
		}
	}
	return nil
}

// missingVerdicts explains why the members of a contestant have not declared nodes dead.
func (v *nodeViews) missingVerdicts(names []string) (reasons []string) {
	if !v.ofContestant() {
		return nil
	}
	for _, node := range names {
		opinion := func(judge string) harness.Opinion { return v.views[slices.Index(v.judges, judge)][v.Address(node)] }
		silent := without(v.undecided(node), func(judge string) bool { return opinion(judge) != "" })
		if sayDown := without(v.judges, func(judge string) bool { return !opinion(judge).Gone() }); len(sayDown) > 0 {
			reasons = append(reasons, fmt.Sprintf("only %s said down of %s", listed(sayDown), node))
		}
		if len(silent) > 0 {
			reasons = append(reasons, fmt.Sprintf("%s said nothing about %s", listed(silent), node))
		}
	}
	return reasons
}

// silentMember names the first of these members of a contestant that has given no opinion since its start. It returns "" if
// there is none.
func (v *nodeViews) silentMember(names ...string) string {
	if v.ofContestant() && len(v.judges) > 1 {
		for i, judge := range v.judges {
			if slices.Contains(names, judge) && len(v.views[i]) == 0 {
				return judge + " has said nothing since its start"
			}
		}
	}
	return ""
}
