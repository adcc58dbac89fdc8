package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/dev/soak"
	"gossiprpc/harness/internal/support/commandhint"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/scenario"
)

// soakInTests is the duration of the soak test in test:all.
const soakInTests = 75 * time.Second

// runSoak runs a cluster of real processes with random faults and a liar.
func runSoak(ctx context.Context, out io.Writer, in settings.Input, duration string) error {
	v, err := in.Plan("dev soak")
	if err != nil {
		return err
	}
	d, err := time.ParseDuration(duration)
	if err != nil || d < soak.Least {
		return settings.Wrongf("soak %s: want a duration of %v or more, such as 20m", duration, soak.Least)
	}
	if v.Nodes < soak.LeastNodes || v.Nodes > soak.MostNodes {
		return settings.Wrongf("NODES=%d: the soak test needs %d to %d", v.Nodes, soak.LeastNodes, soak.MostNodes)
	}
	if v.Given("BACKEND") && v.Backend != "local" {
		return settings.Wrongf("BACKEND=%s: the soak test needs BACKEND=local", v.Backend)
	}
	if runtime.GOOS != "linux" {
		return settings.Wrongf("soak: %s has no /proc to count open files in, and one loopback address only",
			runtime.GOOS)
	}
	if err := v.Note(out, nil); err != nil {
		return err
	}
	return soaked(ctx, out, v, d)
}

// shortSoak runs the soak test as a part of test:all.
func shortSoak(ctx context.Context, out io.Writer, v settings.Values) error {
	if runtime.GOOS != "linux" {
		return commands.Unknown("no soak: it needs Linux")
	}
	v.Speed, v.Nodes = 5, 8
	return soaked(ctx, out, v, soakInTests)
}

// soaked runs the soak test and prints the result.
func soaked(ctx context.Context, out io.Writer, v settings.Values, d time.Duration) error {
	screen := terminal.On(out)
	o := soak.Config{
		Duration: d, Protocol: v.Choice.Protocol, Freshness: v.Freshness, Nodes: v.Nodes, Speed: v.Speed, Seed: v.Seed,
		Runs: v.Runs,
	}
	outcome, err := soak.Run(ctx, o, scenario.NewPrinter(out).Event)
	if err != nil {
		return err
	}
	outcome.Print(screen)
	fmt.Fprintf(screen, "\n%s after %v; logs in %s; again with SEED=%d\n", commands.PaintVerdict(screen, outcome.Verdict),
		outcome.Took.Round(time.Second), outcome.Folder, outcome.Seed)
	if _, err := os.Stat(filepath.Join(outcome.Folder, harness.RecordFolder)); err == nil {
		fmt.Fprintf(screen, "see it: go tool mage lab:open %s\n", commandhint.Path(outcome.Folder))
	}
	switch outcome.Verdict {
	case harness.Pass:
		return nil
	case harness.Fail:
		return commands.Failed("%d checks failed", len(outcome.Reasons))
	default:
		return commands.Unknown("the soak test has no clear result, for %d reasons", len(outcome.Reasons))
	}
}
