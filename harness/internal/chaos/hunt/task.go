package hunt

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness/internal/chaos"
	"gossiprpc/harness/internal/support/garbage"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/textfile"
)

// shrinkBudget is the maximum number of runs for shrinking one finding.
const shrinkBudget = 400

// mostKept is the maximum number of findings that a search shrinks and saves.
const mostKept = 10

// Hunt runs the seeds from first to last: see [chaos.Search].
func Hunt(ctx context.Context, first, last uint64, d chaos.Detector, done func(chaos.Outcome, chaos.Tally),
) chaos.Tally {
	garbage.Allow()
	return chaos.Search(ctx, last-first+1, func(i uint64) (chaos.Outcome, error) {
		return chaos.Play(DrawFor(first+i, d).Plan())
	}, done)
}

// Run runs seeds and prints its progress to out. It shrinks the failing plans and saves
// them in folder. Its error wraps [chaos.ErrFound] if any run failed.
func Run(ctx context.Context, out io.Writer, first, last uint64, det chaos.Detector, folder string) error {
	screen, count := terminal.On(out), map[Kind]int{}
	t := Hunt(ctx, first, last, det, func(o chaos.Outcome, t chaos.Tally) {
		d := DrawFor(o.Plan.Seed, det)
		for _, f := range slices.Concat(d.Faults, d.Last, d.Episodes) {
			count[f.Kind]++
		}
		if o.Failure != nil {
			fmt.Fprint(screen, screen.Fill(fmt.Sprintf("seed %d: %v\n", o.Plan.Seed, o.Failure), 4))
		}
		screen.NowAndThen(t.Progress("runs"))
	})
	for _, f := range t.Findings[:min(len(t.Findings), mostKept)] {
		if ctx.Err() != nil {
			break
		}
		if err := keep(ctx, screen, DrawFor(f.Plan.Seed, det), f.Outcome, folder); err != nil {
			return err
		}
	}
	var kinds []string
	for _, k := range Kinds() {
		kinds = append(kinds, fmt.Sprintf("%s %d", k, count[k]))
	}
	fmt.Fprint(screen, screen.Fill(fmt.Sprintf("faults: %s\n", strings.Join(kinds, ", ")), 2))
	printExcused(screen, t.Excused)
	fmt.Fprintf(screen, "%d runs, seeds %d to %d, %d failed, in %v\n", t.Played, first, last, len(t.Findings),
		time.Since(t.Began).Round(time.Second))
	return t.Err("runs")
}

// keep shrinks the draft of a failed run, and prints and saves its plan.
func keep(ctx context.Context, out io.Writer, d Draft, o chaos.Outcome, folder string) error {
	shrunk, o := Shrink(d, o, shrinkBudget)
	paths, err := o.Save(ctx, folder, fmt.Sprintf("chaos-%d", d.Seed))
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "\nseed %d, %s with %d nodes, shrunk from %d faults to %d: %v\n", d.Seed, d.Protocol, d.Nodes,
		len(d.Faults), len(shrunk.Faults), o.Failure)
	printLines(out, o.Plan.Lines[:o.Failure.Line])
	fmt.Fprintf(out, "  saved in %s; repeat with SEED=%d\n", strings.Join(paths, " and "), d.Seed)
	return nil
}

// Load reads a stored plan of any version.
func Load(path string) (chaos.Plan, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return chaos.Plan{}, fmt.Errorf("load plan: %w", err)
	}
	var file struct {
		chaos.Stored
		Draft *Draft `json:"plan"` // version 1, which has no number
	}
	switch err := json.Unmarshal(textfile.Decode(text), &file); {
	case err != nil:
		return chaos.Plan{}, fmt.Errorf("load plan %s: %w", path, err)
	case file.Version >= 2 && file.Version <= chaos.Version:
		return file.Plan, nil
	case file.Version != 0 || file.Draft == nil:
		return chaos.Plan{}, fmt.Errorf("load plan %s: not a plan of version 1 to %d", path, chaos.Version)
	}
	if _, err := chaos.Start(file.Draft.Setup, chaos.Patience{}); err != nil { // bounds need a valid cluster
		return chaos.Plan{}, fmt.Errorf("load %s: %w", path, err)
	}
	return file.Draft.Plan(), nil
}

// Replay runs a stored plan. It prints the plan's lines to out, and the invariant that does not hold, if any.
// It returns an error if the plan cannot be read or run.
func Replay(out io.Writer, path string) (*chaos.Failure, error) {
	p, err := Load(path)
	if err != nil {
		return nil, err
	}
	fmt.Fprintf(out, "%s with %d nodes, seed %d\n", p.Protocol, p.Nodes, p.Seed)
	printLines(out, p.Lines)
	o, err := chaos.Play(p)
	switch {
	case err != nil:
		return nil, err
	case o.Failure != nil:
		fmt.Fprintln(out, o.Failure)
	default:
		printExcused(terminal.On(out), o.Excused)
		fmt.Fprintln(out, "every invariant holds")
	}
	return o.Failure, nil
}

func printLines(out io.Writer, lines []string) {
	for i, line := range lines {
		fmt.Fprintf(out, "%4d  %s\n", i+1, line)
	}
}

func printExcused(screen *terminal.Screen, excused map[scenario.Excuse]int) {
	text, sum := "false failures excused:\n", 0
	for _, why := range slices.Sorted(maps.Keys(excused)) {
		text += fmt.Sprintf("  %d: %s\n", excused[why], why)
		sum += excused[why]
	}
	if len(excused) == 0 {
		text += "  none\n"
	} else {
		text += fmt.Sprintf("false failures in all: %d\n", sum)
	}
	fmt.Fprint(screen, screen.Fill(text, 4))
}
