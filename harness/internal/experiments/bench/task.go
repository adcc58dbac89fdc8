package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/terminal"
)

// mostAllocations is how many allocations it may take to read one entry of a digest.
const mostAllocations = 1

// ErrSlow is wrapped by the error if a figure is below its target.
var ErrSlow = errors.New("slower than wanted")

// Run makes all comparisons, and prints the ratios to out.
func Run(ctx context.Context, out io.Writer, _ settings.Values) (err error) {
	if runtime.GOOS != "linux" {
		return settings.Wrongf("bench: %s has no /proc to read processor time from", runtime.GOOS)
	}
	if _, err := exec.LookPath("python3"); err != nil {
		return settings.Wrongf("bench needs python3: %w", err)
	}
	folder, err := os.MkdirTemp("", "bench")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(folder)) }()
	build := exec.CommandContext(ctx, "go", "build", "-o", folder+"/", "./harness/internal/experiments/bench/server", "./monitor")
	if text, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("build: %w\n%s", err, text)
	}

	screen := terminal.On(out)
	m := measurement{rounds: 9, slice: 400 * time.Millisecond, calm: 12 * time.Second, speed: 1}
	m.tell = func(what string, round int) {
		if round > 0 {
			what = fmt.Sprintf("%s: round %d of %d", what, round, m.rounds)
		}
		screen.NowAndThen(what)
	}
	figures, err := m.codecs(ctx)
	if err != nil {
		return err
	}
	more, err := m.served(ctx, folder)
	if err != nil {
		return err
	}
	monitor, err := m.monitor(ctx, folder)
	if err != nil {
		return err
	}
	nodes, err := m.nodes(ctx, folder)
	if err != nil {
		return err
	}
	screen.Clear()
	return show(screen, slices.Concat(figures, more, []speedRatio{monitor}, nodes), newSampleCall().allocations())
}

func show(screen *terminal.Screen, figures []speedRatio, allocations float64) error {
	table := terminal.Table{
		Columns: []terminal.Column{
			{Title: "what"},
			{Title: "compared with"},
			{Title: "ratio", Right: true},
			{Title: "rounds", Spare: 1},
			{Title: "wanted"},
			{Title: "result"},
			{Title: "time in the last round: ours, the peer's", Wrap: 12, Spare: 2},
		},
		Colour: func(column int, cell string) terminal.Colour {
			switch {
			case column == 5 && cell != string(harness.Pass):
				return terminal.Bad
			case column == 5:
				return terminal.Good
			default:
				return terminal.Plain
			}
		},
	}
	count := map[harness.Verdict]int{}
	for _, f := range figures {
		wanted, result := "", ""
		if f.wanted > 0 {
			wanted, result = fmt.Sprintf("%.3g", f.wanted), string(f.verdict())
			count[f.verdict()]++
		}
		table.Row(f.what, f.peer, fmt.Sprintf("%.3g", f.median()), f.spread(), wanted, result, f.detail)
	}
	screen.Table(table)
	fmt.Fprint(screen, screen.Fill(fmt.Sprintf("\nReading an entry takes %.2g allocations (wanted: %d at most).\n",
		allocations, mostAllocations), 0))
	fmt.Fprint(screen, screen.Fill(fmt.Sprintf("Ratio: how many times as much the peer takes, as the median of %d "+
		"rounds in which both sides take turns. Rounds: the smallest and the largest ratio. Only processor time counts; "+
		"if calls are served, only that of the server (%d callers; connections are kept, but Python's server closes "+
		"them, as the original's does).\n", len(figures[0].ratios), callers), 0))
	fmt.Fprint(screen, screen.Fill(fmt.Sprintf("The original's monitor is estimated: one call takes it %.1f times as "+
		"long as Python takes here to read receiveGossip(32). Our monitor may use %d processors, the original runs on "+
		"one.\n", originalReadings, processors), 0))
	fmt.Fprint(screen, screen.Fill("The nodes are from clusters that run side by side, with the protocol random and "+
		"the original's intervals. Python's node behaves like the original, but was written for this project and is "+
		"leaner. \"Only its calls\" is a program that makes the calls of our node with net/http, and nothing else. "+
		"The node must reach 1.3, or three quarters of that program's ratio, and at least 1. "+
		"Memory: what a process has alone, and its part of shared memory; wanted is half of the original's.\n", 0))
	if allocations > mostAllocations {
		count[harness.Fail]++
	}
	switch {
	case count[harness.Fail] > 0:
		return fmt.Errorf("%d figures: %w", count[harness.Fail], ErrSlow)
	case count[harness.Unknown] > 0:
		return commands.Unknown("%d figures vary too much around the wanted ratio, want an idle machine",
			count[harness.Unknown])
	}
	return nil
}
