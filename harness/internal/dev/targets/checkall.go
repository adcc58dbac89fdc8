package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"time"

	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/dev/mutants"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
)

// testAll runs stages of test:all; see [runStages]. Together, the stages have every check of the project.
func testAll(ctx context.Context, out io.Writer, v settings.Values, names []string) error {
	// The timeout is twice the time that a stage should take, so that a busy machine causes no failure.
	parts, errSuites := newSuites(ctx, "-p", "2", "-timeout", "1h")
	listed, errMutants := mutants.Read(mutants.List, "list")
	if err := errors.Join(errSuites, errMutants, os.Setenv(needs.All, "on")); err != nil {
		return commands.Unknown("list the stages: %w", err)
	}
	return runStages(ctx, out, allChecks{parts, listed, v, out}.stages(), names)
}

// allChecks has what the stages of test:all need.
type allChecks struct {
	suites
	mutants []mutants.Mutant
	values  settings.Values
	out     io.Writer
}

// stages returns all stages, in the order in which they run.
func (c allChecks) stages() []stage {
	out, v := c.out, c.values
	return slices.Concat([]stage{
		{"build", "build for Linux, macOS and Windows, and vet", func(ctx context.Context) error {
			return errors.Join(build(ctx, out), vet(ctx, out))
		}},
		{"lint", "go mod tidy, go fix, golangci-lint, and the licences", func(ctx context.Context) error {
			return errors.Join(tidy(ctx, out), lint(ctx, out), licences(ctx, out))
		}},
		{"reproducible", "two builds of the programs have the same bytes", func(ctx context.Context) error {
			return reproducible(ctx, out)
		}},
	}, c.testStages(), []stage{
		{"modules", "tests of the modules for memberlist and Kubernetes", func(ctx context.Context) error {
			return c.judge(otherModules(ctx, out, memberlistModule, kubernetesModule))
		}},
		{"chaos", "3,500 fresh seeds of chaos", func(ctx context.Context) error {
			s := steps{out: out}
			chaos(ctx, &s, v.Runs, 1+rand.Uint64N(1e9), 2000)
			return errors.Join(s.errs...)
		}},
		{"scenarios", "test cases with local processes, and their replay", func(ctx context.Context) error {
			return c.scenarios(ctx, func(o scenario.Options) ([]scenario.Outcome, error) {
				return localScenarios(ctx, out, o)
			})
		}},
		{"languages", "the nodes in Python and Ruby pass gossiprpc check", func(ctx context.Context) error {
			return finishedNodes(ctx, out, v.Runs)
		}},
		{"soak", "real processes under random faults", func(ctx context.Context) error { return shortSoak(ctx, out, v) }},
		{"containers", "most scripts in containers, and their replay", func(ctx context.Context) error {
			return c.scenarios(ctx, func(o scenario.Options) ([]scenario.Outcome, error) {
				return ciContainers(ctx, out, v, o, true)
			})
		}},
		{"compose", "tests that call Compose, with its latest release", func(ctx context.Context) error {
			if err := c.prepareTests(ctx); err != nil {
				return err
			}
			return c.judge(withComposePlugin(ctx, out, c.lab, v.Image))
		}},
		{"newcomer", "quick tests in a container that has only Go", func(ctx context.Context) error {
			if err := c.prepareTests(ctx); err != nil {
				return err
			}
			return asNewcomer(ctx, out, v.Image)
		}},
		{"laptop", "quick tests with Windows' line ends and macOS's loopback", func(ctx context.Context) error {
			return asLaptop(ctx, out)
		}},
	}, c.mutantStages(), c.fuzzStages(time.Minute))
}

// prepareTests brings the image up to date, and builds the programs. Tests would otherwise write them at the same time.
func (c allChecks) prepareTests(ctx context.Context) error {
	if _, err := commands.Prepare(ctx, c.out, c.values); err != nil {
		return err
	}
	_, err := local.Build(ctx)
	return err
}

// judge reports the tests of a stage, and returns the stage's error. A skipped test makes the result unknown, or in CI
// a failure.
func (c allChecks) judge(tests results, err error) error {
	if err != nil && len(tests) == 0 {
		return err
	}
	const larger = "kubernetes:test"
	errTests := tests.report(c.out, inCI(), []string{larger})
	fmt.Fprintln(c.out, tests.counts())
	skipped := tests.where(func(r result) bool { return r.LeftTo != larger }).count("skip")
	switch {
	case tests.count("fail") > 0:
		return commands.Failed("%w", errors.Join(err, errTests))
	case err == nil && skipped > 0 && !inCI():
		return commands.Unknown("%d tests were skipped", skipped)
	}
	return errors.Join(err, errTests)
}

// scenarios runs scripts, replays their records, and judges them as tests.
func (c allChecks) scenarios(ctx context.Context, run func(scenario.Options) ([]scenario.Outcome, error)) error {
	o, err := commands.Prepare(ctx, c.out, c.values)
	if err != nil {
		return err
	}
	outcomes, err := run(o)
	if len(outcomes) == 0 {
		return cmp.Or(err, commands.Unknown("no script has run"))
	}
	err = errors.Join(err, replayAll(ctx, c.out, outcomes))
	commands.PrintResults(terminal.On(c.out), outcomes)
	return c.judge(asTests(outcomes), err)
}

// finishedNodes checks that the finished nodes pass all steps of gossiprpc check. They are real processes, so they get
// a second try. If this machine lacks a language, the result is unknown.
func finishedNodes(ctx context.Context, out io.Writer, runs string) error {
	check := func(node, protocol, program string, try ...string) error {
		if err := exec.CommandContext(ctx, program, try...).Run(); err != nil {
			return commands.Unknown("%s is not checked: %s: %w", node, program, err)
		}
		in, o := settings.Input{}.With("RUNS", runs).With("PROTOCOL", protocol), commands.CheckOptions{Command: node}
		first := in.Run(ctx, out, "check", o.Run)
		if first == nil || ctx.Err() != nil {
			return first
		}
		fmt.Fprintf(out, "\n%s has failed, and gets a second try: %v\n", node, first)
		return in.Run(ctx, out, "check", o.Run)
	}
	return errors.Join(
		check("nodes/python", "scrr", "python3", "-c", ""),
		check("nodes/ruby", "brr", "ruby", "-rxmlrpc/server", "-rwebrick", "-e", ""),
	)
}

// localScenarios runs the three cases of all protocols at five times the normal speed, and the
// demo of one protocol at normal speed, with processes on this machine. It also runs two
// scripts that do not run in containers, or should run outside of them too.
func localScenarios(ctx context.Context, out io.Writer, o scenario.Options) ([]scenario.Outcome, error) {
	o.Backend = &local.Backend{}
	full := o
	full.Speed = 1
	o.Speed = 5
	outcomes, err := commands.ThreeCases(ctx, out, o)
	if err != nil {
		return outcomes, err
	}
	o.Protocol = full.Protocol
	for _, more := range []struct {
		name   string
		relays bool // the script cuts links between nodes
	}{{"tls", false}, {"one-way", true}} {
		o.Backend = &local.Backend{Relays: more.relays}
		outcome, err := commands.Announced(ctx, out, o, more.name)
		if err != nil {
			return outcomes, err
		}
		outcomes = append(outcomes, outcome)
	}
	outcome, err := commands.Announced(ctx, out, full, "demo")
	if err != nil {
		return outcomes, err
	}
	return append(outcomes, outcome), nil
}
