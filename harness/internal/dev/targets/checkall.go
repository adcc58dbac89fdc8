package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"

	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
)

// testAll runs every check of the project. Its last line counts the tests and scenarios.
func testAll(ctx context.Context, out io.Writer, v settings.Values) error {
	// The long searches have a low priority, so they spend much of their timeout waiting for a processor.
	c, err := newCiRun(ctx, out, v, "-p", "2", "-timeout", "1h")
	if err != nil {
		return err
	}
	fmt.Fprintln(out, "test:all runs every check, which takes over two hours on two cores")
	if _, err := local.Build(ctx); err != nil { // otherwise tests would write the programs at the same time
		return err
	}
	if err := os.Setenv(needs.All, "on"); err != nil {
		return err
	}
	s := stages{out: out, larger: []string{"kubernetes:test"}}
	s.errs = append(s.errs, s.beside(func(s *stages) {
		s.run("build and vet", func() error { return errors.Join(build(ctx, s.out), vet(ctx, s.out)) })
		s.run("lint", func() error { return errors.Join(tidy(ctx, s.out), lint(ctx, s.out), licences(ctx, s.out)) })
		s.run("the same bytes twice", func() error { return reproducible(ctx, s.out) })
		s.test("tests in virtual time", func() (results, error) { return c.virtual.run(ctx, s.out) })
		s.test("other modules", func() (results, error) {
			return otherModules(ctx, s.out, memberlistModule, kubernetesModule)
		})
		c.chaos(ctx, s, 1+rand.Uint64N(1e9), 2000)
		s.run("mutants", func() error {
			return inOwnProcess(ctx, s.out, []string{"MUTANTS=", "SEED=", "SEEDS=1-200"}, "mutants")
		})
	}, func(s *stages) {
		s.test("browser", func() (results, error) { return c.browser.run(ctx, s.out) })
		s.test("programs and lab", func() (results, error) { return c.programs.with(c.lab).runRaced(ctx, s.out) })
		c.scenarioStage(s, "scenarios", func() ([]scenario.Outcome, error) { return localScenarios(ctx, s.out, c.options) })
		s.run("nodes in other languages", func() error { return finishedNodes(ctx, s.out, c.values.Runs) })
		s.run("soak", func() error { return shortSoak(ctx, s.out, c.values) })
		c.scenarioStage(s, "scenarios in containers", func() ([]scenario.Outcome, error) {
			return ciContainers(ctx, s.out, c.values, c.options, true)
		})
	}))
	// These stages run alone, because they keep all processors busy and have tests in real time.
	s.test("latest Compose", func() (results, error) { return withComposePlugin(ctx, out, c.lab, c.values.Image) })
	s.run("the quick tests with Go alone", func() error { return asNewcomer(ctx, out, c.values.Image) })
	s.run("the quick tests as on a laptop", func() error { return asLaptop(ctx, out) })
	return c.conclude(ctx, &s)
}

// finishedNodes checks that the finished nodes pass all steps of gossiprpc check. They are real processes, so they get
// a second try. It skips a language that this machine lacks, except in CI, where it fails.
func finishedNodes(ctx context.Context, out io.Writer, runs string) error {
	check := func(node, protocol, program string, try ...string) error {
		if err := exec.CommandContext(ctx, program, try...).Run(); err != nil && !inCI() {
			fmt.Fprintf(out, "\n%s is not checked: %s: %v\n", node, program, err)
			return nil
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
