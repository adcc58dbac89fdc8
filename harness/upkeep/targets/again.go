package main

import (
	"context"
	"fmt"
	"io"
	"path"
	"regexp"
	"slices"
	"strings"
)

// Many tests use real time, processes and containers, and a busy machine can make one of them fail.
// So a failed test gets a second try, without the other tests of its stage. If it passes then, the
// run goes on and names the test at its end.

// maxAgain limits the tests that get a second try. If more have failed, the change is to blame.
const maxAgain = 5

// never matches the output of failures that no second try excuses: a data race, and a panic or a
// timeout, after which the other tests of the package have not run.
var never = regexp.MustCompile(`(?m)^\s*(panic: |fatal error: |WARNING: DATA RACE)|race detected during execution`)

// mayTryAgain reports whether a second try can excuse all failures.
func (t tally) mayTryAgain() bool {
	return len(t.broken) == 0 && len(t.failures) > 0 && len(t.whole()) <= maxAgain &&
		!slices.ContainsFunc(t.failures, func(f failure) bool { return never.MatchString(strings.Join(f.said, "")) })
}

// whole returns the failed tests without their subtests.
func (t tally) whole() []failure {
	return slices.DeleteFunc(slices.Clone(t.failures), func(f failure) bool { return strings.Contains(f.test, "/") })
}

// tryAgain runs each failed test alone. It returns the tally with the new results.
func tryAgain(ctx context.Context, out io.Writer, flags []string, t tally) (tally, error) {
	var failed error
	for _, f := range t.whole() {
		if ctx.Err() != nil {
			return t, ctx.Err()
		}
		fmt.Fprintf(out, "\n%s.%s has failed, and gets a second try\n", f.pkg, f.test)
		only := append(slices.Clone(flags), "-count=1", "-run", "^"+f.test+"$")
		if _, err := goTestOnce(ctx, out, only, f.pkg); err != nil {
			failed = err
			continue
		}
		var left []failure
		for _, g := range t.failures {
			if g.pkg == f.pkg && (g.test == f.test || strings.HasPrefix(g.test, f.test+"/")) {
				t.unsteady = append(t.unsteady, g)
				t.failed--
				t.passed++
			} else {
				left = append(left, g)
			}
		}
		t.failures = left
	}
	return t, failed
}

// twice calls a check of a folder, and calls it again if it fails.
func (t *tally) twice(ctx context.Context, out io.Writer, folder string, check func() error) error {
	first := check()
	if first == nil || ctx.Err() != nil {
		return first
	}
	fmt.Fprintf(out, "\n%s has failed, and gets a second try: %v\n", folder, first)
	if err := check(); err != nil {
		return err
	}
	t.unsteady = append(t.unsteady, failure{path.Dir(folder), path.Base(folder), []string{first.Error() + "\n"}})
	return nil
}
