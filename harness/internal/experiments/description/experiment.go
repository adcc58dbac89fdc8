// Package description says what an experiment has run. The commands measure and compare each turn their finished runs
// into an [Experiment]. The text above a table, the caption of a plot and NAME-how.txt all come from it.
package description

import (
	"fmt"
	"slices"
	"strings"

	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/trial"
)

// Experiment is a set of finished runs.
type Experiment struct {
	// Points has at least one element. All points have the same axes, seeds and number of planned runs.
	Points    []SettingCombination
	FirstSeed uint64
	Planned   int // runs of each point

	// Labelled names the settings whose values the labels of the points already say.
	Labelled []string
	// Remarks are further sentences about all runs.
	Remarks []string
	// LeftOut has what the user asked for and the experiment does not have, each with its reason.
	LeftOut []string
}

// SettingCombination has the runs with one combination of settings.
type SettingCombination struct {
	// Labels has the point's value on each axis, in words such as "8 nodes".
	Labels   []string
	Settings Settings
	Loss     Loss
	Runs     trial.Histories
	// Failed and Unknown count the runs that did not pass.
	Failed, Unknown int
}

// Bars is the sentence that explains a figure of means.
const Bars = "Points are means, and bars are 95\u00a0% confidence intervals."

// Caption returns the description for a figure with some metrics. The spaces before units do not break.
func (e Experiment) Caption(metrics []history.Measure) string {
	return Join(e.aboutRuns(), e.aboutSettings(), e.aboutLoss(), Join(e.Remarks...), e.aboutOutcomes(), e.aboutLeftOut(),
		e.aboutGaps(metrics), e.aboutLateRuns(metrics))
}

// Text returns the description for a table with some metrics. It is the caption with plain spaces.
func (e Experiment) Text(metrics []history.Measure) string { return plainSpaces(e.Caption(metrics)) }

// Recipe returns the lines for NAME-how.txt: the text, the gaps in some metrics, and the number of runs of each point.
func (e Experiment) Recipe(metrics []history.Measure) []string {
	lines := []string{"what ran: " + e.Text(nil)}
	if gaps := Join(e.aboutGaps(metrics), e.aboutLateRuns(metrics)); gaps != "" {
		lines = append(lines, "gaps: "+plainSpaces(gaps))
	}
	for _, p := range e.Points {
		if len(p.Labels) > 0 {
			lines = append(lines, plainSpaces("  "+strings.Join(p.Labels, ", ")+": "+runs(len(p.Runs))))
		}
	}
	return lines
}

// Join joins the sentences that are not empty.
func Join(sentences ...string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(sentences), func(s string) bool { return s == "" }), " ")
}

func plainSpaces(text string) string { return strings.ReplaceAll(text, "\u00a0", " ") }

func runs(count int) string {
	if count == 1 {
		return "1 run"
	}
	return fmt.Sprint(count, " runs")
}

// finished returns the number of runs of all points.
func (e Experiment) finished() (count int) {
	for _, p := range e.Points {
		count += len(p.Runs)
	}
	return count
}

// aboutRuns says how many runs each point has.
func (e Experiment) aboutRuns() string {
	switch planned := len(e.Points) * e.Planned; {
	case e.finished() < planned:
		return fmt.Sprintf("Partial: %d of %s have finished. Each result comes from %s, with seeds from %d.",
			e.finished(), runs(planned), e.counts(), e.FirstSeed)
	case e.Planned == 1:
		return fmt.Sprintf("Each result comes from one run (seed %d).", e.FirstSeed)
	}
	return fmt.Sprintf("Each result comes from %d runs (seeds %d to %d).", e.Planned, e.FirstSeed,
		e.FirstSeed+uint64(e.Planned)-1)
}

// counts returns the numbers of runs with the points that have them. The most common number comes last.
func (e Experiment) counts() string {
	all := e.groups(func(p SettingCombination) string { return runs(len(p.Runs)) })
	if len(all) == 1 {
		return all[0].value
	}
	slices.SortStableFunc(all, func(a, b group) int { return len(a.points) - len(b.points) })
	var parts []string
	for _, g := range all[:len(all)-1] {
		parts = append(parts, g.value+" ("+e.name(g)+")")
	}
	return strings.Join(parts, ", ") + " or " + all[len(all)-1].value + " (all others)"
}

// aboutOutcomes counts the runs that did not pass.
func (e Experiment) aboutOutcomes() string {
	failed, unknown := 0, 0
	for _, p := range e.Points {
		failed, unknown = failed+p.Failed, unknown+p.Unknown
	}
	outcome := "did not pass"
	switch {
	case failed+unknown == 0:
		return ""
	case failed == 0:
		outcome = "had no clear result"
	}
	return fmt.Sprintf("%d of %s %s; what they measured until they ended is included.", failed+unknown, runs(e.finished()),
		outcome)
}

func (e Experiment) aboutLeftOut() string {
	if len(e.LeftOut) == 0 {
		return ""
	}
	return "Left out: " + strings.Join(e.LeftOut, "; ") + "."
}
