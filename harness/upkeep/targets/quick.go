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

	"gossiprpc/harness/backend/local"
)

// quickResults is the file in which test leaves its results for test:ci.
const quickResults = "runs/quick-tests.json"

// leftToCI reports whether test leaves a whole package to test:ci. These packages serve only maintainers, or their main
// tests are too long for the quick set, so they are not worth the time for compiling and linking them.
func leftToCI(pkg string) bool {
	folders := strings.Fields(`deploy/systemd harness/accept/archive harness/accept/browser harness/accept/calibration
		harness/accept/guards harness/accept/outputs harness/accept/addprotocol harness/accept/mistakes
		harness/accept/scrape harness/backend/ssh harness/backend/swarm harness/internal/backend/compose
		harness/internal/backend/python harness/measure/bench harness/measure/scale harness/tasks/containers
		harness/upkeep/mutants harness/upkeep/pictures harness/upkeep/publish harness/upkeep/release
		harness/upkeep/supply harness/upkeep/targets`)
	return slices.ContainsFunc(folders, func(folder string) bool { return strings.HasSuffix(pkg, "/"+folder) })
}

// test builds and vets the module, and runs the quick tests. In CI those of the programs run with the race detector,
// and no result comes from Go's test cache. Its last line counts the tests.
func test(ctx context.Context, out io.Writer) error {
	s := stages{out: out, larger: []string{"CI", "test:all"}}
	s.run("build and vet", func() error {
		// Only the programs that tests start are linked. The tests would otherwise write them at the same time.
		_, err := local.Build(ctx)
		if inCI() {
			return errors.Join(err, vet(ctx, out))
		}
		return errors.Join(err, vetWithoutBrowser(ctx, out))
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
		parts.programs.packages = slices.DeleteFunc(parts.programs.packages, leftToCI)
		rest.packages = slices.DeleteFunc(rest.packages, leftToCI)
		if !inCI() {
			parts.programs.cached = true
			return parts.programs.with(rest).run(ctx, out)
		}
		all, err = parts.programs.raced(ctx, out).run(ctx, out)
		more, errMore := rest.run(ctx, out)
		return all.update(more), errors.Join(err, errMore)
	})
	fmt.Fprintln(out, "\nThe quick set skips the tests that take long, or need containers or a browser:\n"+
		"go tool mage test:all runs them too.")
	text, err := json.Marshal(s.tests)
	s.errs = append(s.errs, err, os.MkdirAll(filepath.Dir(quickResults), 0o755), os.WriteFile(quickResults, text, 0o644))
	return s.conclude()
}
