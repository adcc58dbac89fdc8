package sweep

import (
	"math"
	"slices"
	"strings"

	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/commands/legend"
	"gossiprpc/harness/internal/experiments/description"
	"gossiprpc/harness/internal/experiments/figures"
	"gossiprpc/harness/internal/trial"
)

// caption returns the text below the figure: the description of the runs, and how to read the figure.
func (s *Sweep) caption(c figures.Curves, drawn, constant []history.Measure) string {
	isOther := func(l figures.Line) bool { return l.Name != c.Lines[0].Name }
	shifted := c.Places != nil && slices.ContainsFunc(c.Lines, isOther)
	return description.Join(
		s.experiment().Caption(drawn), s.aboutTimes(drawn), when(len(s.axes) == 0, "Each point is one of the runs."),
		when(len(s.axes) > 0 && s.settings.Repeat > 1, description.Bars),
		when(shifted, "Points are shifted sideways to keep the bars apart."), aboutConstants(constant, s.histories()))
}

// aboutConstants names some metrics with their only value, as in "False failures per hour: 0 in all runs."
func aboutConstants(constant []history.Measure, runs trial.Histories) string {
	return description.AboutMetrics(constant, func(m history.Measure) string {
		value := strings.TrimSpace(history.Format(values(m, runs)[0]) + "\u00a0" + legend.LabelOf(m).Unit)
		return value + " in all runs" + when(slices.ContainsFunc(runs.Values(m.Of), math.IsNaN), " that have a value")
	})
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
