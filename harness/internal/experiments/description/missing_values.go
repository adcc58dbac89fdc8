package description

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/commands/legend"
)

// aboutGaps says which points leave out runs, because these have no value for a metric.
func (e Experiment) aboutGaps(metrics []history.Measure) string {
	return AboutMetrics(metrics, func(m history.Measure) string {
		biased := false
		where := e.where(func(p SettingCombination) int {
			mean, failed := p.Runs.Mean(m.Of), p.Failed+p.Unknown > 0
			missing := mean.Without - mean.Late // late runs count towards a lower bound
			noResults := strings.HasPrefix(m.Name, "results_txt") && p.Settings["judge"] == "nodes"
			if noResults || missing == len(p.Runs) && p.Failed+p.Unknown < len(p.Runs) {
				return 0 // the metric does not apply: not even a run that passed has it
			}
			biased = biased || missing > 0 && failed && mean.Runs > 0
			return missing
		})
		switch {
		case where == "":
			return ""
		case biased:
			return "runs without a value are left out (" + where + "), so only the faster runs may remain"
		}
		return "runs without a value are left out (" + where + ")"
	})
}

// aboutLateRuns says which points have no mean, because a fault or a run ended before the awaited event.
func (e Experiment) aboutLateRuns(metrics []history.Measure) string {
	return AboutMetrics(metrics, func(m history.Measure) string {
		if where := e.where(func(p SettingCombination) int { return p.Runs.Mean(m.Of).Late }); where != "" {
			return "no mean, because the fault or the run ended first (" + where + ")"
		}
		return ""
	})
}

// mostNamed is the number of points that [Experiment.where] names one by one.
const mostNamed = 4

// where returns a text such as "2 of 10 at 8 nodes" for the points of which some runs count, or "" if none do.
func (e Experiment) where(count func(SettingCombination) int) string {
	varied, _ := e.axes()
	var places []string
	total := 0
	for _, p := range e.Points {
		if n := count(p); n > 0 {
			place := fmt.Sprintf("%d of %d at %s", n, len(p.Runs), p.on(varied))
			places, total = append(places, strings.TrimSuffix(place, " at ")), total+n
		}
	}
	if len(places) > mostNamed {
		return fmt.Sprintf("%d runs at %d points, as the CSV files show", total, len(places))
	}
	return strings.Join(places, "; ")
}

// AboutMetrics returns a sentence for each different remark that is not empty. It begins with the metrics to which the
// remark applies.
func AboutMetrics(all []history.Measure, remark func(history.Measure) string) string {
	var metrics groupedTexts // by their remarks
	for _, m := range all {
		if text := remark(m); text != "" {
			metrics.add(text, legend.LabelOf(m).Words)
		}
	}
	var sentences []string
	for _, text := range metrics.keys {
		names := metrics.list(text)
		first, size := utf8.DecodeRuneInString(names)
		sentences = append(sentences, string(unicode.ToUpper(first))+names[size:]+": "+text+".")
	}
	return Join(sentences...)
}
