package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/dev/mutants"
)

// The stages in this file are derived from the source, so a new package, test, mutant or fuzz test needs no entry.

// testGroup is a set of packages whose tests run in one stage, or are divided among several.
type testGroup struct {
	name    string
	parts   int    // raise it if a stage nears 30 minutes
	folders string // separated by spaces; each includes the folders below it
	what    string // optional
}

// testGroups has the groups. A package belongs to the one that names its nearest folder, or else to the first.
var testGroups = []testGroup{
	{name: "programs", parts: 1, what: "tests outside of harness and the library"},
	{name: "library", parts: 4, folders: "gossipnode/member"},
	{name: "harness", parts: 2, folders: "harness", what: "other tests in harness"},
	{name: "cli", parts: 3, folders: "harness/program"},
	{name: "commands", parts: 1, folders: "harness/internal/commands"},
	{name: "scripts", parts: 2, folders: "harness/scenario harness/internal/script harness/internal/replay"},
	{name: "simulator", parts: 2, folders: "harness/sim harness/internal/chaos"},
	{name: "experiments", parts: 2, folders: "harness/internal/experiments"},
	{name: "backends", parts: 2, folders: "harness/internal/backend harness/internal/interop"},
	{name: "e2e", parts: 3, folders: "harness/e2e", what: "other tests in harness/e2e"},
	{name: "cases", parts: 2, folders: "harness/e2e/cases"},
	{name: "mistakes", parts: 1, folders: "harness/e2e/mistakes"},
	{name: "byhand", parts: 1, folders: "harness/e2e/byhand"},
	{name: "browser", parts: 2, folders: "harness/e2e/browser"},
}

// groupOf returns the name of a package's group.
func groupOf(pkg string) string {
	name, nearest := testGroups[0].name, ""
	for _, g := range testGroups {
		for folder := range strings.FieldsSeq(g.folders) {
			if len(folder) > len(nearest) && strings.Contains(pkg+"/", "/"+folder+"/") {
				name, nearest = g.name, folder
			}
		}
	}
	return name
}

// deal divides items among n parts in turn. Neighbours, which often take equally long, go to different parts.
func deal[T any](items []T, n int) [][]T {
	parts := make([][]T, n)
	for i, item := range items {
		parts[i%n] = append(parts[i%n], item)
	}
	return parts
}

// dealAtMost divides items among as few parts as possible, with at most limit items each.
func dealAtMost[T any](items []T, limit int) [][]T { return deal(items, (len(items)+limit-1)/limit) }

// partName returns the name of the stage for part i of n, such as mutants-3. A single part has no number.
func partName(name string, i, n int) string {
	if n == 1 {
		return name
	}
	return fmt.Sprintf("%s-%d", name, i+1)
}

// exactly returns a regular expression that matches just these names.
func exactly(names ...string) string {
	quoted := make([]string, len(names))
	for i, name := range names {
		quoted[i] = regexp.QuoteMeta(name)
	}
	return "^(" + strings.Join(quoted, "|") + ")$"
}

var testFunction = regexp.MustCompile(`(?m)^func ((?:Test|Example|Fuzz)[\pL\pN_]*)\(`)

// functions returns the tests, examples and fuzz tests of all packages.
func (s suites) functions() (all []testName) {
	for _, pkg := range slices.Sorted(maps.Keys(s.sources)) {
		for _, found := range testFunction.FindAllSubmatch(s.sources[pkg], -1) {
			all = append(all, testName{pkg, string(found[1])})
		}
	}
	return all
}

// testPart is a share of a group's tests.
type testPart struct {
	name, what string
	group      string
	run        string // for the flag -run of go test; empty: all tests
}

// testParts divides the tests among stages. Tests of the same name stay together, because -run selects by name alone.
func (s suites) testParts() (parts []testPart) {
	names := map[string][]string{}
	for _, f := range s.functions() {
		names[groupOf(f.Package)] = append(names[groupOf(f.Package)], f.Test)
	}
	for _, g := range testGroups {
		what := cmp.Or(g.what, "tests in "+strings.ReplaceAll(g.folders, " ", ", "))
		for k, tests := range deal(slices.Compact(slices.Sorted(slices.Values(names[g.name]))), g.parts) {
			part := testPart{name: partName(g.name, k, g.parts), what: what, group: g.name}
			if g.parts > 1 {
				part.what, part.run = fmt.Sprintf("%s, part %d of %d", what, k+1, g.parts), exactly(tests...)
			}
			parts = append(parts, part)
		}
	}
	return parts
}

// of returns the part's share of a suite.
func (p testPart) of(s suite) suite {
	s.packages = slices.DeleteFunc(slices.Clone(s.packages), func(pkg string) bool { return groupOf(pkg) != p.group })
	if p.run != "" {
		s.flags = append(slices.Clone(s.flags), "-run", p.run)
	}
	return s
}

func (c allChecks) testStages() (stages []stage) {
	for _, part := range c.testParts() {
		stages = append(stages, stage{part.name, part.what, func(ctx context.Context) error {
			if err := c.prepareTests(ctx); err != nil {
				return err
			}
			return c.runPart(ctx, part)
		}})
	}
	return stages
}

// runPart runs the tests of a part. Those of concurrent packages run with the race detector.
func (c allChecks) runPart(ctx context.Context, part testPart) error {
	var all results
	var err, unraced error
	add := func(more results, errMore error) { all, err = all.update(more), errors.Join(err, errMore) }
	for _, s := range []suite{part.of(c.virtual), part.of(c.browser)} {
		if len(s.packages) > 0 {
			add(s.run(ctx, c.out))
		}
	}
	if s := part.of(c.programs.with(c.lab)); len(s.packages) > 0 {
		add(s.runRaced(ctx, c.out))
		if !hasRaceDetector(ctx) {
			unraced = commands.Unknown("the tests have run without the race detector, want a C compiler")
		}
	}
	return cmp.Or(c.judge(all, err), unraced)
}

// mutantsPerStage allows for 20 s a mutant, which is about twice what whole runs on two cores have needed.
const mutantsPerStage = 80

// mutantParts returns the names of the mutants of each stage.
func mutantParts(all []mutants.Mutant) [][]string {
	var names []string
	for _, m := range all {
		names = append(names, m.Name)
	}
	return dealAtMost(names, mutantsPerStage)
}

func (c allChecks) mutantStages() (stages []stage) {
	parts := mutantParts(c.mutants)
	for i, names := range parts {
		in := settings.Input{}.With("MUTANTS", exactly(names...)).With("SEEDS", "1-200")
		stages = append(stages, stage{
			partName("mutants", i, len(parts)), fmt.Sprintf("%d mutants", len(names)),
			func(ctx context.Context) error { return in.Run(ctx, c.out, "dev mutants", mutants.TryListed) },
		})
	}
	return stages
}

// fuzzTestsPerStage leaves half of a stage's time for the instrumented builds.
const fuzzTestsPerStage = 15

// fuzzParts returns the fuzz tests of each stage.
func (s suites) fuzzParts() [][]testName {
	tests := slices.DeleteFunc(s.functions(), func(f testName) bool { return !strings.HasPrefix(f.Test, "Fuzz") })
	return dealAtMost(tests, fuzzTestsPerStage)
}

// fuzzStages returns the stages that run each fuzz test for a time. Go saves a failing input in the package's testdata.
func (c allChecks) fuzzStages(each time.Duration) (stages []stage) {
	parts := c.fuzzParts()
	for i, tests := range parts {
		what := fmt.Sprintf("%d fuzz tests, for %.0f s each", len(tests), each.Seconds())
		stages = append(stages, stage{partName("fuzz", i, len(parts)), what, func(ctx context.Context) (err error) {
			for _, f := range tests {
				err = errors.Join(err, command(ctx, c.out, nil, "go", "test", "-vet=off", "-run=^$",
					"-fuzz=^"+f.Test+"$", "-fuzztime="+each.String(), f.Package))
			}
			return err
		}})
	}
	return stages
}
