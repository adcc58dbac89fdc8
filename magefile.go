//go:build mage

//mage:multiline

// Start with one of these:
//
//	go tool mage demo                          watch a cluster detect failures
//	go tool mage scenario:single scrr 8        test case 1: protocol scrr, 8 nodes
//	go tool mage scenario:simultaneous scrr 8  test case 2
//	go tool mage scenario:revive scrr 8        test case 3
//	go tool mage test                          build, and run the quick tests
package main

import (
	"context"
	"os"
	"slices"
	"strings"

	"github.com/magefile/mage/mg"

	"gossiprpc/harness/mage"
)

// The list of targets shows the first sentence of each comment, and "go tool mage -h TARGET" shows all of it.
//
// Mage ignores the case of names. So the namespace TEST and the function Test give both test:all and test.

func init() { mage.RemoveReport() }

// Demo runs the three test cases in one cluster.
// One node dies, two die at once, and one comes back.
func Demo(ctx context.Context) error { return mage.Gossiprpc(ctx, "demo") }

// Settings lists the variables, as in SPEED=5 go tool mage demo.
func Settings(ctx context.Context) error { return mage.Gossiprpc(ctx, "settings") }

// Scenario has the targets for the test cases and for users' own scripts.
type Scenario mg.Namespace

// Single PROTOCOL NODES: kills one node.
func (Scenario) Single(ctx context.Context, protocol, nodes string) error {
	return scenario(ctx, "single", protocol, nodes)
}

// Simultaneous PROTOCOL NODES: kills two nodes at once.
func (Scenario) Simultaneous(ctx context.Context, protocol, nodes string) error {
	return scenario(ctx, "simultaneous", protocol, nodes)
}

// Revive PROTOCOL NODES: kills a node and starts it again.
func (Scenario) Revive(ctx context.Context, protocol, nodes string) error {
	return scenario(ctx, "revive", protocol, nodes)
}

func scenario(ctx context.Context, name, protocol, nodes string) error {
	return mage.Gossiprpc(ctx, "scenario", name, "--protocol="+protocol, "--nodes="+nodes)
}

// All runs the three test cases with all four protocols.
func (Scenario) All(ctx context.Context) error { return mage.Gossiprpc(ctx, "scenario", "all") }

// Extra runs the other built-in scripts, such as partitions.
func (Scenario) Extra(ctx context.Context) error { return mage.Gossiprpc(ctx, "scenario", "extra") }

// Run FILE: runs a script of your own.
func (Scenario) Run(ctx context.Context, file string) error {
	return mage.Gossiprpc(ctx, "scenario", "--", file)
}

// Interop has the target for clusters with Python nodes.
type Interop mg.Namespace

// Mixed local|IMAGE: runs clusters of Go and Python nodes.
// With local they are our stand-ins, and with an image the original's.
func (Interop) Mixed(ctx context.Context, peers string) error {
	return mage.Upkeep(ctx, "interop:mixed", peers)
}

// Lab starts a cluster that you control in a browser.
func Lab(ctx context.Context) error { return mage.Gossiprpc(ctx, "lab") }

// LAB has the target for finished runs.
type LAB mg.Namespace

// Open RUN: shows a finished run in a browser.
func (LAB) Open(ctx context.Context, run string) error {
	return mage.Gossiprpc(ctx, "open", "--", run)
}

// Image builds the container image.
// It also builds the base images if they cannot be pulled.
func Image(ctx context.Context) error { return mage.Upkeep(ctx, "image") }

// Docker has the target for containers.
type Docker mg.Namespace

// Clean removes the harness's containers and networks.
func (Docker) Clean(ctx context.Context) error { return mage.Upkeep(ctx, "docker:clean") }

// Swarm has the targets for clusters on Docker Swarm.
type Swarm mg.Namespace

// Up NODES: deploys a cluster on Docker Swarm.
func (Swarm) Up(ctx context.Context, nodes string) error { return mage.Upkeep(ctx, "swarm:up", nodes) }

// Down removes that cluster, with its results.
func (Swarm) Down(ctx context.Context) error { return mage.Upkeep(ctx, "swarm:down") }

// Kubernetes has the target for clusters on Kubernetes.
type Kubernetes mg.Namespace

// Test runs manifests and scripts on Kubernetes: 30 minutes.
// It uses the cluster of kubectl's current context.
func (Kubernetes) Test(ctx context.Context) error { return mage.Upkeep(ctx, "kubernetes:test") }

// Figures measures all protocols in the simulator, with plots.
// It writes CSV, PNG and SVG files.
func Figures(ctx context.Context) error { return mage.Upkeep(ctx, "figures") }

// FIGURES has the targets for further plots.
type FIGURES mg.Namespace

// Report redraws the original's plots, with our results too.
func (FIGURES) Report(ctx context.Context) error { return mage.Upkeep(ctx, "figures:report") }

// Real compares the simulator with real processes.
func (FIGURES) Real(ctx context.Context) error { return mage.Upkeep(ctx, "figures:real") }

// Large simulates very large clusters: about an hour.
func (FIGURES) Large(ctx context.Context) error { return mage.Upkeep(ctx, "figures:large") }

// Scale PROTOCOL NODES: measures a large real cluster.
// NODES may be a list such as 8,32, which is plotted.
func Scale(ctx context.Context, protocol, nodes string) error {
	return mage.Upkeep(ctx, "scale", protocol, nodes)
}

// Bench compares our speed with Python's and kolo/xmlrpc's.
// It benchmarks XML-RPC, nodes and monitor for three minutes.
func Bench(ctx context.Context) error { return mage.Upkeep(ctx, "bench") }

// Test builds, vets, and runs the quick tests.
// They need only Go.
func Test(ctx context.Context) error { return mage.Upkeep(ctx, "test") }

// TEST has the targets for the longer checks.
type TEST mg.Namespace

// CI runs the slower checks of CI, after the target test.
// These are lint, the browser's tests, chaos and the test cases in containers.
func (TEST) CI(ctx context.Context) error { return mage.Upkeep(ctx, "test:ci") }

// All [list|STAGE]: runs every check, which takes hours.
// It takes any number of stages. Without one, it runs those that have not yet passed on this commit.
func (TEST) All(ctx context.Context) error { return withRestOfLine(ctx, "test:all") }

// Lint runs go fix -diff and golangci-lint.
// It builds the linter first if that is missing.
func Lint(ctx context.Context) error { return mage.Upkeep(ctx, "lint") }

// Release builds archives for Linux, macOS and Windows in dist.
func Release(ctx context.Context) error { return mage.Upkeep(ctx, "release") }

// Dev [TOOL]: lists the maintainers' tools, or runs one.
func Dev(ctx context.Context) error { return withRestOfLine(ctx, "dev") }

// withRestOfLine runs a target with the rest of the command line, because mage has no variable number of arguments.
func withRestOfLine(ctx context.Context, target string) error {
	var rest []string
	if self := slices.IndexFunc(os.Args, func(arg string) bool { return strings.EqualFold(arg, target) }); self >= 0 {
		rest = os.Args[self+1:]
	}
	err := mage.Upkeep(ctx, append([]string{target}, rest...)...)
	if err == nil && len(rest) > 0 {
		os.Exit(0) // mage would take the arguments for targets
	}
	return err
}
