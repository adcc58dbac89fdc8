package sweep

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"gossiprpc/harness/history"
	"gossiprpc/harness/measure"
	"gossiprpc/harness/measure/figures"
	"gossiprpc/harness/scenario"
)

// caption returns the text below the figure. With it, a reader who has only the figure can repeat the experiment.
func (s *Sweep) caption(c figures.Curves, drawn, constant []history.Measure) string {
	isOther := func(l figures.Line) bool { return l.Name != c.Lines[0].Name }
	shifted := c.Places != nil && slices.ContainsFunc(c.Lines, isOther)
	runs := s.histories()
	sentences := []string{
		s.aboutTimes(drawn), s.aboutPoints(), when(shifted, "Points are shifted sideways to keep the bars apart."),
		s.aboutSettings(), s.aboutBegin(), s.aboutVictims(), s.aboutSizes(), aboutConstants(constant, runs),
	}
	passed := 0
	for _, p := range s.Points {
		passed += p.passes()
	}
	gaps := s.aboutGaps(drawn)
	if others := len(runs) - passed; others > 0 {
		sentences = append(sentences,
			fmt.Sprintf("%d of %d runs did not pass%s.", others, len(runs), when(gaps == "", ", and are included")))
	}
	sentences = append(sentences, gaps)
	return strings.Join(slices.DeleteFunc(sentences, func(text string) bool { return text == "" }), " ")
}

// mostGaps is the number of points with missing runs that a caption names one by one.
const mostGaps = 4

// aboutGaps says which points leave out runs, because these have no value for a drawn metric.
func (s *Sweep) aboutGaps(drawn []history.Measure) string {
	return aboutMetrics(drawn, func(m history.Measure) string {
		var gaps []string
		total, biased := 0, false
		for _, p := range s.Points {
			e, failed := p.Mean(m.Of), p.passes() < len(p.Outcomes)
			// Late runs count towards a lower bound. If all runs pass without a value, the metric does not apply.
			if missing := e.Without - e.Late; missing > 0 && (failed || missing < len(p.Histories)) {
				gaps = append(gaps, fmt.Sprintf("%d of %d", missing, len(p.Histories))+
					when(len(s.scripts) > 1, " in "+p.script.name())+
					when(len(s.axes) > 0, " at "+s.phrases(p, 0, len(s.axes))))
				total, biased = total+missing, biased || failed && e.Runs > 0
			}
		}
		if len(gaps) > mostGaps {
			gaps = []string{fmt.Sprintf("%d runs at %d points, as the table shows", total, len(gaps))}
		}
		return when(total > 0, "runs without a value are left out ("+strings.Join(gaps, "; ")+")"+
			when(biased, ", so only the faster runs may remain"))
	})
}

// aboutConstants names some metrics with their only value, as in "False verdicts per hour: 0 in all runs."
func aboutConstants(constant []history.Measure, runs measure.Histories) string {
	return aboutMetrics(constant, func(m history.Measure) string {
		value := strings.TrimSpace(history.Format(values(m, runs)[0]) + "\u00a0" + labelOf(m).unit)
		return value + " in all runs" + when(slices.ContainsFunc(runs.Values(m.Of), math.IsNaN), " that have a value")
	})
}

// aboutMetrics returns a sentence for each different remark that is not empty. It begins with the metrics to which the
// remark applies.
func aboutMetrics(all []history.Measure, remark func(history.Measure) string) string {
	var order []string
	names := map[string][]string{}
	for _, m := range all {
		text := remark(m)
		if text != "" && names[text] == nil {
			order = append(order, text)
		}
		names[text] = append(names[text], labelOf(m).words)
	}
	var sentences []string
	for _, text := range order {
		sentences = append(sentences, capital(strings.Join(names[text], ", ")+": "+text+"."))
	}
	return strings.Join(sentences, " ")
}

// aboutVictims says how the built-in test cases choose the nodes that die.
func (s *Sweep) aboutVictims() string {
	return when(s.scripts[0].isCase(), "Each run's seed chooses which nodes die.")
}

// capital returns a text with its first letter in upper case.
func capital(text string) string {
	first, size := utf8.DecodeRuneInString(text)
	return string(unicode.ToUpper(first)) + text[size:]
}

// aboutPoints says what the points and bars are.
func (s *Sweep) aboutPoints() string {
	const bar = ", and its bar is the 95\u00a0% confidence interval."
	first, count := s.settings.Seed, s.settings.Repeat
	planned := len(s.Points) * count
	text := fmt.Sprintf("Each point is the mean of %s%d runs (seeds %d to %d)%s", when(s.runs() < planned, "up to "),
		count, first, first+uint64(count)-1, bar)
	switch {
	case count == 1:
		text = fmt.Sprintf("Each point is one run (seed %d).", first)
	case len(s.axes) == 0:
		text = fmt.Sprintf("Each point is one of %d runs.", count)
	}
	if s.runs() < planned {
		text += fmt.Sprintf(" Partial: only %d of all %d runs have finished.", s.runs(), planned)
	}
	return text
}

// aboutTimes says what the time of a test case is, if the figure has it.
func (s *Sweep) aboutTimes(drawn []history.Measure) string {
	switch {
	case hasMetric(drawn, caseTime):
		return "A case lasts until the monitor writes its result or, without a monitor, until the last node has given " +
			"its verdict."
	case !hasMetric(drawn, reportedTime):
		return ""
	case !s.scripts[0].isCase():
		return "The numbers of results.txt are those of the script's last test case."
	case len(s.scripts) > 1:
		return "The time lasts from a death until the monitor's verdict, and in case\u00a03 from the restart until all " +
			"nodes know of it."
	case s.name() == "revive":
		return "The time lasts from the restart until all nodes know of it."
	}
	return "The time lasts from the kill until the monitor's verdict."
}

// aboutSettings names the settings that were not varied. If they differ between rows, it names those of the first
// row, and then the exceptions.
func (s *Sweep) aboutSettings() string {
	same, different := s.sortTraits()
	var all []string
	if slices.ContainsFunc(s.axes, func(a axis) bool { return a.parameter }) {
		all = append(all, phrase("protocol", s.given.Choice.Base()))
	}
	for _, t := range traits {
		if !slices.ContainsFunc(slices.Concat(same, different), func(u trait) bool { return u.name == t.name }) {
			continue
		}
		if value := t.values(s.Points)[0]; value != t.usual && (t.name != "begin" || s.aboutBegin() == "") {
			all = append(all, traitPhrase(t.name, value))
		}
	}
	return "Settings: " + strings.Join(all, ", ") + "." + s.aboutExceptions(different)
}

// aboutExceptions says which values of an axis bring other settings with them.
func (s *Sweep) aboutExceptions(different []trait) (text string) {
	var order []string
	with := map[string][]string{} // the values of axes, by their exceptions
	for i, a := range s.axes {
		decided := slices.DeleteFunc(slices.Clone(different), func(t trait) bool { return s.deciding(t) != i })
		for _, value := range a.values {
			p := s.Points[slices.IndexFunc(s.Points, func(p *Point) bool { return p.Settings[i] == value })]
			exceptions := s.exceptions(p, decided)
			if exceptions != "" && with[exceptions] == nil {
				order = append(order, exceptions)
			}
			with[exceptions] = append(with[exceptions], a.phrase(value))
		}
	}
	for _, exceptions := range order {
		text += " With " + strings.Join(with[exceptions], " or ") + ": " + exceptions + "."
	}
	for _, t := range different {
		text += when(s.deciding(t) < 0, fmt.Sprintf(" The setting %s differs between points, as the table shows.", t.name))
	}
	return text
}

// exceptions names the traits in which a point differs from the first row.
func (s *Sweep) exceptions(p *Point, among []trait) string {
	var all []string
	for _, t := range among {
		if value := t.of(p); value != "" && value != t.values(s.Points)[0] {
			all = append(all, traitPhrase(t.name, value))
		}
	}
	return strings.Join(all, ", ")
}

func traitPhrase(name, value string) string {
	switch {
	case name == "judge":
		return "verdicts by the " + value
	case name == "backend" && value == "sim":
		return "simulated"
	case name == "backend":
		return "in real time on the backend " + value
	}
	return phrase(name, value)
}

// deciding returns the index of an axis on which alone a trait depends, or -1.
func (s *Sweep) deciding(t trait) int {
	for i := range s.axes {
		seen := map[string]string{}
		conflicts := func(p *Point) bool {
			before, ok := seen[p.Settings[i]]
			seen[p.Settings[i]] = t.of(p)
			return ok && before != t.of(p)
		}
		if !slices.ContainsFunc(s.Points, conflicts) {
			return i
		}
	}
	return -1
}

// aboutBegin says how the runs begin, if all do so alike.
func (s *Sweep) aboutBegin() string {
	begin := s.Points[0].begun()
	switch {
	case begin == "" || slices.ContainsFunc(s.Points, func(p *Point) bool { return p.begun() != begin }):
		return ""
	case begin == scenario.AtRest:
		return "All runs begin in the steady state."
	}
	return "All runs begin just after joining, not in the steady state."
}

// mostFullReports is the size of the largest cluster whose nodes report as the original's do.
const mostFullReports = 64

// aboutSizes explains the step that a line may have where the nodes change their way of reporting.
func (s *Sweep) aboutSizes() string {
	large := func(p *Point) bool { return p.plan.Cluster.Nodes > mostFullReports && !p.plan.Cluster.Alone }
	small := func(p *Point) bool { return p.plan.Cluster.Nodes <= mostFullReports }
	return when(slices.ContainsFunc(s.Points, large) && slices.ContainsFunc(s.Points, small),
		fmt.Sprintf("Above %d nodes, the nodes send fewer and shorter reports.", mostFullReports))
}
