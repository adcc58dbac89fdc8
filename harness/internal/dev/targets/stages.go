package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/tools"
)

// stage is a part of test:all. It depends on no other stage, and should take at most 30 minutes on two cores.
type stage struct {
	name, what string
	// run returns an error with exit code 2 if the result is unknown, for example because this machine lacks a tool.
	run func(context.Context) error
}

// stageRecords has a folder for each commit. Each stage that has passed has a file there, which says how long it took.
const stageRecords = "runs/.stages"

// The states of a stage.
const (
	stagePassed      = "passed"
	stageFailed      = "FAILED"
	stageUnknown     = "unknown"
	stageInterrupted = "interrupted"
	stageNotRun      = "not run"
)

// progress is the state of all stages for the source in the working directory.
type progress struct {
	out         io.Writer
	stages      []stage
	commit      string            // empty: the source is not that of a commit, so nothing is recorded
	state, took map[string]string // by the stage's name
}

// runStages runs the named stages. Without names, it runs all that have not passed on this commit. With the single
// name "list", it only prints the stages.
func runStages(ctx context.Context, out io.Writer, stages []stage, names []string) error {
	p := readProgress(ctx, out, stages)
	if slices.Equal(names, []string{"list"}) {
		p.print()
		return nil
	}
	for _, name := range names {
		if p.state[name] == "" {
			return settings.Wrongf("test:all has no stage %q, want list, or some of: %s", name,
				strings.Join(p.names(func(string) bool { return true }), " "))
		}
	}
	if len(names) == 0 {
		p.print()
		names = p.left()
	}
	if p.commit == "" {
		fmt.Fprintln(out, "note: no result is recorded, because the source is not a clean commit; see git status")
	}
	var stopped error
	for _, s := range stages {
		if slices.Contains(names, s.name) && stopped == nil {
			stopped = p.run(ctx, s)
		}
	}
	p.summarize()
	if failed := p.names(func(name string) bool { return p.state[name] == stageFailed }); len(failed) > 0 {
		return errors.Join(commands.Failed("stages have failed: %s", strings.Join(failed, " ")), stopped)
	}
	if stopped != nil {
		return commands.Unknown("%w", stopped)
	}
	if unknown := p.names(func(name string) bool { return p.state[name] == stageUnknown }); len(unknown) > 0 {
		return commands.Unknown("stages have no clear result: %s", strings.Join(unknown, " "))
	}
	return nil
}

// cleanCommit returns the commit of the working directory. It returns "" if files differ from it, or if Git cannot tell.
func cleanCommit(ctx context.Context) string {
	commit, errCommit := tools.Output(ctx, "git", "rev-parse", "HEAD")
	changes, errChanges := tools.Output(ctx, "git", "status", "--porcelain", "--untracked-files=normal")
	if errCommit != nil || errChanges != nil || changes != "" {
		return ""
	}
	return commit
}

func readProgress(ctx context.Context, out io.Writer, stages []stage) *progress {
	p := &progress{out, stages, cleanCommit(ctx), map[string]string{}, map[string]string{}}
	for _, s := range stages {
		p.state[s.name] = stageNotRun
		if took, err := os.ReadFile(p.record(s)); err == nil && p.commit != "" {
			p.state[s.name], p.took[s.name] = stagePassed, string(took)
		}
	}
	return p
}

func (p *progress) record(s stage) string { return filepath.Join(stageRecords, p.commit, s.name) }

// run runs a stage and records a pass. It returns an error only if no further stage should run.
func (p *progress) run(ctx context.Context, s stage) error {
	if p.commit != "" { // an earlier pass must not outlive a failure
		if err := errors.Join(os.MkdirAll(filepath.Dir(p.record(s)), 0o755), os.RemoveAll(p.record(s))); err != nil {
			return fmt.Errorf("record the stages: %w", err)
		}
	}
	fmt.Fprintf(p.out, "\n== stage %s: %s\n", s.name, s.what)
	began := time.Now()
	err := s.run(ctx)
	p.took[s.name] = time.Since(began).Round(time.Second).String()
	var stopped error
	if p.commit != "" && cleanCommit(ctx) != p.commit {
		stopped = fmt.Errorf("the source has changed during the stage %s; see git status", s.name)
	}
	switch {
	case ctx.Err() != nil:
		p.state[s.name] = stageInterrupted
		return ctx.Err()
	case err != nil && commands.ExitStatus(err) == 1:
		p.state[s.name] = stageFailed
	case err != nil || stopped != nil:
		p.state[s.name] = stageUnknown
	default:
		p.state[s.name] = stagePassed
		if p.commit != "" {
			stopped = os.WriteFile(p.record(s), []byte(p.took[s.name]), 0o644)
		}
	}
	if err != nil {
		fmt.Fprintln(p.out, err)
	}
	fmt.Fprintf(p.out, "== stage %s: %s after %s\n", s.name, p.state[s.name], p.took[s.name])
	return stopped
}

// names returns the names of the chosen stages.
func (p *progress) names(chosen func(name string) bool) (names []string) {
	for _, s := range p.stages {
		if chosen(s.name) {
			names = append(names, s.name)
		}
	}
	return names
}

// left returns the names of the stages that have not passed.
func (p *progress) left() []string {
	return p.names(func(name string) bool { return p.state[name] != stagePassed })
}

// print prints a line for each stage. The weekly workflow takes the first word of each line as the name of a job.
func (p *progress) print() {
	for _, s := range p.stages {
		fmt.Fprintf(p.out, "%-14s %-7s  %s\n", s.name, p.state[s.name], s.what)
	}
}

// summarize prints the result of each stage that has run on this source, and names the others.
func (p *progress) summarize() {
	fmt.Fprintln(p.out, "\n== summary")
	for _, name := range p.names(func(name string) bool { return p.state[name] != stageNotRun }) {
		fmt.Fprintf(p.out, "%-14s %-11s %s\n", name, p.state[name], p.took[name])
	}
	if notRun := p.names(func(name string) bool { return p.state[name] == stageNotRun }); len(notRun) > 0 {
		fmt.Fprintf(p.out, "not run: %s\n", strings.Join(notRun, " "))
	}
	switch all, left := len(p.stages), len(p.left()); {
	case left == 0:
		fmt.Fprintf(p.out, "all %d stages have passed\n", all)
	case p.commit == "":
		fmt.Fprintf(p.out, "%d of %d stages have passed; nothing is recorded until you commit\n", all-left, all)
	default:
		fmt.Fprintf(p.out, "%d of %d stages have passed on commit %.8s; to run the other %d: go tool mage test:all\n",
			all-left, all, p.commit, left)
	}
}
