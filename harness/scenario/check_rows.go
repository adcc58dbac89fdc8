package scenario

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
)

// Awaited is a test case or a verdict that a script has waited for, with what came of it.
type Awaited struct {
	Nodes  []string      `json:"nodes"`     // empty for a test case that no act has caused
	Alive  bool          `json:"alive"`     // the nodes had to be declared alive, not dead
	Within time.Duration `json:"within_ns"` // the script's limit, from the last act
	IsCase bool          `json:"is_case"`   // the script waited for a result in results.txt
	Came   bool          `json:"came"`      // it came within the limit
	Took   time.Duration `json:"took_ns"`   // from the last act, if it came
	// From names the command from which Within and Took count. It is empty if that is the nodes' own fault or return.
	From string `json:"from,omitempty"`
	// Already is true if the verdict was given before that command.
	Already bool `json:"already,omitempty"`
	// Verdict is the verdict on the run up to the next Awaited, or up to its end.
	Verdict harness.Verdict `json:"verdict"`
}

// Expected describes what the script has waited for, as in "node7 node8 failed within 33 s".
func (a Awaited) Expected() string {
	if len(a.Nodes) == 0 {
		return "a result"
	}
	limit := strings.Replace(seconds(a.Within), ".0 s", " s", 1) // so that the table of all cases fits 80 columns
	if a.From != "" {
		limit += " of " + a.From
	}
	return listed(a.Nodes) + " " + state(a.Alive) + " within " + limit
}

// awaitFor is like awaitEvent, and keeps the wait for the run's outcome.
func (r *run) awaitFor(a Awaited, e event) (arrival, error) {
	r.judgeAwaited(nil)
	came, err := r.awaitEvent(e, a.Within)
	if a.Came = err == nil; a.Came {
		a.Took, _ = came.within(a.Within)
	}
	a.Already = a.Came && came.already
	if came.from.name != r.mark.origin().name || !came.from.at.Equal(r.mark.at) ||
		slices.ContainsFunc(a.Nodes, func(n string) bool { return !slices.Contains(r.mark.names, n) }) {
		a.From = came.from.name
	}
	r.awaited = append(r.awaited, a)
	return came, err
}

// judgeAwaited gives the latest wait its verdict, and returns all waits. err is the error that has ended the run.
func (r *run) judgeAwaited(err error) []Awaited {
	if n := len(r.awaited); n > 0 {
		r.awaited[n-1].Verdict, _ = judge(err, r.wrongs, r.doubts, r.expectations)
	}
	return r.awaited
}

// tighten lowers the limit of the latest test case, because the script expects its result sooner than it waited. took
// and err are the outcome under that limit.
func (r *run) tighten(limit, took time.Duration, err error) {
	for i := len(r.awaited) - 1; i >= 0; i-- {
		if a := &r.awaited[i]; a.IsCase {
			if a.From != "" {
				a.From, a.Took, r.waited = "", took, limit
			}
			r.waited = min(r.waited, limit)
			a.Within, a.Took = r.waited, min(a.Took, took)
			if err != nil {
				a.Verdict, _ = judge(r.doubt(err), r.wrongs, r.doubts, r.expectations)
			}
			return
		}
	}
}

// judgeName returns the value of [Outcome.Judge].
func (r *run) judgeName() string {
	if r.options.Holds(harness.Monitor) {
		return harness.Monitor
	}
	return "nodes"
}

// rules returns the value of [Outcome.Rules].
func (r *run) rules() (rules string) {
	if r.spec.Freshness == protocol.Emission {
		rules += "+emission"
	}
	if r.spec.Agree && !r.spec.Alone { // without a monitor, the judge says it
		rules += "+agree"
	}
	if r.spec.Detector.Rule == detector.Phi {
		rules += fmt.Sprintf("+phi:%g", r.spec.Detector.Threshold)
	}
	return rules
}
