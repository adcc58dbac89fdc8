package commands

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"time"

	"gossiprpc/harness/internal/backend/usernode"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/grading/check"
	"gossiprpc/harness/internal/support/commandhint"
	"gossiprpc/harness/internal/support/terminal"
)

// CheckOptions say how to check a program and how to print the result.
type CheckOptions struct {
	Command string // starts the program; empty: the setting NODE
	Until   int    // the last step; 0: all
	JSON    bool
}

// Run checks a user's node step by step, and prints which steps it passes.
func (o CheckOptions) Run(ctx context.Context, out io.Writer, v settings.Values) (err error) {
	if o.Command = cmp.Or(o.Command, v.Node); o.Command == "" {
		return settings.Wrongf("no program to check, want a command such as 'python3 node.py --port {port} ...', or a folder")
	}
	if o.Until < 0 || o.Until > check.Steps() {
		return settings.Wrongf("--until=%d: want 1 to %d", o.Until, check.Steps())
	}
	if o.Command, err = usernode.Find(o.Command); err != nil {
		return settings.WrongUse{Err: err}
	}
	progress := out
	if o.JSON {
		progress = io.Discard
	}
	runs, err := folderForRuns(v, progress)
	if err != nil {
		return err
	}
	screen := terminal.On(progress)
	title := ""
	options := check.Options{
		Command: o.Command, Protocol: v.Choice.Protocol, Seed: cmp.Or(v.Seed, 1+rand.N(uint64(1<<31))), Until: o.Until,
		Folder: filepath.Join(runs, time.Now().Format("20060102-150405.000")+"-check"),
		Began: func(s check.Step, usual time.Duration) {
			title = fmt.Sprintf("%d. %s: takes about %v", s.Number, s.Title, usual.Round(time.Second))
			screen.Bottom(title)
		},
		Doing: func(what string) { screen.Bottom(title + " (" + what + ")") },
		Ended: func(s check.Step) { printStep(screen, s) },
	}
	report, err := check.Run(ctx, options)
	if errors.Is(err, check.ErrCommand) {
		return settings.WrongUse{Err: err}
	}
	if err != nil {
		err = Unknown("check: %w", err)
	}
	if o.JSON {
		encoder := json.NewEncoder(out)
		encoder.SetIndent("", "  ")
		err = errors.Join(err, encoder.Encode(report))
	} else {
		printReport(screen, report)
	}
	if failed := report.Failed(); failed != nil {
		return errors.Join(err, Failed("step %d of %d has failed", failed.Number, len(report.Steps)))
	}
	return err
}

func printStep(screen *terminal.Screen, s check.Step) {
	colour := terminal.Good
	if s.Status == check.Fail {
		colour = terminal.Bad
	}
	fmt.Fprintf(screen, "%d. %-52s %s  %5.1f s\n", s.Number, s.Title, screen.Paint(colour, string(s.Status)), s.Seconds)
}

func printReport(screen *terminal.Screen, r check.Report) {
	if failed := r.Failed(); failed != nil {
		printExplanation(screen, *failed.Explanation)
	}
	fmt.Fprintf(screen, "\nall messages and the program's output: %s\n", commandhint.Path(r.Folder))
	if r.Failed() != nil {
		fmt.Fprintf(screen, "to repeat the check: --protocol %s --seed %d\n", r.Protocol, r.Seed)
	}
}

// indent is the width of the labels in an explanation.
const indent = 10

func printExplanation(screen *terminal.Screen, e check.Explanation) {
	fmt.Fprintln(screen)
	for _, part := range [][2]string{{"expected:", e.Expected}, {"came:", e.Came}, {"hint:", e.Hint}} {
		if part[1] != "" {
			fmt.Fprintln(screen, screen.Fill(fmt.Sprintf("%-*s%s", indent, part[0], part[1]), indent))
		}
	}
	if len(e.Messages) > 0 {
		fmt.Fprintf(screen, "\nThe last messages about it:\n%s\n", screen.Fill(strings.Join(e.Messages, "\n"), indent))
	}
	if e.Output != "" {
		fmt.Fprintf(screen, "\nThe program's last output:\n  %s\n", strings.ReplaceAll(e.Output, "\n", "\n  "))
	}
	if e.Run != "" {
		folder := commandhint.Path(e.Run)
		fmt.Fprintf(screen, "\nto see the run: %s\n", commandhint.Command("open "+folder, "lab:open "+folder))
	}
}
