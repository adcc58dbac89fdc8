// Command targets does the work of the mage targets that look after the project. The others are
// commands of gossiprpc. It is a program of its own because it needs large packages, which would
// delay the first mage demo by a minute.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/containers"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/dev/release"
	"gossiprpc/harness/internal/experiments/bench"
	"gossiprpc/harness/internal/experiments/figures"
	"gossiprpc/harness/internal/experiments/scale"
	"gossiprpc/harness/internal/interop"
	declared "gossiprpc/harness/internal/support/targets"
	"gossiprpc/internal/needs"
)

// mageTargetInput is a call of a target. Mage has checked the number of arguments.
type mageTargetInput struct {
	context.Context
	out  io.Writer
	in   settings.Input
	args []string
}

func (c mageTargetInput) run(target string, do settings.Command) error {
	return c.in.Run(c, c.out, target, do)
}

// runTests runs test:ci or test:all. They take only the settings that describe the machine, such as IMAGE, so that the
// user's shell cannot change what they check.
func (c mageTargetInput) runTests(do settings.Command) error {
	test, _ := declared.Named("test")
	c.in = settings.From(slices.DeleteFunc(os.Environ(), func(pair string) bool {
		name, _, _ := strings.Cut(pair, "=")
		return !test.Uses(name)
	}))
	return c.run("test", func(ctx context.Context, out io.Writer, v settings.Values) error {
		needs.HideSettings()
		// Tests of several packages start mage at the same time. Each start would write and delete the same file in the
		// module's root, unless mage reuses the program that it has just built for this target.
		if err := errors.Join(os.Setenv("MAGEFILE_HASHFAST", "1"), os.Setenv(needs.Image, v.Image)); err != nil {
			return err
		}
		return do(ctx, out, v)
	})
}

var targets = map[string]func(c mageTargetInput) error{
	"test":    func(c mageTargetInput) error { return test(c, c.out) },
	"test:ci": func(c mageTargetInput) error { return c.runTests(testCI) },
	"test:all": func(c mageTargetInput) error {
		return c.runTests(func(ctx context.Context, out io.Writer, v settings.Values) error {
			return testAll(ctx, out, v, c.args)
		})
	},
	"lint":         func(c mageTargetInput) error { return lint(c, c.out) },
	"chaos":        func(c mageTargetInput) error { return c.run("chaos", commands.PlaySeeds) }, // for test:ci, test:all
	"dev":          runTool,
	"image":        func(c mageTargetInput) error { return c.run("image", buildImage) },
	"docker:clean": func(c mageTargetInput) error { return clean(c, c.out) },
	"swarm:up": func(c mageTargetInput) error {
		return c.in.With("NODES", c.args[0]).Run(c, c.out, "swarm:up", swarmUp)
	},
	"swarm:down": func(c mageTargetInput) error { return swarmDown(c, c.out) },
	"kubernetes:test": func(c mageTargetInput) error {
		return c.in.With("BACKEND", "kubernetes").Run(c, c.out, "kubernetes:test", kubernetesTest)
	},
	"release":        func(c mageTargetInput) error { return release.Task(c, c.out) },
	"figures":        func(c mageTargetInput) error { return c.run("figures", figures.MakeAll) },
	"figures:report": func(c mageTargetInput) error { return c.run("figures:report", figures.MakeReport) },
	"figures:real":   func(c mageTargetInput) error { return c.run("figures:real", figures.MakeReal) },
	"figures:large":  func(c mageTargetInput) error { return c.run("figures:large", figures.MakeLarge) },
	"bench":          func(c mageTargetInput) error { return c.run("bench", bench.Run) },
	"scale":          func(c mageTargetInput) error { return scale.Grow(c, c.out, c.in, c.args[0], c.args[1]) },
	"interop:mixed":  func(c mageTargetInput) error { return c.run("interop:mixed", interop.Peers(c.args[0]).Run) },
}

func main() { os.Exit(run(os.Args[1:])) }

func run(args []string) int {
	commands.Containers = containers.Engine{}
	if len(args) == 0 || targets[args[0]] == nil {
		fmt.Fprintln(os.Stderr, "Error: start targets with mage: go tool mage -l")
		return 2
	}
	err := commands.Interruptible(func(ctx context.Context) error {
		return targets[args[0]](mageTargetInput{ctx, os.Stdout, settings.From(os.Environ()), args[1:]})
	})
	if err == nil {
		return 0
	}
	if !errors.Is(err, commands.ErrNoReader) {
		fmt.Fprintf(os.Stderr, "Error: %v\n", err)
	}
	return commands.ExitStatus(err)
}
