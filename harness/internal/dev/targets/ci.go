package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/dev/mutants"
	"gossiprpc/harness/internal/replay"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
)

// testCI goes on where test has ended: it runs the tests that the quick set has left to CI, lint, fixed seeds of
// chaos, some mutants, and the three cases of all protocols in containers. Its last line counts the tests of both.
func testCI(ctx context.Context, out io.Writer, v settings.Values) error {
	c, err := newCiRun(ctx, out, v)
	if err != nil {
		return err
	}
	text, err := os.ReadFile(quickResults)
	if err != nil {
		return settings.Wrongf("test:ci needs the results of test, want go tool mage test test:ci: %v", err)
	}
	var quick results
	if err := errors.Join(json.Unmarshal(text, &quick), os.Remove(quickResults)); err != nil {
		return fmt.Errorf("%s: %w", quickResults, err)
	}
	left, err := longerTests(quick)
	if err != nil {
		return err
	}
	s := steps{out: out, larger: []string{"test:all", "kubernetes:test"}, tests: quick}
	s.errs = append(s.errs, s.beside(func(s *steps) {
		s.run("lint", func() error { return errors.Join(tidy(ctx, s.out), lint(ctx, s.out), licences(ctx, s.out)) })
		s.test("longer tests", func() (results, error) { return c.virtual.each(ctx, s.out, left, 1) })
		s.test("other modules", func() (results, error) { return otherModules(ctx, s.out, memberlistModule) })
		chaos(ctx, s, v.Runs, 1, 500)
		s.run("some mutants", func() error { return mutants.Sample(ctx, s.out) })
	}, func(s *steps) {
		s.test("browser", func() (results, error) { return c.browser.each(ctx, s.out, left, 1) })
		s.test("programs and lab", func() (results, error) { return c.programs.with(c.lab).each(ctx, s.out, left, 3) })
		c.scenarioStep(s, "test cases in containers", func() ([]scenario.Outcome, error) {
			return ciContainers(ctx, s.out, c.values, c.options, false)
		})
	}))
	return c.conclude(ctx, &s)
}

// longerTests returns the tests that the quick set has skipped for CI. If one of them is skipped for CI again,
// [results.report] fails.
func longerTests(quick results) (results, error) {
	left := quick.where(func(r result) bool { return r.LeftTo == "CI" })
	if len(left) == 0 {
		return nil, fmt.Errorf("%s lists none of the longer tests, so CI would run only the quick set", quickResults)
	}
	return left, nil
}

// ciRun has what the steps of test:ci share.
type ciRun struct {
	suites
	values   settings.Values
	options  scenario.Options
	outcomes []scenario.Outcome
}

func newCiRun(ctx context.Context, out io.Writer, v settings.Values) (*ciRun, error) {
	o, err := commands.Prepare(ctx, out, v)
	if err != nil {
		return nil, err
	}
	if err := os.Setenv(needs.Long, "on"); err != nil {
		return nil, err
	}
	parts, err := newSuites(ctx)
	return &ciRun{suites: parts, values: v, options: o}, err
}

// each runs those of the wanted tests that are in the suite, in several packages at a time. These write to out
// concurrently.
func (s suite) each(ctx context.Context, out io.Writer, wanted results, together int) (all results, err error) {
	var running errgroup.Group
	var ending sync.Mutex
	running.SetLimit(together)
	for _, pkg := range s.packages {
		var tests []string
		for _, r := range wanted {
			if r.Package == pkg && !slices.Contains(tests, r.root().Test) {
				tests = append(tests, r.root().Test)
			}
		}
		if len(tests) == 0 {
			continue
		}
		running.Go(func() error {
			more, errMore := s.only(pkg, tests...).run(ctx, out)
			ending.Lock()
			defer ending.Unlock()
			all, err = all.update(more), errors.Join(err, errMore)
			return nil
		})
	}
	_ = running.Wait() // the errors are in err
	return all, err
}

// The modules that keep large dependencies out of go.mod.
const (
	memberlistModule = "harness/internal/experiments/memberlist"
	kubernetesModule = "deploy/kubernetes/check" // only test:all tests it, because its dependencies compile for minutes
)

// otherModules runs the tests of some of these modules.
func otherModules(ctx context.Context, out io.Writer, modules ...string) (all results, err error) {
	for _, module := range modules {
		more, errMore := suite{dir: module, packages: []string{"./..."}}.run(ctx, out)
		all, err = all.update(more), errors.Join(err, errMore)
	}
	return all, err
}

// chaos runs seeds from first on. Voting nodes with and without a monitor, and the library, get a quarter each.
func chaos(ctx context.Context, s *steps, runs string, first, count uint64) {
	for _, search := range []struct {
		detector string
		count    uint64
	}{{"AGREE=off", count}, {"AGREE=on", count / 4}, {"MONITOR=off", count / 4}, {"PROTOCOL=library", count / 4}} {
		seeds := fmt.Sprintf("SEEDS=%d-%d", first, first+search.count-1)
		s.run("chaos with "+search.detector+" "+seeds, func() error {
			environ := []string{lessGC, seeds, search.detector, "RUNS=" + runs}
			if err := inOwnProcess(ctx, s.out, environ, "chaos"); err != nil {
				return fmt.Errorf("chaos with %s %s: %w", search.detector, seeds, err)
			}
			return nil
		})
	}
}

// inOwnProcess runs a target of this program in a new process, all of whose threads get the caller's priority.
func inOwnProcess(ctx context.Context, out io.Writer, environ []string, target string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	return command(ctx, out, environ, self, target)
}

// scenarioStep runs a step of scenario scripts.
func (c *ciRun) scenarioStep(s *steps, name string, do func() ([]scenario.Outcome, error)) {
	s.run(name, func() error {
		outcomes, err := do()
		c.outcomes = append(c.outcomes, outcomes...)
		return err
	})
}

// conclude replays the runs of the scripts, and counts them as tests.
func (c *ciRun) conclude(ctx context.Context, s *steps) error {
	if len(c.outcomes) > 0 {
		s.run("replay", func() error { return replayAll(ctx, s.out, c.outcomes) })
		commands.PrintResults(terminal.On(s.out), c.outcomes)
	}
	s.tests = append(s.tests, asTests(c.outcomes)...)
	return s.conclude()
}

// asTests returns a test's result for each run of a script.
func asTests(outcomes []scenario.Outcome) (tests results) {
	for _, o := range outcomes {
		r := result{testName: testName{"scenario", o.Folder}, Action: "pass"}
		if o.Verdict != harness.Pass {
			r.Action, r.Said = "fail", []string{fmt.Sprintln(o.Verdict, o.Reasons)}
		}
		tests = append(tests, r)
	}
	return tests
}

// replayAll replays the records of all runs. It returns an error if the effects of a machine
// differ from the recorded ones, or if nothing was recorded.
func replayAll(ctx context.Context, out io.Writer, outcomes []scenario.Outcome) error {
	var total replay.Summary
	var errs []error
	runs := 0
	for _, o := range outcomes {
		s, err := replay.Folder(ctx, io.Discard, o.Folder)
		if err != nil {
			errs = append(errs, fmt.Errorf("replay %s: %w", o.Folder, err))
			continue
		}
		runs++
		total.Processes += s.Processes
		total.Events += s.Events
	}
	fmt.Fprintf(out, "\n%d of %d runs replayed: %v, all effects equal\n", runs, len(outcomes), total)
	if runs == 0 {
		errs = append(errs, errors.New("none of the runs has records"))
	}
	return errors.Join(errs...)
}
