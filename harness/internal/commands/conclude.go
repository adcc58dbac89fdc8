package commands

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/support/commandhint"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/scenario"
)

// Conclude prints the results of runs that the error err may have cut short. It returns an error unless all runs
// have passed.
func Conclude(out io.Writer, outcomes []scenario.Outcome, err error) error {
	return concludeAfter(out, outcomes, false, err)
}

// concludeAfter is like conclude. If stopped is not nil, that error has ended the runs early, and no pass is reported.
func concludeAfter(out io.Writer, outcomes []scenario.Outcome, details bool, stopped error) error {
	if stopped == nil || len(outcomes) == 0 {
		return errors.Join(conclude(out, outcomes, details), stopped)
	}
	printEnding(out, outcomes, details)
	failed := slices.DeleteFunc(slices.Clone(outcomes), func(o scenario.Outcome) bool { return o.Verdict != harness.Fail })
	if len(failed) > 0 {
		return Failed("%w; of the finished ones, %d failed", stopped, len(failed))
	}
	return stopped
}

// printEnding prints the tables, the reasons, and the command that shows a run.
func printEnding(out io.Writer, outcomes []scenario.Outcome, details bool) {
	screen := terminal.On(out)
	if details {
		printCases(screen, outcomes)
		printRules(screen, outcomes)
	}
	// A user's own script always gets the metrics.
	metrics := details || len(outcomes) == 1 && outcomes[0].Name != "demo" && !slices.Contains(Cases, outcomes[0].Name)
	if metrics {
		printMeasures(screen, outcomes, details)
	}
	printSummary(screen.Bounded(), outcomes, metrics)
	fmt.Fprintln(out)
	showHow(out, outcomes)
}

// conclude prints the results, and returns an error unless all runs have passed. A single
// run that has checked no expectation is not an error.
func conclude(out io.Writer, outcomes []scenario.Outcome, details bool) error {
	if len(outcomes) == 0 {
		return nil
	}
	printEnding(out, outcomes, details)
	screen := terminal.On(out)
	count := map[harness.Verdict]int{}
	for _, o := range outcomes {
		count[o.Verdict]++
	}
	switch all := len(outcomes); {
	case count[harness.Pass] == all:
	case all == 1 && count[harness.Ran] == 1:
		fmt.Fprintf(out, "%s without checking an expectation about the cluster, so there is no verdict\nlogs in %s\n",
			PaintVerdict(screen, harness.Ran), nearby(outcomes[0].Folder))
		return nil
	case count[harness.Fail] > 0:
		return Failed("%d of %d scenarios did not pass", all-count[harness.Pass], all)
	default:
		return Unknown("%d of %d scenarios have no clear result", all-count[harness.Pass], all)
	}
	passed, folder := "passed", outcomes[0].Folder
	if len(outcomes) > 1 {
		passed, folder = fmt.Sprintf("all %d scenarios passed", len(outcomes)), filepath.Dir(folder)
	}
	fmt.Fprintf(out, "%s; logs in %s\n", screen.Paint(terminal.Good, passed), nearby(folder))
	return nil
}

// printSummary prints a row for each test case: what was expected, what results.txt says, and whether the case has
// passed. If no run has test cases, as without a monitor, it prints a row for each awaited verdict. metrics says
// whether the runs' metrics have been printed above it.
func printSummary(out *terminal.Screen, outcomes []scenario.Outcome, metrics bool) {
	cases := slices.ContainsFunc(outcomes, func(o scenario.Outcome) bool {
		return slices.ContainsFunc(o.Awaited, func(a scenario.Awaited) bool { return a.IsCase })
	})
	heading, differing := compareRuns(outcomes)
	t := terminal.Table{Colour: colourVerdicts}
	for _, f := range differing {
		t.Columns = append(t.Columns, terminal.Column{Title: f.title})
	}
	seen := []terminal.Column{{Title: "declared after", Right: true}}
	if cases {
		seen = []terminal.Column{
			{Title: "time", Group: fromFile, Right: true},
			{Title: "false\nfailures", Group: fromFile, Right: true},
			{Title: "messages", Group: fromFile, Right: true, Spare: 1},
		}
		if len(outcomes) > 1 { // leave out the messages, to make room for the runs' names
			seen = seen[:2]
		}
	}
	t.Columns = slices.Concat(t.Columns, []terminal.Column{{Title: "case"}, {Title: "expected", Wrap: 14}}, seen,
		terminal.Titled("result"))
	if slices.ContainsFunc(outcomes, func(o scenario.Outcome) bool { return o.Defect != "" }) {
		t.Columns = append(t.Columns, terminal.Column{Title: "defect"})
	}
	for _, o := range outcomes {
		var first []any
		for _, f := range differing {
			first = append(first, f.of(o))
		}
		for _, row := range summaryRows(o, cases) {
			if o.Defect != "" {
				row = append(row, o.Defect)
			}
			t.Row(slices.Concat(first, row[:2+len(seen)], row[5:])...)
		}
	}
	fmt.Fprintf(out, "\n%s\n", out.Fill(heading, 0))
	if len(outcomes) > 1 || len(outcomes[0].Awaited) > 0 {
		fmt.Fprintln(out)
		out.Table(t)
	}
	needsLegend := func(o scenario.Outcome) bool {
		timed := slices.ContainsFunc(o.Awaited, func(a scenario.Awaited) bool { return a.Came && !a.Already })
		return timed && (metrics || o.Judge == "nodes")
	}
	if !cases && slices.ContainsFunc(outcomes, needsLegend) {
		fmt.Fprint(out, "\n", out.Fill(pollingLegend, 2))
	}
	fmt.Fprint(out, notes(out, outcomes), reasons(out, outcomes))
}

const pollingLegend = "'declared after' is when the harness's next poll saw it, so it is a little later than the " +
	"time in the metrics and in the web UI\n"

// notes returns the remarks on the table, each once, with the runs that it is about.
func notes(out *terminal.Screen, outcomes []scenario.Outcome) string {
	var texts []string
	runs := map[string][]string{}
	for _, o := range outcomes {
		seen := map[string]bool{} // a run repeats a note for each event
		for _, text := range slices.Concat(earlyEntries(o), o.Notes) {
			if runs[text] == nil {
				texts = append(texts, text)
			}
			if !seen[text] {
				seen[text], runs[text] = true, append(runs[text], o.Protocol+" "+o.Name)
			}
		}
	}
	var b strings.Builder
	for _, text := range texts {
		if len(runs[text]) < len(outcomes) {
			text += " (" + strings.Join(runs[text], ", ") + ")"
		}
		b.WriteString("\n" + out.Fill("note: "+text+"\n", 2))
	}
	return b.String()
}

// beganEarly reports whether results.txt shows a time above the limit, although the case ended in time. That happens
// if the case was started before the action from which the limit counts.
func beganEarly(a scenario.Awaited, c scenario.CaseResult) bool {
	return len(a.Nodes) > 0 && a.Took <= a.Within && c.Printed > a.Within.Seconds()
}

// earlyEntries returns a note for each row whose time differs from that in results.txt: see [beganEarly].
func earlyEntries(o scenario.Outcome) (texts []string) {
	results := o.Cases
	for _, a := range o.Awaited {
		if !a.IsCase || !a.Came {
			continue
		}
		c := results[0]
		if results = results[1:]; beganEarly(a, c) {
			texts = append(texts, fmt.Sprintf("the time %s counts from %s, as its limit does; results.txt says %.1f s, "+
				"because the case was started earlier", seconds(a.Took), cmp.Or(a.From, strconv.Quote(c.Act)), c.Printed))
		}
	}
	return texts
}

const fromFile = "results.txt says"

// summaryRows returns the rows for the test cases of a run, or else for its awaited verdicts. A row has case,
// expectation, time, false failures, messages and result. If none of them has the run's result, a further row has it.
func summaryRows(o scenario.Outcome, cases bool) (rows [][]any) {
	results := o.Cases
	for _, a := range o.Awaited {
		row := []any{caseName(o, a), a.Expected(), "none", "", "", a.Verdict}
		switch {
		case a.IsCase != cases:
			continue
		case a.Came && cases:
			c := results[0]
			row[2], row[3], row[4], results = fmt.Sprintf("%.1f s", c.Printed), c.FalseFailures, c.Messages, results[1:]
			if beganEarly(a, c) {
				row[2] = seconds(a.Took)
			}
		case a.Came && a.Already:
			row[2] = "already"
		case a.Came:
			row[2] = seconds(a.Took)
		}
		rows = append(rows, row)
	}
	if len(rows) == 0 {
		return [][]any{{o.Name, "", "", "", "", o.Verdict}}
	}
	if !slices.ContainsFunc(rows, func(row []any) bool { return row[5] == o.Verdict }) {
		rows = append(rows, []any{o.Name, "the rest of the run", "", "", "", o.Verdict})
	}
	return rows
}

// caseName returns the name of a run's script. For the demo, it returns the name of the test case.
func caseName(o scenario.Outcome, a scenario.Awaited) string {
	switch {
	case o.Name != "demo":
		return o.Name
	case a.Alive:
		return Cases[2]
	case len(a.Nodes) > 1:
		return Cases[1]
	}
	return Cases[0]
}

// summaryColumn is something that the summary says about each run.
type summaryColumn struct {
	title  string // column title, used if the runs differ; "": no column
	phrase string // text for the heading, used if all runs agree
	of     func(scenario.Outcome) any
}

var facts = []summaryColumn{
	{"protocol", "%v", func(o scenario.Outcome) any { return o.Protocol + o.Rules }},
	{"", "%v nodes", func(o scenario.Outcome) any { return o.Nodes }},
	{"backend", "on %v", func(o scenario.Outcome) any { return o.Backend }},
	{"", "speed %v", func(o scenario.Outcome) any { return o.Speed }},
	{"", "seed %v", func(o scenario.Outcome) any { return o.Seed }},
	{"", "%v", func(o scenario.Outcome) any { return o.Unusual }},
	{"judge", "judged by the %v", func(o scenario.Outcome) any { return o.Judge }},
}

// compareRuns returns a heading with the facts that all runs share, and the facts that need a column.
func compareRuns(outcomes []scenario.Outcome) (heading string, differing []summaryColumn) {
	var shared []string
	for _, f := range facts {
		first := f.of(outcomes[0])
		same := !slices.ContainsFunc(outcomes, func(o scenario.Outcome) bool { return f.of(o) != first })
		if same && first != "" {
			shared = append(shared, fmt.Sprintf(f.phrase, first))
		} else if !same && f.title != "" {
			differing = append(differing, f)
		}
	}
	return strings.Join(shared, ", "), differing
}

// reasons lists why runs have not passed, and where their logs are.
func reasons(out *terminal.Screen, outcomes []scenario.Outcome) string {
	var b strings.Builder
	for _, o := range outcomes {
		if o.Verdict == harness.Pass || o.Verdict == harness.Ran && len(outcomes) == 1 {
			continue
		}
		fmt.Fprintf(&b, "\n%s %s at %d nodes: %s\n", o.Name, o.Protocol, o.Nodes, PaintVerdict(out, o.Verdict))
		for _, r := range o.Reasons {
			b.WriteString(out.Fill("  "+r+"\n", 4))
		}
		fmt.Fprintf(&b, "  see %s (seed %d)\n", nearby(o.Folder), o.Seed)
	}
	return b.String()
}

// showHow prints the command that shows a run in a browser. It picks the first run that did
// not pass, or else the first run.
func showHow(out io.Writer, outcomes []scenario.Outcome) {
	notPassed := slices.IndexFunc(outcomes, func(o scenario.Outcome) bool { return o.Verdict != harness.Pass })
	if shown := outcomes[max(0, notPassed)]; hasRecords(shown) {
		folder := commandhint.Path(nearby(shown.Folder))
		fmt.Fprintf(out, "see it: %s\n", commandhint.Command("open "+folder, "lab:open "+folder))
	}
}

// nearby returns a path relative to the working directory if it lies there, and else unchanged.
func nearby(path string) string {
	if here, err := os.Getwd(); err == nil {
		return strings.TrimPrefix(path, here+string(filepath.Separator))
	}
	return path
}
