package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"gossiprpc/harness/tasks/tools"
)

// quickResults is the file in which test leaves its results for test:ci.
const quickResults = "runs/quick-tests.json"

// test builds and vets everything, and runs the quick tests. In CI they run with the race detector. Its last line
// counts the tests.
func test(ctx context.Context, out io.Writer) error {
	s := stages{out: out}
	s.run("build and vet", func() error {
		return errors.Join(command(ctx, out, []string{lessGC}, "go", "build", "./..."), vet(ctx, out))
	})
	s.test("quick tests", func() (all results, err error) {
		// Many tests wait for sockets and processes, so more packages run at a time than there are processors.
		both, err := newSuites(ctx, out, inCI(), "-short", "-p", strconv.Itoa(2*runtime.NumCPU()))
		if err != nil {
			return nil, err
		}
		if !slices.Contains(both.concurrent.flags, "-race") {
			both.concurrent.packages = append(both.concurrent.packages, both.sequential.packages...)
			return both.concurrent.run(ctx, out)
		}
		all, err = both.concurrent.run(ctx, out)
		more, errMore := both.sequential.run(ctx, out)
		return all.update(more), errors.Join(err, errMore)
	})
	fmt.Fprintln(out, "\nThe quick set skips the tests that take long, or need containers or a browser:\n"+
		"go tool mage test:all runs them too.")
	text, err := json.Marshal(s.tests)
	s.errs = append(s.errs, err, os.MkdirAll(filepath.Dir(quickResults), 0o755), os.WriteFile(quickResults, text, 0o644))
	return s.conclude()
}

// lessGC lets compiler and simulations collect garbage less often, which saves a fifth of their time.
const lessGC = "GOGC=400"

// simulating are packages that import context or sync, but only calculate in virtual time. They would take ten times
// as long with the race detector. The tests of harness/measure run simulations side by side with it.
var simulating = strings.Fields(`docs/tutorial harness/faults harness/faults/chaos harness/faults/small
	harness/measure/figures harness/sim harness/sim/claims harness/sim/truth harness/upkeep/mutants`)

// suites has the module's packages in two parts. Only the first one can have the race detector.
type suites struct{ concurrent, sequential suite }

// newSuites returns the suites of the module. A package is concurrent if it or its tests import a package for that.
func newSuites(ctx context.Context, out io.Writer, race bool, flags ...string) (suites, error) {
	// The timeout is for the tests of one package, and allows for a busy machine.
	all := suite{env: []string{lessGC}, flags: append(flags, "-timeout", "30m")}
	s := suites{all, all}
	if race {
		s.concurrent.flags = slices.Concat(all.flags, raceFlag(ctx, out))
	}
	listed, err := tools.Output(ctx, "go", "list", "-f", `{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}} `+
		`{{join .Imports " "}} {{join .TestImports " "}} {{join .XTestImports " "}}{{end}}`, "./...")
	for line := range strings.Lines(listed) {
		imports := strings.Fields(line)
		_, folder, _ := strings.Cut(imports[0], "/")
		part := &s.sequential
		if !slices.Contains(simulating, folder) && slices.ContainsFunc(imports, isForConcurrency) {
			part = &s.concurrent
		}
		part.packages = append(part.packages, imports[0])
	}
	return s, err
}

func isForConcurrency(pkg string) bool {
	return slices.Contains(strings.Fields("context net net/http os/exec sync sync/atomic testing/synctest"), pkg)
}

// raceFlag returns -race if the race detector works. On Linux it needs a C compiler, which a
// machine with only Go lacks.
func raceFlag(ctx context.Context, out io.Writer) []string {
	if runtime.GOOS != "darwin" {
		cc, err := tools.Output(ctx, "go", "env", "CC")
		cgo, errCgo := tools.Output(ctx, "go", "env", "CGO_ENABLED")
		_, errCC := exec.LookPath(strings.Fields(cc + " none")[0])
		if errors.Join(err, errCgo, errCC) != nil || cgo != "1" {
			fmt.Fprintln(out, "no C compiler here: the tests run without the race detector")
			return nil
		}
	}
	return []string{"-race"}
}
