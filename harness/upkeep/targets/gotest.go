package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"

	"gossiprpc/harness/tasks/tools"
)

// secondTry are the flags of gotestsum. Many tests use real time, processes and containers, and a busy machine can
// make one of them fail. So a failed test gets a second try, alone. There is none after a panic or a data race, or if
// more than five tests have failed.
var secondTry = []string{
	"--rerun-fails=1", "--rerun-fails-run-root-test", "--rerun-fails-max-failures=5",
	"--rerun-fails-abort-on-data-race",
}

// packagesBut returns the import paths of all packages of the module, except those that are left out.
func packagesBut(ctx context.Context, leftOut func(name string) bool) ([]string, error) {
	listed, err := tools.Output(ctx, "go", "list", "./...")
	return slices.DeleteFunc(strings.Fields(listed), leftOut), err
}

// goTest runs the tests of packages of the module in dir, and counts them. env has further variables of the
// environment, and flags are those of go test.
func goTest(ctx context.Context, out io.Writer, dir string, env, flags []string, packages ...string,
) (t testCounts, err error) {
	// With -n, go builds the tool and prints its path. The tool can then run in another module.
	gotestsum, err := tools.Output(ctx, "go", "tool", "-modfile=harness/upkeep/tools.mod", "-n", "gotestsum")
	if err != nil {
		return t, err
	}
	events, err := os.CreateTemp("", "gossiprpc-test-*.json")
	if err != nil {
		return t, err
	}
	defer func() { err = errors.Join(err, events.Close(), os.Remove(events.Name())) }()
	fmt.Fprintf(out, "$ gotestsum in %s: %d packages, flags %v\n", dir, len(packages), flags)
	cmd := exec.CommandContext(ctx, gotestsum, slices.Concat(secondTry, []string{
		"--format=standard-quiet", "--hide-summary=skipped", "--jsonfile=" + events.Name(),
		"--packages=" + strings.Join(packages, " "), "--",
	}, flags)...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, out, out
	cmd.Env = append(cmd.Environ(), env...)
	if err = cmd.Run(); err != nil {
		err = fmt.Errorf("go test: %w", err)
	}
	t, errCount := count(events)
	return t, errors.Join(err, errCount)
}

// testName names a test, or a package if Test is empty.
type testName struct{ Package, Test string }

// testEvent is a line of the JSON output of go test (see `go doc test2json`).
type testEvent struct {
	testName
	Action, Output string
}

// count counts each test once, by its last try.
//
// It returns an error for a package that has failed outside of its tests, or before all of them had ended. Causes are
// a leaked goroutine, a fatal error and os.Exit. gotestsum would report success after a second try of too few tests.
func count(events io.Reader) (t testCounts, err error) {
	said, last := map[testName][]string{}, map[testName]string{}
	running, hasFailure := map[string]int{}, map[string]bool{} // by package
	var failures []failedTest
	for lines := json.NewDecoder(events); lines.More(); {
		var e testEvent
		if errLine := lines.Decode(&e); errLine != nil {
			return t, fmt.Errorf("read the events of go test: %w", errLine)
		}
		switch {
		case e.Test == "":
			if e.Action == "fail" && (running[e.Package] > 0 || !hasFailure[e.Package]) {
				err = errors.Join(err, fmt.Errorf("%s has failed, and a second try cannot excuse it", e.Package))
			}
		case e.Action == "output":
			said[e.testName] = append(said[e.testName], e.Output)
		case e.Action == "run":
			running[e.Package]++
		case e.Action == "fail" && last[e.testName] != "fail":
			failures = append(failures, failedTest{e.testName, said[e.testName]})
			hasFailure[e.Package] = true
			fallthrough
		case e.Action == "fail", e.Action == "pass", e.Action == "skip":
			running[e.Package]--
			last[e.testName] = e.Action
		}
	}
	return newTestCounts(last, failures), err
}
