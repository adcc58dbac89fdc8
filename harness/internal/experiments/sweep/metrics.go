package sweep

import (
	"math"
	"slices"
	"strings"

	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/internal/config"
)

// These are the three numbers of results.txt. They are not among [history.Measures], because only scripts run test
// cases, and a scenario's summary shows them already.
var (
	reportedTime = reported("results_txt_s", "results.txt, s", 0,
		func(h history.History) float64 { return h.Reported.Seconds() })
	reportedMessages = reported("results_txt_messages", "results.txt, messages", 1,
		func(h history.History) float64 { return float64(h.ReportedMessages) })
	reportedFalse = reported("results_txt_false_failures", "results.txt, false failures", 1,
		func(h history.History) float64 { return float64(h.ReportedFalseFailures) })

	results = []history.Measure{reportedTime, reportedMessages, reportedFalse}
)

func reported(name, title string, spare int, of func(history.History) float64) history.Measure {
	return history.Measure{Name: name, Title: title, Spare: spare, Of: func(h history.History) float64 {
		if !hasResult(h) {
			return math.NaN()
		}
		return of(h)
	}}
}

func hasResult(h history.History) bool { return h.Reported != nil }

// caseTime is the time of a built-in test case, as a scenario's summary gives it. Without a monitor there is no
// results.txt, and the case ends with the last node's verdict.
var caseTime = history.Measure{Name: "case_s", Of: func(h history.History) float64 {
	switch back := history.Return(h); {
	case !h.ByNodes:
		return reportedTime.Of(h)
	case !math.IsNaN(back):
		return back
	}
	return history.Verdict(h)
}}

// metrics returns all metrics of a sweep.
func metrics() []history.Measure { return slices.Concat(history.Measures, results) }

// plotRequest is what --plot asks for. The zero value stands for the default.
type plotRequest struct {
	all   bool
	named []history.Measure
}

// readWish reads the names of metrics. It also takes the name of a column of means, such as verdict_s_mean.
func readWish(names []string) (w plotRequest, err error) {
	var known []string
	for _, m := range metrics() {
		known = append(known, m.Name)
	}
	for _, typed := range names {
		name := strings.TrimSuffix(strings.ReplaceAll(plain(typed), "-", "_"), "_mean")
		switch i := slices.Index(known, name); {
		case name == "all":
			w.all = true
		case i >= 0:
			w.named = union(w.named, metrics()[i:i+1])
		default:
			guess := ""
			if nearest := config.Nearest(name, known); nearest != "" {
				guess = "did you mean " + nearest + "? Otherwise "
			}
			return plotRequest{}, settings.Wrongf("--plot %q: not a metric that can be plotted, %swant all or some of %s",
				typed, guess, strings.Join(known, ", "))
		}
	}
	return w, nil
}

// union returns the metrics of a, and then those of b that a lacks.
func union(a, b []history.Measure) []history.Measure {
	for _, m := range b {
		if !hasMetric(a, m) {
			a = append(slices.Clip(a), m)
		}
	}
	return a
}

func hasMetric(all []history.Measure, m history.Measure) bool {
	return slices.ContainsFunc(all, func(n history.Measure) bool { return n.Name == m.Name })
}

// split returns the metrics for which a condition is true, and the others.
func split(all []history.Measure, is func(history.Measure) bool) (yes, no []history.Measure) {
	for _, m := range all {
		if is(m) {
			yes = append(yes, m)
		} else {
			no = append(no, m)
		}
	}
	return yes, no
}

// measured returns the metrics that have a value in some run, and the others.
func measured(all []history.Measure, runs trial.Histories) (with, without []history.Measure) {
	return split(all, func(m history.Measure) bool { return len(values(m, runs)) > 0 })
}

// values returns the different values that a metric has in some runs, in order.
func values(m history.Measure, runs trial.Histories) []float64 {
	return slices.Compact(slices.Sorted(slices.Values(slices.DeleteFunc(runs.Values(m.Of), math.IsNaN))))
}

// isConstant reports whether a metric looks the same in all runs that have it.
func isConstant(m history.Measure, runs trial.Histories) bool {
	all := values(m, runs)
	return len(all) > 0 && !math.IsInf(all[0], 0) && history.Format(all[0]) == history.Format(all[len(all)-1])
}

// questions returns the metrics that answer the script's question, the most important first.
func (s *Sweep) questions(runs trial.Histories) (asked []history.Measure) {
	byNodes := slices.ContainsFunc(runs, func(h history.History) bool { return h.ByNodes })
	switch {
	case s.scripts[0].isCase() && byNodes:
		asked = slices.Concat([]history.Measure{caseTime}, history.Named("false_verdicts"))
	case slices.ContainsFunc(runs, hasResult) && !byNodes:
		asked = results
		if !s.scripts[0].isCase() { // its test case may begin long after the death
			asked = union(asked, history.Named("verdict_s"))
		}
	default:
		asked = history.Named("verdict_s", "deaths_missed", "false_verdicts_per_hour", "healthy_nodes_failed",
			"verdict_changes")
		if byNodes { // a monitor hears of a return at once
			asked = union(asked, history.Named("return_s"))
		}
	}
	faults, _ := measured(history.Named("deaths_missed", "verdict_changes"), runs)
	if len(faults) == 0 || s.runsLine("calm ") || s.runsLine("expect observers-wrong") {
		asked = union(asked, history.Named("false_verdicts_per_hour", "wrong_suspicion_percent", "wire_bytes_per_node_s"))
	}
	asked, _ = measured(asked, runs)
	return asked
}

// choose returns the metrics that the figure draws, and those that its caption names because they are constant.
func (s *Sweep) choose(runs trial.Histories) (drawn, constant []history.Measure) {
	if drawn, _ = measured(s.wish.named, runs); s.wish.all {
		all, _ := measured(metrics(), runs)
		drawn = union(drawn, all)
	}
	asked := s.questions(runs)
	if len(drawn) > 0 || len(asked) == 0 {
		return drawn, nil
	}
	if len(s.scripts) > 1 { // the original's study asks for all three, even if one is always 0
		return asked, nil
	}
	if constant, drawn = split(asked, func(m history.Measure) bool { return isConstant(m, runs) }); len(drawn) == 0 {
		return asked[:1], asked[1:]
	}
	return drawn, constant
}

// runsLine reports whether some row runs a line that begins with a text.
func (s *Sweep) runsLine(prefix string) bool {
	return slices.ContainsFunc(s.Points, func(p *Point) bool { return p.runsLine(prefix) })
}

func (p *Point) runsLine(prefix string) bool {
	return slices.ContainsFunc(p.rehearsal.Lines, func(line string) bool { return strings.HasPrefix(line, prefix) })
}

// columnsOf returns the columns of some metrics.
func (s *Sweep) columnsOf(all ...history.Measure) (columns []trial.Extra) {
	for _, m := range all {
		mean := func(p int) string { return trial.Number(s.Points[p].Mean(m.Of).Mean) }
		half := func(p int) string { return trial.Number(s.Points[p].Mean(m.Of).Half) }
		ofRun := func(p, run int) string { return trial.Number(m.Of(s.Points[p].Histories[run])) }
		columns = append(columns,
			trial.Extra{Name: m.Name + "_mean", OfPoint: mean},
			trial.Extra{Name: m.Name + "_ci95", OfPoint: half},
			trial.Extra{Name: m.Name, OfRun: ofRun})
	}
	return columns
}
