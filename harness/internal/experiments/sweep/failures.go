package sweep

import (
	"fmt"
	"slices"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/rerun"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/scenario"
)

// printFailures prints why runs have not passed: the first few with the command that repeats them, and then the first
// run of each further point. Only the first run gets all its reasons.
func (s *Sweep) printFailures(screen *terminal.Screen) {
	count := 0
	for _, p := range s.Points {
		before := count
		for _, o := range p.Outcomes {
			if faultless(o) {
				continue
			}
			if count++; count > rerun.MostPrinted && count > before+1 {
				continue
			}
			text := fmt.Sprintf("%s: %s: %s", s.describe(p, o.Seed), commands.PaintVerdict(screen, o.Verdict), o.Reasons[0])
			fmt.Fprintln(screen, screen.Fill(text+when(!p.simulated(), "; see "+o.Folder), 4))
			if count == 1 { // a further reason may say what to write in the script
				for _, reason := range o.Reasons[1:] {
					fmt.Fprintln(screen, screen.Fill("  "+reason, 4))
				}
			}
			if count <= rerun.MostPrinted && !s.reruns() {
				fmt.Fprintln(screen, "  repeat it:", s.command(p)(o.Seed))
			}
		}
	}
	if count > rerun.MostPrinted && !s.reruns() {
		fmt.Fprintf(screen, "The column %q in measure-%s-runs.csv repeats the other runs.\n", rerun.Column, s.name())
	}
}

// leftLogs reports whether a real cluster of the point has not passed, so that its logs are worth keeping.
func (p *Point) leftLogs() bool {
	return !p.simulated() && slices.ContainsFunc(p.Outcomes, func(o scenario.Outcome) bool { return !faultless(o) })
}

// conclusion returns an error if a run has not passed.
func (s *Sweep) conclusion() error {
	count := map[harness.Verdict]int{}
	for _, p := range s.Points {
		for _, o := range p.Outcomes {
			count[o.Verdict]++
		}
	}
	const counted = "; the table includes what was measured until they ended"
	switch runs, others := s.runs(), count[harness.Fail]+count[harness.Unknown]; {
	case count[harness.Fail] > 0:
		return commands.Failed("%d of %d runs did not pass"+counted, others, runs)
	case others > 0:
		return commands.Unknown("%d of %d runs have no clear result"+counted, others, runs)
	}
	return nil
}
