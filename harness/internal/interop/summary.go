package interop

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/batch"
	"gossiprpc/harness/internal/commands/rerun"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/junit"
	"gossiprpc/harness/internal/support/terminal"
)

// conclude prints the results and writes junit.xml. stopped is the error that has cut the runs short, or nil. The
// returned error has the exit code.
func (peers Peers) conclude(out io.Writer, v settings.Values, reports []Report, stopped error) error {
	if len(reports) == 0 {
		return stopped
	}
	screen := terminal.On(out).Bounded()
	if v.Details {
		printCases(screen, reports)
	}
	printGrid(screen, reports)
	printOptional(screen, reports)
	if !v.Details {
		printFirstReasons(screen, reports)
	}
	var cases []junit.Case
	for _, r := range reports {
		repeat := peers.repeat(v, r)
		cases = append(cases, r.testCase(repeat))
		if r.Verdict != harness.Pass && (r.Required || v.Details) {
			printReasons(screen, r, repeat)
		}
	}
	if !v.Details {
		fmt.Fprintln(screen, "\nDETAILS=on shows each test case, and all reasons.")
	}
	result, runs := judgeRequired(reports), v.Runs
	if result == nil && stopped == nil {
		fmt.Fprintf(screen, "\n%s; logs in %s\n", screen.Paint(terminal.Good, "all required runs passed"), runs)
	}
	return errors.Join(result, stopped, batch.WriteJUnit(runs, "interop", cases, stopped))
}

// judgeRequired returns an error with exit code 1 if a required run has failed, and else 2 if one is unknown.
func judgeRequired(reports []Report) error {
	required, count := 0, map[harness.Verdict]int{}
	for _, r := range reports {
		if r.Required {
			required++
			count[r.Verdict]++
		}
	}
	others := required - count[harness.Pass]
	switch {
	case count[harness.Fail] > 0:
		return commands.Failed("%d of %d required runs did not pass", others, required)
	case others > 0:
		return commands.Unknown("%d of %d required runs have no clear result", others, required)
	}
	return nil
}

// repeat returns the command that runs the mixtures again with a report's protocol and seed.
func (peers Peers) repeat(v settings.Values, r Report) string {
	s := rerun.Given(v, "SPEED", "FRESHNESS", "IMAGE", "PREFIX", "RUNS")
	s["PROTOCOL"], s["SEED"] = r.Protocol, strconv.FormatUint(r.seed, 10)
	return s.Mage("interop:mixed " + string(peers))
}

// testCase returns a report for CI. A run that need not pass counts as skipped if it does not.
func (r Report) testCase(repeat string) junit.Case {
	c := junit.Case{
		Class: "interop." + r.Mix.Name, Name: r.Protocol, Outcome: batch.JUnitOutcome(r.Verdict),
		Reason: strings.Join(r.Reasons, "\n") + "\nrepeat it: " + repeat, Folder: r.Folder, Began: r.began,
		Took: r.took,
	}
	if !r.Required && r.Verdict != harness.Pass {
		c.Outcome, c.Reason = junit.Skipped, fmt.Sprintf("%s, but not required: %s", r.Verdict, c.Reason)
	}
	return c
}

// printGrid prints a row for each mixture and a column for each protocol.
func printGrid(screen *terminal.Screen, reports []Report) {
	var protocols []string
	verdicts := map[[2]string]harness.Verdict{}
	for _, r := range reports {
		if !slices.Contains(protocols, r.Protocol) {
			protocols = append(protocols, r.Protocol)
		}
		verdicts[[2]string{r.Mix.Name, r.Protocol}] = r.Verdict
	}
	columns := []terminal.Column{{Title: "mixture"}, {Title: "Go processes", Wrap: 16}, {Title: "required"}}
	t := terminal.Table{Columns: append(columns, terminal.Titled(protocols...)...), Colour: colourVerdicts}
	for _, r := range firstOfEachMix(reports) {
		row := []any{r.Mix.Name, r.Mix.ours, yesOrNo(r.Required)}
		for _, name := range protocols {
			row = append(row, verdicts[[2]string{r.Mix.Name, name}])
		}
		t.Row(row...)
	}
	fmt.Fprintln(screen)
	screen.Table(t)
}

func firstOfEachMix(reports []Report) []Report {
	return slices.CompactFunc(slices.Clone(reports), func(a, b Report) bool { return a.Mix.Name == b.Mix.Name })
}

// printOptional says which mixtures need not pass, and why.
func printOptional(screen *terminal.Screen, reports []Report) {
	var names []string
	for _, r := range firstOfEachMix(reports) {
		if !r.Required {
			names = append(names, strconv.Quote(r.Mix.Name))
		}
	}
	if len(names) > 0 {
		text := "In " + strings.Join(names, " and ") + " all nodes are Python nodes, so the results depend on the " +
			"original's own bugs: its nodes can overlook a dead peer, and suspect live ones. These runs do not " +
			"affect the exit code. With a Python monitor only case 1 counts, and in \"node\" only the Go node's report. " +
			"A process or Python thread that crashes fails any run."
		fmt.Fprintf(screen, "\n%s\n", screen.Fill(text, 0))
	}
}

// printFirstReasons prints one line for each run that has not passed and is not required. The required runs get
// [printReasons].
func printFirstReasons(screen *terminal.Screen, reports []Report) {
	gap := "\n"
	for _, r := range reports {
		if r.Verdict != harness.Pass && !r.Required {
			reason, _, _ := strings.Cut(strings.Join(r.Reasons, "\n"), "\n")
			line := fmt.Sprintf("%s %s: %s: %s", r.Mix.Name, r.Protocol, r.verdictText(screen), reason)
			fmt.Fprintln(screen, gap+screen.Fill(line, 2))
			gap = ""
		}
	}
}

func printReasons(screen *terminal.Screen, r Report, repeat string) {
	fmt.Fprintf(screen, "\n%s %s: %s\n", r.Mix.Name, r.Protocol, r.verdictText(screen))
	for _, reason := range r.Reasons {
		fmt.Fprintln(screen, screen.Fill("  "+reason, 4))
	}
	fmt.Fprintf(screen, "  logs in %s\n  repeat it: %s\n", r.Folder, repeat)
}

// verdictText returns the verdict in its colour, or with a remark if it does not count.
func (r Report) verdictText(screen *terminal.Screen) string {
	if !r.Required && r.Verdict != harness.Pass {
		return string(r.Verdict) + " (not required)"
	}
	return commands.PaintVerdict(screen, r.Verdict)
}

// printCases prints a row for each test case of each run.
func printCases(screen *terminal.Screen, reports []Report) {
	t := terminal.Table{
		Columns: []terminal.Column{
			{Title: "run", Wrap: 8},
			{Title: "case", Wrap: 10},
			{Title: "required"},
			{Title: "result"},
			{Title: "time (s)", Right: true},
			{Title: "note", Wrap: 16},
		},
		Colour: colourVerdicts,
	}
	for _, r := range reports {
		for _, c := range r.Cases {
			t.Row(r.Mix.Name+" "+r.Protocol, c.Name, yesOrNo(r.Required && !c.Seen), c.Verdict,
				fmt.Sprintf("%.1f", c.Took.Seconds()), c.Note)
		}
	}
	fmt.Fprintln(screen)
	screen.Table(t)
}

var verdictColours = map[harness.Verdict]terminal.Colour{
	harness.Pass: terminal.Good, harness.Fail: terminal.Bad, harness.Unknown: terminal.Unsure,
}

func colourVerdicts(_ int, cell string) terminal.Colour { return verdictColours[harness.Verdict(cell)] }

func yesOrNo(yes bool) string {
	if yes {
		return "yes"
	}
	return "no"
}
