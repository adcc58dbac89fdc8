package commands

import (
	"fmt"
	"slices"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/commands/legend"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/lab/baseline"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/harness/scenario"
)

// moreColumns ends the note about columns that do not fit.
const moreColumns = "; use a wider window, or see verdict.json"

// PrintResults prints all that is known about runs: details of their test cases, rules, metrics, and the summary.
func PrintResults(out *terminal.Screen, outcomes []scenario.Outcome) {
	if len(outcomes) > 0 {
		printCases(out, outcomes)
		printRules(out, outcomes)
		printMeasures(out, outcomes, true)
		printSummary(out.Bounded(), outcomes, true)
	}
}

// printCases prints how each test case began, its times, and the time that the original's authors once recorded.
// In a narrow window it leaves out some columns.
func printCases(out *terminal.Screen, outcomes []scenario.Outcome) {
	if !slices.ContainsFunc(outcomes, func(o scenario.Outcome) bool { return len(o.Cases) > 0 }) {
		return
	}
	const toResult = "time to the result"
	t := terminal.Table{
		Columns: []terminal.Column{
			{Title: "protocol", Same: true},
			{Title: "run", Wrap: 16, Same: true, Spare: 3},
			{Title: "cluster was", Same: true, Spare: 2},
			{Title: "action", Wrap: 16},
			{Title: "from the action", Group: toResult, Right: true},
			{Title: "from the menu", Group: toResult, Right: true},
			{Title: "in the original", Group: toResult, Right: true},
			{Title: "messages", Right: true, Spare: 1},
			{Title: "false suspicions", Right: true},
		},
		More: moreColumns,
	}
	for _, o := range outcomes {
		for _, c := range o.Cases {
			t.Row(o.Protocol, runText(o), begunText(c), c.Act, seconds(c.Measured), fmt.Sprintf("%.1f s", c.Printed),
				baseline.Time(o.Protocol, c.Case, c.Nodes, o.Speed), c.Messages, c.FalseSuspicions)
		}
	}
	fmt.Fprintln(out)
	out.Table(t)
	const note = "From the menu: since the case was started at the monitor's menu, as in results.txt. " +
		"In the original: the time that the authors of the Python version recorded, divided by the speed. " +
		"From the action: as the harness saw it, which polls and so is a little late. At rest: the cluster had settled. " +
		"Freshness: whether a relayed heartbeat counts from its arrival or from its emission."
	fmt.Fprintln(out, out.Paint(terminal.Faint, out.Fill(note, 0)))
}

// printMeasures prints the measures that any of the runs has: as a list for one run, and else with a row for each.
func printMeasures(out *terminal.Screen, outcomes []scenario.Outcome, details bool) {
	var histories []history.History
	for _, o := range outcomes {
		histories = append(histories, o.History)
	}
	shown := history.Shown(histories...)
	if len(shown) == 0 {
		return
	}
	t := terminal.Table{More: moreColumns}
	if len(outcomes) == 1 {
		t.Columns = []terminal.Column{{Title: "metric"}, {Title: "value", Right: true}}
		for _, m := range shown {
			t.Row(m.Title, figure(outcomes[0], m))
		}
	} else {
		t.Columns = append([]terminal.Column{{Title: "protocol", Same: true}, {Title: "script"}},
			trial.Columns(shown)...)
		for _, o := range outcomes {
			row := []any{o.Protocol, o.Name}
			for _, m := range shown {
				row = append(row, figure(o, m))
			}
			t.Row(row...)
		}
	}
	fmt.Fprintln(out)
	out.Table(t)
	fmt.Fprint(out, "\n", out.Paint(terminal.Faint, out.Fill(settings.Values{}.Spell(legend.Below(shown, out.LeftOut(t), details)), 2)))
}

// figure returns a measure of a run as a text, or "" if the run does not have it.
func figure(o scenario.Outcome, m history.Measure) string {
	if v, ok := o.Measures[m.Name]; ok {
		return history.Format(v)
	}
	if e := (trial.Histories{o.History}).Mean(m.Of); e.Late > 0 {
		return e.String()
	}
	return ""
}

func colourVerdicts(_ int, cell string) terminal.Colour { return verdictColour(harness.Verdict(cell)) }

func verdictColour(v harness.Verdict) terminal.Colour {
	switch v {
	case harness.Pass:
		return terminal.Good
	case harness.Fail:
		return terminal.Bad
	case harness.Unknown:
		return terminal.Unsure
	}
	return terminal.Plain
}

// PaintVerdict returns a verdict as text in its colour.
func PaintVerdict(out *terminal.Screen, v harness.Verdict) string {
	return out.Paint(verdictColour(v), string(v))
}

func runText(o scenario.Outcome) string {
	return fmt.Sprintf("%s, %d nodes, speed %g, freshness %s, seed %d", o.Backend, o.Nodes, o.Speed, o.Freshness,
		o.Seed)
}

func begunText(c scenario.CaseResult) string {
	if c.AtRest {
		return "at rest"
	}
	return "just joined"
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }
