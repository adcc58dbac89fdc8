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
	var cases []junit.Case
	for _, r := range reports {
		repeat := peers.repeat(v, r)
		cases = append(cases, r.testCase(repeat))
		if r.Verdict != harness.Pass {
			printReasons(screen, r, repeat)
		}
	}
	if !v.Details {
		fmt.Fprintln(screen, "\nDETAILS=on shows each test case.")
	}
	result, runs := judgeAll(reports), v.Runs
	if result == nil && stopped == nil {
		fmt.Fprintf(screen, "\n%s; logs in %s\n", screen.Paint(terminal.Good, "all runs passed"), runs)
	}
	return errors.Join(result, stopped, batch.WriteJUnit(runs, "interop", cases, stopped))
}

// judgeAll returns an error with exit code 1 if a run has failed, and else 2 if one is unknown.
func judgeAll(reports []Report) error {
	count := map[harness.Verdict]int{}
	for _, r := range reports {
		count[r.Verdict]++
	}
	others := len(reports) - count[harness.Pass]
	switch {
	case count[harness.Fail] > 0:
		return commands.Failed("%d of %d runs did not pass", others, len(reports))
	case others > 0:
		return commands.Unknown("%d of %d runs have no clear result", others, len(reports))
	}
	return nil
}

// repeat returns the command that runs the mixtures again with a report's protocol and seed.
func (peers Peers) repeat(v settings.Values, r Report) string {
	s := rerun.Given(v, "SPEED", "FRESHNESS", "IMAGE", "PREFIX", "RUNS")
	s["PROTOCOL"], s["SEED"] = r.Protocol, strconv.FormatUint(r.seed, 10)
	return s.Mage("interop:mixed " + string(peers))
}

// testCase returns a report for CI.
func (r Report) testCase(repeat string) junit.Case {
	return junit.Case{
		Class: "interop." + r.Mix.Name, Name: r.Protocol, Outcome: batch.JUnitOutcome(r.Verdict),
		Reason: strings.Join(r.Reasons, "\n") + "\nrepeat it: " + repeat, Folder: r.Folder, Began: r.began,
		Took: r.took,
	}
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
	columns := []terminal.Column{{Title: "mixture"}, {Title: "Go processes", Wrap: 16}}
	t := terminal.Table{Columns: append(columns, terminal.Titled(protocols...)...), Colour: colourVerdicts}
	for _, r := range firstOfEachMix(reports) {
		row := []any{r.Mix.Name, r.Mix.ours}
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

func printReasons(screen *terminal.Screen, r Report, repeat string) {
	fmt.Fprintf(screen, "\n%s %s: %s\n", r.Mix.Name, r.Protocol, commands.PaintVerdict(screen, r.Verdict))
	for _, reason := range r.Reasons {
		fmt.Fprintln(screen, screen.Fill("  "+reason, 4))
	}
	fmt.Fprintf(screen, "  logs in %s\n  repeat it: %s\n", r.Folder, repeat)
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
			t.Row(r.Mix.Name+" "+r.Protocol, c.Name, yesOrNo(!c.Seen), c.Verdict,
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
