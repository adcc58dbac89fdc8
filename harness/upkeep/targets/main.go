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
	"gossiprpc/harness/upkeep/mutants"
	"gossiprpc/harness/upkeep/pictures"
	"gossiprpc/harness/upkeep/publish"
	"gossiprpc/harness/upkeep/release"
)

// call is a call of a target. Mage has checked the number of arguments.
type call struct {
	context.Context
	out     io.Writer
	environ []string
	args    []string
}

var targets = map[string]func(c call) error{
	"test":                   func(c call) error { return test(c, c.out) },
	"test:ci":                func(c call) error { return testCI(c, c.out, c.environ) },
	"test:all":               func(c call) error { return testAll(c, c.out, c.environ) },
	"build":                  func(c call) error { return build(c, c.out) },
	"lint":                   func(c call) error { return lint(c, c.out) },
	"chaos":                  func(c call) error { return tasks.Chaos(c, c.out, c.environ) }, // a stage of test:ci and test:all
	"soak":                   func(c call) error { return runSoak(c, c.out, c.environ, c.args[0]) },
	"mutants":                func(c call) error { return mutants.Task(c, c.out, c.environ) },
	"mutants:random":         func(c call) error { return mutants.RandomTask(c, c.out, c.environ, c.args[0], c.args[1], c.args[2]) },
	"image":                  func(c call) error { return buildImage(c, c.out, c.environ) },
	"docker:clean":           func(c call) error { return clean(c, c.out) },
	"docker:scenarios":       func(c call) error { return scenariosInContainers(c, c.out, c.environ) },
	"swarm:up":               func(c call) error { return swarmUp(c, c.out, c.environ, c.args[0]) },
	"swarm:scenario":         func(c call) error { return swarmScenario(c, c.out, c.environ, c.args[0], c.args[1], c.args[2]) },
	"swarm:down":             func(c call) error { return swarmDown(c, c.out) },
	"kubernetes:test":        func(c call) error { return kubernetesTest(c, c.out, c.environ) },
	"supply:licences":        func(c call) error { return licences(c, c.out) },
	"supply:bill":            func(c call) error { return bill(c, c.out, c.args[0]) },
	"supply:reproducible":    func(c call) error { return reproducible(c, c.out) },
	"supply:vulnerabilities": func(c call) error { return vulnerabilities(c, c.out) },
	"release":                func(c call) error { return release.Task(c, c.out) },
	"publish:module":         func(c call) error { return publish.Module(c, c.out, ".", c.args[0]) },
	"figures":                func(c call) error { return figures.Task(c, c.out, c.environ) },
	"figures:report":         func(c call) error { return figures.ReportTask(c, c.out, c.environ) },
	"figures:real":           func(c call) error { return figures.RealTask(c, c.out, c.environ) },
	"figures:large":          func(c call) error { return figures.LargeTask(c, c.out, c.environ) },
	"bench":                  func(c call) error { return bench.Task(c, c.out, c.environ) },
	"scale":                  func(c call) error { return scale.Task(c, c.out, c.environ, c.args[0], c.args[1]) },
	"against":                func(c call) error { return scale.Against(c, c.out, c.environ, c.args[0]) },
	"interop:mixed":          func(c call) error { return interop.Mixed(c, c.out, c.environ, c.args[0]) },
	"lab:pictures":           func(c call) error { return pictures.Task(c, c.out, "docs/pictures") },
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
	err := tasks.Ended(ctx, targets[args[0]](call{ctx, os.Stdout, os.Environ(), args[1:]}))
	if err == nil {
		return 0
	}
	fmt.Fprintf(os.Stderr, "Error: %v\n", err)
	return tasks.ExitStatus(err)
}
