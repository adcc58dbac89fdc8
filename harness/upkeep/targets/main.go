// Command targets does the work of the mage targets that look after the project. The others are
// commands of gossiprpc. It is a program of its own because it needs large packages, which would
// delay the first mage demo by a minute.
package main

import (
	"context"
	"fmt"
	"io"
	"os"

	"gossiprpc/harness/measure/bench"
	"gossiprpc/harness/measure/figures"
	"gossiprpc/harness/measure/scale"
	"gossiprpc/harness/peers/interop"
	"gossiprpc/harness/tasks"
	"gossiprpc/harness/tasks/containers"
	"gossiprpc/harness/tasks/settings"
	"gossiprpc/harness/upkeep/mutants"
	"gossiprpc/harness/upkeep/publish"
	"gossiprpc/harness/upkeep/release"
)

// call is a call of a target. Mage has checked the number of arguments.
type call struct {
	context.Context
	out  io.Writer
	in   settings.Input
	args []string
}

func (c call) run(target string, do settings.Command) error { return c.in.Run(c, c.out, target, do) }

const takePictures = "./harness/upkeep/pictures/take"

var targets = map[string]func(c call) error{
	"test":           func(c call) error { return test(c, c.out) },
	"test:ci":        func(c call) error { return c.run("test", testCI) },
	"test:all":       func(c call) error { return c.run("test", testAll) },
	"build":          func(c call) error { return build(c, c.out) },
	"lint":           func(c call) error { return lint(c, c.out) },
	"chaos":          func(c call) error { return c.run("chaos", tasks.PlaySeeds) }, // a stage of test:ci and test:all
	"soak":           func(c call) error { return runSoak(c, c.out, c.in, c.args[0]) },
	"mutants":        func(c call) error { return c.run("mutants", mutants.TryListed) },
	"mutants:random": func(c call) error { return mutants.TryRandom(c, c.out, c.in, c.args[0], c.args[1], c.args[2]) },
	"image":          func(c call) error { return c.run("image", buildImage) },
	"docker:clean":   func(c call) error { return clean(c, c.out) },
	"docker:scenarios": func(c call) error {
		return c.in.With("BACKEND", "docker").Run(c, c.out, "docker:scenarios", scenariosInContainers)
	},
	"swarm:up": func(c call) error {
		return c.in.With("NODES", c.args[0]).Run(c, c.out, "swarm:up", swarmUp)
	},
	"swarm:scenario": func(c call) error { return swarmScenario(c, c.out, c.in, c.args[0], c.args[1], c.args[2]) },
	"swarm:down":     func(c call) error { return swarmDown(c, c.out) },
	"kubernetes:test": func(c call) error {
		return c.in.With("BACKEND", "kubernetes").Run(c, c.out, "kubernetes:test", kubernetesTest)
	},
	"supply:licences":        func(c call) error { return licences(c, c.out) },
	"supply:bill":            func(c call) error { return bill(c, c.out, c.args[0]) },
	"supply:reproducible":    func(c call) error { return reproducible(c, c.out) },
	"supply:vulnerabilities": func(c call) error { return vulnerabilities(c, c.out) },
	"release":                func(c call) error { return release.Task(c, c.out) },
	"publish:module":         func(c call) error { return publish.Module(c, c.out, ".", c.args[0]) },
	"figures":                func(c call) error { return c.run("figures", figures.MakeAll) },
	"figures:report":         func(c call) error { return c.run("figures:report", figures.MakeReport) },
	"figures:real":           func(c call) error { return c.run("figures:real", figures.MakeReal) },
	"figures:large":          func(c call) error { return c.run("figures:large", figures.MakeLarge) },
	"bench":                  func(c call) error { return c.run("bench", bench.Run) },
	"scale":                  func(c call) error { return scale.Grow(c, c.out, c.in, c.args[0], c.args[1]) },
	"against":                func(c call) error { return scale.Race(c, c.out, c.in, c.args[0]) },
	"interop:mixed":          func(c call) error { return c.run("interop:mixed", interop.Peers(c.args[0]).Run) },
	"lab:pictures":           func(c call) error { return command(c, c.out, nil, "go", "run", takePictures) },
}

func main() { os.Exit(run(os.Args[1:])) }

func run(args []string) int {
	tasks.Containers = containers.Engine{}
	if len(args) == 0 || targets[args[0]] == nil {
		fmt.Fprintln(os.Stderr, "Error: start targets with mage: go tool mage -l")
		return 2
	}
	ctx, stop := tasks.Interruptible()
	defer stop()
	err := tasks.Ended(ctx, targets[args[0]](call{ctx, os.Stdout, settings.From(os.Environ()), args[1:]}))
	if err == nil {
		return 0
	}
	fmt.Fprintf(os.Stderr, "Error: %v\n", err)
	return tasks.ExitStatus(err)
}
