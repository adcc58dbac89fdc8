package scenario

import (
	"fmt"
	"slices"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
)

// joining returns the limit of the script's first line that awaits the nodes' joining, or 0 if it names none. The
// start of a contestant's cluster waits for the same thing, and must not give up sooner.
func (r *run) joining() time.Duration {
	for _, l := range r.lines() {
		args := l.Args
		if l.Command != "await" || len(args) == 0 || args[0] != "joined" && args[0] != "settled" {
			continue
		}
		limit, _ := r.spans().parse(args[len(args)-1]) // the line itself reports a bad limit
		return limit
	}
	return 0
}

// members returns the jury of a contestant's cluster, or nil for other clusters. Its silence is no consent.
func (r *run) members() (j *jury) {
	if _, foreign := r.options.Backend.(harness.Foreign); foreign {
		j, _ = r.court.(*jury)
	}
	return j
}

// owing returns the members of a contestant from which the history still awaits a verdict about a dead node.
func (j *jury) owing(node string) []string {
	if j.run.members() == nil || j.run.nodes[node].up {
		return nil
	}
	for _, d := range slices.Backward(j.run.watcher.Recorder.History().Deaths) {
		if d.Node == j.Address(node) {
			return without(j.jurors, func(juror string) bool { return d.Verdicts.By[j.Address(juror)] != history.None })
		}
	}
	return nil
}

// unsaid explains why the members of a contestant have not declared nodes dead.
func (r *run) unsaid(names []string) (reasons []string) {
	j := r.members()
	if j == nil {
		return nil
	}
	for _, node := range names {
		opinion := func(juror string) harness.Opinion { return j.views[slices.Index(j.jurors, juror)][j.Address(node)] }
		silent := without(j.owing(node), func(juror string) bool { return opinion(juror) != "" })
		if said := without(j.jurors, func(juror string) bool { return !opinion(juror).Gone() }); len(said) > 0 {
			reasons = append(reasons, fmt.Sprintf("only %s said down of %s", listed(said), node))
		}
		if len(silent) > 0 {
			reasons = append(reasons, fmt.Sprintf("%s said nothing about %s", listed(silent), node))
		}
	}
	return reasons
}

// mute names the first of these members of a contestant that has given no opinion since its start. It returns "" if
// there is none.
func (r *run) mute(names []string) string {
	if j := r.members(); j != nil && len(j.jurors) > 1 {
		for i, juror := range j.jurors {
			if slices.Contains(names, juror) && len(j.views[i]) == 0 {
				return juror + " has said nothing since its start"
			}
		}
	}
	return ""
}
