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
	"strconv"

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
			parts.programs.cached = true
			return parts.programs.with(rest).run(ctx, out)
		}
		all, err = parts.programs.runRaced(ctx, out)
		more, errMore := rest.run(ctx, out)
		return all.update(more), errors.Join(err, errMore)
	})
	fmt.Fprintln(out, "\nThe quick set skips the tests that take long, or need containers or a browser:\n"+
		"go tool mage test:all runs them too.")
	text, err := json.Marshal(s.tests)
	s.errs = append(s.errs, err, os.MkdirAll(filepath.Dir(quickResults), 0o755), os.WriteFile(quickResults, text, 0o644))
	return s.conclude()
}
