package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"gossiprpc/harness/mage"
	"gossiprpc/internal/needs"
)

// mostSecondTries is the number of failed tests from which on a busy machine is no likely cause.
const mostSecondTries = 5

// suite is a call of go test.
type suite struct {
	dir      string   // of the module
	env      []string // further variables of the environment
	flags    []string
	packages []string
	// cached allows results from Go's test cache. See needs.Source for tests that start programs.
	cached bool
}

// run runs the tests. A test that has failed gets a second try, alone, if it says that it needs real time: see package
// needs. There is none after a panic or a data race.
func (s suite) run(ctx context.Context, out io.Writer) (results, error) {
	once := s.once
	if s.cached {
		once = s.onceCached
	}
	all, err := once(ctx, out)
	again := all.again()
	if err != nil || len(again) > mostSecondTries {
		return all, err
	}
	s.cached = false // an earlier pass is no second try
	for _, test := range again {
		fmt.Fprintf(out, "%v gets a second try\n", test)
		second, errSecond := s.only(test.Package, test.Test).once(ctx, out)
		all, err = all.update(second), errors.Join(err, errSecond)
	}
	return all, err
}

// cacheKeyFile holds a random text, which is part of the key of this module's results in Go's test cache. Removing the
// file discards those results. "go clean -testcache" would discard those of the user's other projects too.
const cacheKeyFile = "runs/.test-cache-key"

// onceCached is like once, but keeps the test cache from taking a result for one about a later source.
func (s suite) onceCached(ctx context.Context, out io.Writer) (results, error) {
	root := cmp.Or(s.dir, ".")
	before, err := needs.Version(root)
	if err != nil {
		return nil, fmt.Errorf("read the source: %w", err)
	}
	file := filepath.Join(root, cacheKeyFile)
	key, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		key = []byte(rand.Text())
		err = errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, key, 0o644))
	}
	if err != nil {
		return nil, fmt.Errorf("prepare the test cache: %w", err)
	}
	s.flags = append(slices.Clone(s.flags), fmt.Sprintf("-skip=^%x$", key)) // no test has this name
	s.env = append(slices.Clone(s.env), needs.SourceVersion+"="+before)
	all, err := s.once(ctx, out)
	if after, errAfter := needs.Version(root); errAfter != nil || after != before {
		// A test that reads its files itself does not depend on the variable.
		fmt.Fprintln(out, "files have changed while the tests ran, so the next run repeats all tests")
		err = errors.Join(err, os.RemoveAll(file))
	}
	return all, err
}

// only returns the suite with some tests of one package.
func (s suite) only(pkg string, tests ...string) suite {
	s.packages, s.flags = []string{pkg}, append(slices.Clone(s.flags), "-run", exactly(tests...))
	return s
}

// once calls go test once. A failed test is no error, because the results have it.
func (s suite) once(ctx context.Context, out io.Writer) (results, error) {
	args := []string{"test", "-json", "-vet=off"}
	if !s.cached {
		args = append(args, "-count=1")
	}
	cmd := exec.CommandContext(ctx, "go", slices.Concat(args, s.flags, s.packages)...)
	var printed strings.Builder
	cmd.Dir, cmd.Stderr = s.dir, &printed
	cmd.Env = slices.Concat(cmd.Environ(), s.env, []string{mage.Mage + "="}) // mage does not start what is tested
	events, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return nil, fmt.Errorf("go test: %w", err)
	}
	all, err := read(events, out)
	if failed := cmd.Wait(); failed != nil && err == nil && all.count("fail") == 0 {
		err = fmt.Errorf("go test: %w", failed)
	}
	fmt.Fprint(out, printed.String())
	return all, err
}

// testEvent is a line of the JSON output of go test (see `go doc test2json`).
type testEvent struct {
	testName
	Action, Output, Key, Value string
	Elapsed                    float64
}

// read reads the events of go test. It prints a line for each package, and the output of each test that fails.
//
// It returns an error for a package that has failed outside of its tests, or before all of them had ended. Causes are
// a leaked goroutine, a fatal error and os.Exit.
func read(events io.Reader, out io.Writer) (all results, err error) {
	running, failed := map[testName]*result{}, map[string]bool{}
	for lines := json.NewDecoder(events); lines.More(); {
		var e testEvent
		if errLine := lines.Decode(&e); errLine != nil {
			_, errRest := io.Copy(out, events)
			return all, errors.Join(fmt.Errorf("read the events of go test: %w", errLine), errRest)
		}
		r := running[e.testName]
		if r == nil {
			r = &result{testName: e.testName}
			running[e.testName] = r
		}
		switch e.Action {
		case "build-output":
			fmt.Fprint(out, e.Output)
		case "output":
			r.Said = append(r.Said, e.Output)
		case "attr":
			r.RealTime = r.RealTime || e.Key == needs.RealTime
			if e.Key == needs.LeftTo {
				r.LeftTo = e.Value
			}
		case "pass", "fail", "skip":
			delete(running, e.testName)
			r.Action, r.Seconds = e.Action, e.Elapsed
			r.print(out)
			if e.Test != "" {
				all, failed[e.Package] = append(all, *r), failed[e.Package] || e.Action == "fail"
			} else if e.Action == "fail" && (printUnfinished(out, running, e.Package) || !failed[e.Package]) {
				err = errors.Join(err, fmt.Errorf("%s has failed outside of a test, or before its tests had ended", e.Package))
			}
		}
	}
	return all, err
}

// printUnfinished prints the output of a package's tests that have not ended, and reports whether there are any.
func printUnfinished(out io.Writer, running map[testName]*result, pkg string) (found bool) {
	for name, r := range running {
		if name.Package == pkg {
			found = true
			fmt.Fprint(out, strings.Join(r.Said, ""))
		}
	}
	return found
}
