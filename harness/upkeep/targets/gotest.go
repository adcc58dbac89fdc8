package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strings"
)

// tally counts tests.
type tally struct {
	passed, failed, skipped int
	failures                []failure
	unsteady                []failure // tests that have passed only when they were tried again
	broken                  []string  // packages that have failed without a failed test, or before the end of a test
}

// failure is a failed test with its output.
type failure struct {
	pkg, test string
	said      []string
}

// lastLines is the number of output lines that are repeated for each failed test. They come
// at the very end, where people begin to read a long log.
const lastLines = 8

// goTest runs tests, and tries failed ones a second time.
func goTest(ctx context.Context, out io.Writer, flags []string, packages ...string) (tally, error) {
	t, err := goTestOnce(ctx, out, flags, packages...)
	if err == nil || ctx.Err() != nil || !t.mayTryAgain() {
		return t, err
	}
	return tryAgain(ctx, out, flags, t)
}

// goTestOnce runs `go test -json` and prints the same as plain `go test`: a line for each
// package, and the whole output of failed ones.
func goTestOnce(ctx context.Context, out io.Writer, flags []string, packages ...string) (tally, error) {
	args := append(append([]string{"test"}, flags...), "-json")
	fmt.Fprintf(out, "$ go %s, of %d packages\n", strings.Join(args, " "), len(packages))
	cmd := exec.CommandContext(ctx, "go", append(args, packages...)...)
	cmd.Stderr = out
	pipe, err := cmd.StdoutPipe()
	if err != nil {
		return tally{}, err
	}
	if err := cmd.Start(); err != nil {
		return tally{}, err
	}
	t := report(out, pipe)
	if err := cmd.Wait(); err != nil {
		return t, fmt.Errorf("go test: %w", err)
	}
	return t, nil
}

// testEvent is a line of the JSON output of go test (see `go doc test2json`).
type testEvent struct {
	Action, Package, ImportPath, Test, Output string
}

func report(out io.Writer, events io.Reader) tally {
	var t tally
	printed, said := map[string][]string{}, map[string][]string{}
	running := map[string]int{} // tests by package
	lines := bufio.NewScanner(events)
	lines.Buffer(nil, 16<<20)
	for lines.Scan() {
		var e testEvent
		if json.Unmarshal(lines.Bytes(), &e) != nil {
			fmt.Fprintln(out, lines.Text()) // not JSON: printed by the build
			continue
		}
		key := e.Package
		switch {
		case e.Action == "build-output":
			fmt.Fprint(out, e.Output)
		case e.Action == "output" && e.Test == "" && packageLine(e.Output):
			fmt.Fprint(out, e.Output)
		case e.Action == "output":
			printed[key] = append(printed[key], e.Output)
			said[key+"."+e.Test] = append(said[key+"."+e.Test], e.Output)
		case e.Action == "run":
			running[key]++
		case e.Test != "":
			if t.count(e.Action) {
				running[key]--
			}
			if e.Action == "fail" {
				t.failures = append(t.failures, failure{key, e.Test, said[key+"."+e.Test]})
			}
		case e.Action == "fail":
			fmt.Fprint(out, strings.Join(printed[key], ""))
			if running[key] > 0 || !slices.ContainsFunc(t.failures, func(f failure) bool { return f.pkg == key }) {
				t.broken = append(t.broken, key)
			}
			fallthrough
		case e.Action == "pass", e.Action == "skip":
			delete(printed, key)
		}
	}
	return t
}

// String returns the name of the test and the end of its output.
func (f failure) String() string {
	said := slices.DeleteFunc(slices.Clone(f.said), func(line string) bool {
		return strings.HasPrefix(line, "===") || strings.HasPrefix(strings.TrimSpace(line), "---")
	})
	return f.pkg + "." + f.test + "\n" + strings.Join(said[max(0, len(said)-lastLines):], "")
}

func (t tally) plus(u tally) tally {
	return tally{
		t.passed + u.passed, t.failed + u.failed, t.skipped + u.skipped, slices.Concat(t.failures, u.failures),
		slices.Concat(t.unsteady, u.unsteady), slices.Concat(t.broken, u.broken),
	}
}

// count counts a test that has ended. It returns false for other actions.
func (t *tally) count(action string) bool {
	switch action {
	case "pass":
		t.passed++
	case "fail":
		t.failed++
	case "skip":
		t.skipped++
	default:
		return false
	}
	return true
}

// packageLine reports whether s is go test's summary line for a package.
func packageLine(s string) bool {
	for _, start := range []string{"ok  \t", "FAIL\t", "?   \t", "---\t"} {
		if strings.HasPrefix(s, start) {
			return true
		}
	}
	return false
}
