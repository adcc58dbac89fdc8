package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"gossiprpc/harness/internal/backend/local"
)

// quickResults is the file in which test leaves its results for test:ci.
const quickResults = "runs/quick-tests.json"

// test builds and vets the module, and runs the quick tests. In CI those of the programs run with the race detector,
// and no result comes from Go's test cache. Its last line counts the tests.
func test(ctx context.Context, out io.Writer) error {
	s := steps{out: out, larger: []string{"CI", "test:all", "kubernetes:test"}}
	s.run("build and vet", func() error {
		// Only the programs that tests start are linked. The tests would otherwise write them at the same time.
		_, err := local.Build(ctx)
		return errors.Join(err, quickVet(ctx, out))
	})
	s.test("quick tests", func() (all results, err error) {
		// Many tests wait for sockets and processes, so more packages run at a time than there are processors.
		parts, err := newSuites(ctx, "-short", "-p", strconv.Itoa(2*runtime.NumCPU()))
		if err != nil {
			return nil, err
		}
		// No quick test measures the memory of a program. Those that wait run first, so that no processor idles at the end.
		parts.programs.env, parts.lab.env = parts.virtual.env, parts.virtual.env
		rest := parts.lab.with(parts.browser, parts.virtual)
		if !inCI() {
			// The packages already keep all processors busy, and more threads in each would only add switches between them.
			quick := parts.programs.with(rest)
			quick.cached, quick.flags = true, append(slices.Clone(quick.flags), "-cpu", "1")
			quick.packages = slices.DeleteFunc(quick.packages, hasOnlyLongTests)
			all, err = quick.run(ctx, out)
			return append(all, parts.unlinkedTests()...), err
		}
		all, err = parts.programs.runRaced(ctx, out)
		more, errMore := rest.run(ctx, out)
		all = all.update(more)
		return all, errors.Join(err, errMore, noneIsHidden(all))
	})
	fmt.Fprintln(out, "\nThe quick set skips the tests that take long, or need containers or a browser:\n"+
		"go tool mage test:all runs them too.")
	text, err := json.Marshal(s.tests)
	s.errs = append(s.errs, err, os.MkdirAll(filepath.Dir(quickResults), 0o755), os.WriteFile(quickResults, text, 0o644))
	return s.conclude()
}

// onlyLongTests lists the packages without a quick test. To link one takes a second or two, so only CI does that.
var onlyLongTests = []string{
	"/harness/e2e/archive", "/harness/e2e/attacks", "/harness/e2e/browser", "/harness/e2e/calibration",
	"/harness/e2e/upgrade", "/harness/internal/commands/containers",
}

func hasOnlyLongTests(pkg string) bool {
	return slices.ContainsFunc(onlyLongTests, func(folder string) bool { return strings.HasSuffix(pkg, folder) })
}

// unlinkedTests returns a skip for each test of [onlyLongTests], so that the tests are counted and test:ci runs them.
func (s suites) unlinkedTests() (skipped results) {
	for _, test := range s.functions() {
		if hasOnlyLongTests(test.Package) && test.Test != "TestMain" {
			skipped = append(skipped, result{testName: test, Action: "skip", LeftTo: "CI"})
		}
	}
	return skipped
}

// noneIsHidden returns an error if a package of [onlyLongTests] has passed a quick test.
func noneIsHidden(quick results) error {
	for _, r := range quick {
		if r.Action == "pass" && hasOnlyLongTests(r.Package) {
			return fmt.Errorf("%v is a quick test: remove its package from onlyLongTests", r.testName)
		}
	}
	return nil
}
