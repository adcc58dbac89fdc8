package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// testName names a test, or a package if Test is empty.
type testName struct{ Package, Test string }

func (n testName) String() string { return n.Package + "." + n.Test }

// root returns the test function that a subtest belongs to.
func (n testName) root() testName {
	n.Test, _, _ = strings.Cut(n.Test, "/")
	return n
}

// contains reports whether other is this test or one of its subtests.
func (n testName) contains(other testName) bool {
	return n.Package == other.Package && strings.HasPrefix(other.Test+"/", n.Test+"/")
}

// result is the result of a test.
type result struct {
	testName
	Action   string // pass, fail or skip
	Seconds  float64
	Said     []string // the lines of its output
	RealTime bool     // it has said that it needs real time
	LeftTo   string   // it was skipped for its size, and left to CI, test:all or kubernetes:test
	FirstTry string   // the end of its output at a first try that has failed
}

// longSeconds is the duration from which a test's pass is printed, so that a long package shows its progress.
const longSeconds = 30

// print prints the whole output of a failure, and one line for a package or a long test that has passed.
func (r result) print(out io.Writer) {
	switch {
	case r.Action == "fail":
		fmt.Fprint(out, strings.Join(r.lines(), ""))
	case r.Action == "pass" && r.Test == "" && len(r.Said) > 0:
		fmt.Fprint(out, r.Said[len(r.Said)-1])
	case r.Action == "pass" && r.Seconds >= longSeconds:
		fmt.Fprintf(out, "ok  \t%v\t%.0fs\n", r.testName, r.Seconds)
	}
}

// lines returns the output without the lines by which go test marks a test's progress.
func (r result) lines() []string {
	return slices.DeleteFunc(slices.Clone(r.Said), func(line string) bool { return strings.HasPrefix(line, "===") })
}

// last returns the last n lines that the test itself has written.
func (r result) last(n int) string {
	own := slices.DeleteFunc(r.lines(), func(line string) bool { return strings.HasPrefix(strings.TrimSpace(line), "---") })
	return strings.Join(own[max(0, len(own)-n):], "")
}

// crashed reports whether the test has panicked or has had a data race.
func (r result) crashed() bool {
	return slices.ContainsFunc(r.Said, func(line string) bool {
		return strings.HasPrefix(line, "panic: ") || strings.Contains(line, "WARNING: DATA RACE")
	})
}

// results has one result for each test.
type results []result

func (all results) where(chosen func(result) bool) results {
	return slices.DeleteFunc(slices.Clone(all), func(r result) bool { return !chosen(r) })
}

func (all results) count(action string) int {
	return len(all.where(func(r result) bool { return r.Action == action }))
}

func (all results) counts() string {
	return fmt.Sprintf("%d passed, %d failed, %d skipped", all.count("pass"), all.count("fail"), all.count("skip"))
}

// again returns the test functions that get a second try. Each of their failures must be in real time.
func (all results) again() (tests []testName) {
	failed := all.where(func(r result) bool { return r.Action == "fail" })
	if slices.ContainsFunc(failed, result.crashed) {
		return nil
	}
	certain := failed.where(func(r result) bool {
		return !slices.ContainsFunc(failed, func(o result) bool {
			return o.RealTime && o.contains(r.testName) || o.testName != r.testName && r.contains(o.testName)
		})
	})
	for _, r := range failed {
		if r.testName == r.root() && !slices.ContainsFunc(certain, func(c result) bool { return r.contains(c.testName) }) {
			tests = append(tests, r.testName)
		}
	}
	return tests
}

// lastLines is the number of output lines that the summary repeats for each failed test.
const lastLines = 8

// update adds later results. They replace those of the same tests, but a skip replaces no failure.
func (all results) update(later results) results {
	index := map[testName]int{}
	for i, r := range all {
		index[r.testName] = i
	}
	for _, r := range later {
		i, known := index[r.testName]
		if !known {
			all = append(all, r)
			continue
		}
		if all[i].Action == "fail" {
			if r.Action == "skip" {
				continue
			}
			r.FirstTry = cmp.Or(all[i].last(lastLines), "\n")
		}
		all[i] = r
	}
	return all
}

// report names the skipped tests with their reasons, the slowest tests, and those that have failed at any try. Outside
// of CI it leaves out the tests that were left to one of the larger sets. It returns an error if a test has failed, or
// if CI has skipped any other test.
func (all results) report(out io.Writer, ci bool, larger []string) error {
	var unexpected []string
	for _, r := range all.where(func(r result) bool { return r.Action == "skip" }) {
		line, expected := fmt.Sprintf("%v: %s", r.testName, strings.TrimSpace(r.last(1))), slices.Contains(larger, r.LeftTo)
		if ci || !expected {
			fmt.Fprintln(out, "skipped:", line)
		}
		if !expected {
			unexpected = append(unexpected, line)
		}
	}
	slow := all.where(func(r result) bool { return r.testName == r.root() && r.Seconds >= 5 })
	slices.SortFunc(slow, func(a, b result) int { return cmp.Compare(b.Seconds, a.Seconds) })
	for _, r := range slow[:min(len(slow), 10)] {
		fmt.Fprintf(out, "slow: %v: %.0f s\n", r.testName, r.Seconds)
	}
	for _, r := range all {
		if r.Action == "fail" {
			fmt.Fprintf(out, "failed: %v\n%s", r.testName, r.last(lastLines))
		} else if r.FirstTry != "" {
			fmt.Fprintf(out, "passed only at the second try: %v\n%s", r.testName, r.FirstTry)
		}
	}
	switch {
	case all.count("fail") > 0:
		return fmt.Errorf("%d tests have failed", all.count("fail"))
	case ci && len(unexpected) > 0: // named again, because a log may keep only its end
		return fmt.Errorf("%d tests were skipped and not left to a larger set, want none in CI:\n%s", len(unexpected),
			strings.Join(unexpected, "\n"))
	case all.count("pass") == 0:
		return errors.New("nothing was tested")
	}
	return nil
}
