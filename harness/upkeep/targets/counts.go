package main

import (
	"context"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
)

// testCounts has the results of tests.
type testCounts struct {
	passed, failed, skipped int
	failures                []failedTest
	unsteady                []failedTest // tests that have passed only at the second try
}

// newTestCounts counts the last result of each test. failures has those that failed at any try.
func newTestCounts(last map[testName]string, failures []failedTest) (t testCounts) {
	for _, f := range failures {
		if last[f.testName] == "fail" {
			t.failures = append(t.failures, f)
		} else {
			t.unsteady = append(t.unsteady, f)
		}
	}
	results := map[string]int{}
	for _, result := range last {
		results[result]++
	}
	t.passed, t.failed, t.skipped = results["pass"], results["fail"], results["skip"]
	return t
}

func (t testCounts) plus(u testCounts) testCounts {
	return testCounts{
		t.passed + u.passed, t.failed + u.failed, t.skipped + u.skipped,
		slices.Concat(t.failures, u.failures), slices.Concat(t.unsteady, u.unsteady),
	}
}

// twice calls a check of a folder, and calls it again if it fails.
func (t *testCounts) twice(ctx context.Context, out io.Writer, folder string, check func() error) error {
	first := check()
	if first == nil || ctx.Err() != nil {
		return first
	}
	fmt.Fprintf(out, "\n%s has failed, and gets a second try: %v\n", folder, first)
	if err := check(); err != nil {
		return err
	}
	name := testName{path.Dir(folder), path.Base(folder)}
	t.unsteady = append(t.unsteady, failedTest{name, []string{first.Error() + "\n"}})
	return nil
}

// failedTest is a failed test with its output.
type failedTest struct {
	testName
	said []string
}

// lastLines is the number of output lines that are repeated for each failed test. They come
// at the very end, where people begin to read a long log.
const lastLines = 8

// String returns the name of the test and the end of its output.
func (f failedTest) String() string {
	said := slices.DeleteFunc(slices.Clone(f.said), func(line string) bool {
		return strings.HasPrefix(line, "===") || strings.HasPrefix(strings.TrimSpace(line), "---")
	})
	return f.Package + "." + f.Test + "\n" + strings.Join(said[max(0, len(said)-lastLines):], "")
}
