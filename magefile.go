//go:build mage

//mage:multiline

// Start with one of these:
//
//	go tool mage demo                    watch a cluster detect failures
//	go tool mage scenario:single scrr 8  run a test case: protocol scrr, 8 nodes
//	go tool mage interop:mixed local     mix Go and Python nodes
//	go tool mage test                    build, and run the quick tests
//
// Settings are environment variables, as in: SPEED=5 go tool mage demo
// To list them: go tool mage settings
package main

import (
	"context"
	"os"
	"slices"
	"strings"

	"github.com/magefile/mage/mg"

	"gossiprpc/harness/mage"
)

func init() { mage.RemoveReport() }

// Demo runs the three test cases: one node dies, two die at once, one comes back
func Demo(ctx context.Context) error { return mage.Gossiprpc(ctx, "demo") }

// Settings lists the settings that targets take from the environment
func Settings(ctx context.Context) error { return mage.Gossiprpc(ctx, "settings") }

// Test has the targets that check the project.
type Test mg.Namespace

// Default runs the quick checks: build, vet, and the fast tests that need only Go
func (Test) Default(ctx context.Context) error { return mage.Upkeep(ctx, "test") }

// CI runs the slower checks of CI: lint, browser, chaos and containers; run the target test first
func (Test) CI(ctx context.Context) error { return mage.Upkeep(ctx, "test:ci") }

// All runs every check in stages, which takes hours: test:all (those that are left), test:all STAGE..., test:all list
func (Test) All(ctx context.Context) error {
	// Mage has no variable number of arguments, so this target takes the rest of the command line.
	self := slices.IndexFunc(os.Args, func(arg string) bool { return strings.EqualFold(arg, "test:all") })
	var stages []string
	if self >= 0 {
		stages = os.Args[self+1:]
	}
	err := mage.Upkeep(ctx, append([]string{"test:all"}, stages...)...)
	if err == nil && len(stages) > 0 {
		os.Exit(0) // mage would take the stages for targets
	}
	return err
}

// Build builds everything for Linux, macOS and Windows
func Build(ctx context.Context) error { return mage.Upkeep(ctx, "build") }

// Lint runs go fix -diff and golangci-lint, which it builds first if it is missing
func Lint(ctx context.Context) error { return mage.Upkeep(ctx, "lint") }

// Scenario has the targets for the test cases and for users' own scripts.
type Scenario mg.Namespace

// Single kills one node: scenario:single PROTOCOL NODES
func (Scenario) Single(ctx context.Context, protocol, nodes string) error {
	return scenario(ctx, "single", protocol, nodes)
}

func scenario(ctx context.Context, name, protocol, nodes string) error {
	return mage.Gossiprpc(ctx, "scenario", name, "--protocol="+protocol, "--nodes="+nodes)
}

// Simultaneous kills two nodes at once: scenario:simultaneous PROTOCOL NODES
func (Scenario) Simultaneous(ctx context.Context, protocol, nodes string) error {
	return scenario(ctx, "simultaneous", protocol, nodes)
}

// Revive kills a node and starts it again: scenario:revive PROTOCOL NODES
func (Scenario) Revive(ctx context.Context, protocol, nodes string) error {
	return scenario(ctx, "revive", protocol, nodes)
}

// All runs the three test cases with each of the four gossip protocols
func (Scenario) All(ctx context.Context) error { return mage.Gossiprpc(ctx, "scenario", "all") }

// Extra runs the other built-in scripts, such as partitions and pauses, with one protocol
func (Scenario) Extra(ctx context.Context) error { return mage.Gossiprpc(ctx, "scenario", "extra") }

// Run runs a script of your own: scenario:run FILE
func (Scenario) Run(ctx context.Context, file string) error {
	return mage.Gossiprpc(ctx, "scenario", "--", file)
}

// Words lists the commands of scenario scripts
func (Scenario) Words(ctx context.Context) error { return mage.Gossiprpc(ctx, "scenario", "words") }

// Chaos has the targets that look for runs that break an invariant.
type Chaos mg.Namespace

// Default simulates random faults, to find bugs in a detector
func (Chaos) Default(ctx context.Context) error { return mage.Gossiprpc(ctx, "chaos") }

// Small simulates every short sequence of faults on one to four nodes
func (Chaos) Small(ctx context.Context) error { return mage.Gossiprpc(ctx, "chaos", "small") }

// Replay repeats a failure that chaos has saved: chaos:replay FILE
func (Chaos) Replay(ctx context.Context, file string) error {
	return mage.Gossiprpc(ctx, "chaos", "replay", "--", file)
}

// Soak runs real processes under random faults and forged calls for a given time: soak 20m
func Soak(ctx context.Context, duration string) error { return mage.Upkeep(ctx, "soak", duration) }

// Mutants has the targets for mutation tests.
type Mutants mg.Namespace

// Default puts deliberate bugs into the code, and reports those that no test catches
func (Mutants) Default(ctx context.Context) error { return mage.Upkeep(ctx, "mutants") }

// Random checks that a package's tests catch N random bugs: mutants:random PACKAGE N SEED
func (Mutants) Random(ctx context.Context, pkg, n, seed string) error {
	return mage.Upkeep(ctx, "mutants:random", pkg, n, seed)
}

// Image builds the container image, and its base images if they cannot be pulled
func Image(ctx context.Context) error { return mage.Upkeep(ctx, "image") }

// Docker has the targets for containers.
type Docker mg.Namespace

// Clean removes all containers and networks that the harness has left behind
func (Docker) Clean(ctx context.Context) error { return mage.Upkeep(ctx, "docker:clean") }

// Scenarios runs the test cases of all protocols, and most other scripts, in containers
func (Docker) Scenarios(ctx context.Context) error { return mage.Upkeep(ctx, "docker:scenarios") }

// Swarm has the targets for clusters on Docker Swarm.
type Swarm mg.Namespace

// Up deploys a cluster on Docker Swarm and leaves it running: swarm:up NODES
func (Swarm) Up(ctx context.Context, nodes string) error { return mage.Upkeep(ctx, "swarm:up", nodes) }

// Scenario runs a script on a temporary Swarm stack: swarm:scenario SCRIPT PROTOCOL NODES
func (Swarm) Scenario(ctx context.Context, script, protocol, nodes string) error {
	return mage.Upkeep(ctx, "swarm:scenario", script, protocol, nodes)
}

// Down removes the stack that swarm:up has deployed, with its results
func (Swarm) Down(ctx context.Context) error { return mage.Upkeep(ctx, "swarm:down") }

// Kubernetes has the targets for clusters on Kubernetes.
type Kubernetes mg.Namespace

// Test runs the manifests, the demo and most scripts on the cluster of kubectl's current context: about half an hour
func (Kubernetes) Test(ctx context.Context) error {
	return mage.Upkeep(ctx, "kubernetes:test")
}

// Supply has the targets for licences, the bill of materials and reproducible builds.
type Supply mg.Namespace

// Licences lists all modules with their licences, and fails if one is not allowed
func (Supply) Licences(ctx context.Context) error { return mage.Upkeep(ctx, "supply:licences") }

// Bill writes a bill of materials for the programs, as CycloneDX: supply:bill FILE
func (Supply) Bill(ctx context.Context, file string) error {
	return mage.Upkeep(ctx, "supply:bill", file)
}

// Reproducible builds the programs twice and compares their bytes
func (Supply) Reproducible(ctx context.Context) error {
	return mage.Upkeep(ctx, "supply:reproducible")
}

// Vulnerabilities runs govulncheck; exit code 2 means that its database is not available
func (Supply) Vulnerabilities(ctx context.Context) error {
	return mage.Upkeep(ctx, "supply:vulnerabilities")
}

// Release builds archives for Linux, macOS and Windows, with checksums, into dist
func Release(ctx context.Context) error { return mage.Upkeep(ctx, "release") }

// Publish has the target for the owner of a public copy.
type Publish mg.Namespace

// Module makes the module installable from a public repository: publish:module github.com/you/gossiprpc
func (Publish) Module(ctx context.Context, address string) error {
	return mage.Upkeep(ctx, "publish:module", address)
}

// Figures has the targets that measure the protocols and draw plots.
type Figures mg.Namespace

// Aliases names the default targets. Without it, mage finds them only under their full names.
var Aliases = map[string]any{
	"figures": Figures.Default, "chaos": Chaos.Default, "mutants": Mutants.Default,
	"lab": Lab.Default, "test": Test.Default,
}

// Default measures all protocols in the simulator and writes CSV, PNG and SVG files
func (Figures) Default(ctx context.Context) error { return mage.Upkeep(ctx, "figures") }

// Report redraws the plots of the Python original's report, with its results and ours
func (Figures) Report(ctx context.Context) error { return mage.Upkeep(ctx, "figures:report") }

// Real runs the cases with real processes too, and reports how far the simulation is off
func (Figures) Real(ctx context.Context) error { return mage.Upkeep(ctx, "figures:real") }

// Large measures detection once in very large clusters: about an hour
func (Figures) Large(ctx context.Context) error { return mage.Upkeep(ctx, "figures:large") }

// Advise calculates the shortest failure timeout without false failures: advise PROTOCOL NODES LOSS
func Advise(ctx context.Context, protocol, nodes, loss string) error {
	return mage.Gossiprpc(ctx, "advise", "--nodes="+nodes, "--loss="+loss, "--", protocol)
}

// Bench benchmarks XML-RPC, nodes and monitor against Python and kolo/xmlrpc: three minutes
func Bench(ctx context.Context) error { return mage.Upkeep(ctx, "bench") }

// Scale measures detection and cost in large real clusters: scale PROTOCOL NODES (a list such as 8,32 is plotted)
func Scale(ctx context.Context, protocol, nodes string) error {
	return mage.Upkeep(ctx, "scale", protocol, nodes)
}

// Against compares detection time and cost with hashicorp/memberlist: against NODES, or against library
func Against(ctx context.Context, nodes string) error { return mage.Upkeep(ctx, "against", nodes) }

// Interop has the targets for clusters with Python nodes.
type Interop mg.Namespace

// Mixed runs clusters of Go and Python nodes: interop:mixed local (stand-ins), or interop:mixed IMAGE (the original)
func (Interop) Mixed(ctx context.Context, peers string) error {
	return mage.Upkeep(ctx, "interop:mixed", peers)
}

// replayed is the run that the targets at and why read. Mage runs the targets of one command
// line in order, so Replay sets it first.
var replayed string

// Replay checks that the current code behaves as it did in a recorded run: replay RUN (the run's folder)
func Replay(ctx context.Context, run string) error {
	replayed = run
	if asks(os.Args, run) {
		return nil // at and why read the run's story, which does not depend on today's rules
	}
	return mage.Gossiprpc(ctx, "replay", "--", run)
}

// asks reports whether a question about the run follows on the command line: at or why.
func asks(args []string, run string) bool {
	next := slices.Index(args, run) + 1
	return next > 0 && next < len(args) && slices.Contains([]string{"at", "why"}, strings.ToLower(args[next]))
}

// At prints what a process knew at a given time; combine it with replay: replay RUN at 21.4s node3
func At(ctx context.Context, when, name string) error {
	return mage.Gossiprpc(ctx, "replay", "--", replayed, "at", when, name)
}

// Why prints why a node was declared failed; combine it with replay: replay RUN why node6
func Why(ctx context.Context, name string) error {
	return mage.Gossiprpc(ctx, "replay", "--", replayed, "why", name)
}

// Lab has the targets that show clusters in a browser, and that make certificates for clusters.
type Lab mg.Namespace

// Default starts a cluster on this machine and shows it in a browser, with controls
func (Lab) Default(ctx context.Context) error { return mage.Gossiprpc(ctx, "lab") }

// Ca makes test certificates, as gossiprpc ca does: lab:ca DIR "NAME NAME..."
func (Lab) Ca(ctx context.Context, dir, names string) error {
	return mage.Gossiprpc(ctx, "ca", "--", dir, names)
}

// Open shows a run in a browser: lab:open RUN
func (Lab) Open(ctx context.Context, run string) error {
	return mage.Gossiprpc(ctx, "open", "--", run)
}

// Compare shows two runs on a common time axis: lab:compare RUN RUN
func (Lab) Compare(ctx context.Context, run, other string) error {
	return mage.Gossiprpc(ctx, "compare", "--", run, other)
}

// Export saves a run as one HTML file that needs no server: lab:export RUN
func (Lab) Export(ctx context.Context, run string) error {
	return mage.Gossiprpc(ctx, "export", "--", run)
}

// Pictures makes the pictures of the README in docs/pictures; needs Chromium
func (Lab) Pictures(ctx context.Context) error { return mage.Upkeep(ctx, "lab:pictures") }

// Site writes a static web site that simulates clusters in the browser: lab:site DIR
func (Lab) Site(ctx context.Context, dir string) error {
	return mage.Gossiprpc(ctx, "site", "--", dir)
}
