package compare

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/commands/rerun"
	"gossiprpc/harness/internal/detectorcheck"
	"gossiprpc/harness/internal/replay"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/buildinfo"
)

// command returns the command line that repeats each run of an entry. It has only the settings that the entry uses,
// so that it prints no notes about the others.
func (c comparison) command(e resultRow, backend string) func(seed uint64) string {
	v := c.Values
	v.Backend = backend
	flags, name, under := rerun.OfExperiment(v), e.Name, e.under.name
	flags["CONDITIONS"], flags["CALM"], flags["AGREE"], flags["BACKEND"] = under, e.Calm.String(), "off", backend
	if head, _, _ := strings.Cut(name, ":"); e.voting {
		name = head + "+agree" + name[len(head):]
	}
	for setting, used := range map[string]bool{
		"AGREE": !e.ByNodes(), "LOSS": under == "loss", "SLOW": under == "slow", "BACKEND": c.Backend != "sim",
		"DEATH": e.under.takesDeath(), "CALM": e.Fault == nil && !e.Rack && !e.Hang,
		"PROFILE": !e.foreign, "HEARTBEAT": !e.foreign, "GOSSIP": !e.foreign, "FAIL": !e.foreign,
	} {
		if !used {
			delete(flags, setting)
		}
	}
	return flags.BySeed("compare", name)
}

// trouble says why a run has no clear result or no detection time. It returns "" for all other runs.
func trouble(h history.History) string {
	if why := (trial.Histories{h}).Unknown(); why != "" || !math.IsInf(history.Verdict(h), 1) {
		return why
	}
	return "a judge has missed the death"
}

// printTroubles prints the first runs that have a [trouble], each with the command that repeats it.
func (c comparison) printTroubles(out io.Writer, r results) {
	count := 0
	for _, e := range r.entries {
		for i, h := range e.Histories {
			why, seed := trouble(h), e.Seed+uint64(i)
			if why == "" {
				continue
			}
			if count++; count <= rerun.MostPrinted {
				fmt.Fprintf(out, "%s: %s\n  repeat it: %s\n", e.title(seed), why, c.command(e, r.backend)(seed))
			}
		}
	}
	if count > rerun.MostPrinted {
		fmt.Fprintf(out, "%d more runs have no clear result, or have missed the death.\n", count-rerun.MostPrinted)
	}
}

// title names a run of the entry.
func (e resultRow) title(seed uint64) string {
	return fmt.Sprintf("%s, %s, %s, seed %d", e.Name, e.judge(), e.under.name, seed)
}

// folderName returns the name of the folder for a run of the entry.
func (e resultRow) folderName(seed uint64) string {
	return fmt.Sprintf("%s-%s-%s-%d", filepath.Base(e.Name), e.judge(), e.under.name, seed)
}

// trialRunner runs a trial.
type trialRunner = func(context.Context, trial.Trial) (history.History, error)

// keeping returns a trialRunner that leaves a folder for open and replay below RUNS. The entry must have only one run.
func (c comparison) keeping(e resultRow, backend string, run trialRunner) trialRunner {
	return func(ctx context.Context, t trial.Trial) (h history.History, err error) {
		if t.Dir, err = scenario.MakeFolder(c.Runs, e.folderName(t.Seed), time.Now()); err != nil {
			return h, err
		}
		events, err := os.Create(filepath.Join(t.Dir, "events.jsonl"))
		if err != nil {
			return h, err
		}
		t.Events, *e.kept = events, t.Dir
		h, err = run(ctx, t)
		if err = errors.Join(err, events.Close()); err != nil {
			return h, err
		}
		return h, finishFolder(ctx, t, e.outcome(t, backend, h))
	}
}

// outcome returns a run of the entry in the form of a scenario's result. A trial has no expectations, so it never
// passes or fails.
func (e resultRow) outcome(t trial.Trial, backend string, h history.History) scenario.Outcome {
	o := scenario.Outcome{
		Name: e.under.name, Verdict: harness.Ran, Protocol: e.Name, Nodes: t.Nodes, Speed: 1, Seed: t.Seed,
		Freshness: t.Freshness.String(), Backend: backend, Folder: t.Dir, Judge: e.judge(), Measures: h.Figures(),
	}
	if why := trouble(h); why != "" {
		o.Reasons = []string{why}
	}
	if len(h.Absent) > 0 {
		o.Verdict = harness.Unknown
	}
	return o
}

// finishFolder writes the result and the story of a run that has ended.
func finishFolder(ctx context.Context, t trial.Trial, o scenario.Outcome) error {
	o.Version = buildinfo.Version()
	text, err := json.MarshalIndent(o, "", "  ")
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(t.Dir, "verdict.json"), append(text, '\n'), 0o644); err != nil {
		return err
	}
	keep := func() error { return replay.KeepStory(ctx, t.Dir) }
	if detectorcheck.Applies(t.Protocol) { // the story comes from a replay of the user's detector, which may print
		return detectorcheck.Silently(keep)
	}
	return keep()
}

// printKept prints where the runs of RERUN_SEED are.
func printKept(out io.Writer, r results) {
	fmt.Fprintln(out)
	for _, e := range r.entries {
		for _, h := range e.Histories {
			rerun.PrintKept(out, e.title(e.Seed), *e.kept, h)
		}
	}
}
