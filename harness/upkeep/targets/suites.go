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

	"gossiprpc/harness/backend/local"
	"gossiprpc/harness/tasks/tools"
)

// lessGC lets compiler and simulations collect garbage less often, which saves a fifth of their time.
const lessGC = "GOGC=400"

// simulating are packages that import context or sync, but only calculate in virtual time. They would take ten times
// as long with the race detector. The tests of harness/measure run simulations side by side with it.
var simulating = strings.Fields(`docs/tutorial gossipnode/protocol harness harness/accept/calibration harness/exam
	harness/accept/cases harness/faults harness/faults/chaos harness/faults/small harness/measure/advise
	harness/measure/figures harness/sim harness/sim/claims harness/sim/truth harness/upkeep/mutants`)

// suites has each package of the module in one part.
type suites struct {
	virtual  suite // they only calculate
	programs suite // node, monitor, provider, library and their shared packages, as far as they are concurrent
	lab      suite // the concurrent packages of the harness
	browser  suite // they cannot run beside containers, because Chromium stops loading when a network appears
}

// newSuites returns the suites of the module. A package is concurrent if it or its tests import a package for that.
func newSuites(ctx context.Context, flags ...string) (suites, error) {
	// The timeout is for the tests of one package, and allows for a busy machine.
	all := suite{flags: slices.Concat(flags, []string{"-timeout", "30m"})}
	s := suites{all, all, all, all}
	s.virtual.env = []string{lessGC} // other tests measure the memory of programs
	listed, err := tools.Output(ctx, "go", "list", "-f", `{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}} `+
		`{{join .Imports " "}} {{join .TestImports " "}} {{join .XTestImports " "}}{{end}}`, "./...")
	for line := range strings.Lines(listed) {
		words := strings.Fields(line)
		_, folder, _ := strings.Cut(words[0], "/")
		part := &s.programs
		switch {
		case slices.Contains(words, "github.com/chromedp/chromedp"):
			part = &s.browser
		case slices.Contains(simulating, folder) || !slices.ContainsFunc(words, isForConcurrency):
			part = &s.virtual
		case strings.HasPrefix(folder, "harness/") || folder == "nodes":
			part = &s.lab
		}
		part.packages = append(part.packages, words[0])
	}
	return s, err
}

func isForConcurrency(pkg string) bool {
	return slices.Contains(strings.Fields("context net net/http os/exec sync sync/atomic testing/synctest"), pkg)
}

// with returns the suite with the packages of others too.
func (s suite) with(others ...suite) suite {
	for _, other := range others {
		s.packages = slices.Concat(s.packages, other.packages)
	}
	return s
}

// raced returns the suite with the race detector, if that works. On Linux it needs a C compiler, which a machine with
// only Go lacks. CI fails without one.
func (s suite) raced(ctx context.Context, out io.Writer) suite {
	if runtime.GOOS != "darwin" && !inCI() {
		cc, err := tools.Output(ctx, "go", "env", "CC")
		cgo, errCgo := tools.Output(ctx, "go", "env", "CGO_ENABLED")
		_, errCC := exec.LookPath(strings.Fields(cc + " none")[0])
		if errors.Join(err, errCgo, errCC) != nil || cgo != "1" {
			fmt.Fprintln(out, "no C compiler here: the tests run without the race detector")
			return s
		}
	}
	s.flags = slices.Concat(s.flags, []string{"-race"})
	return s
}

// quickResults is the file in which test leaves its results for test:ci.
const quickResults = "runs/quick-tests.json"

// test builds and vets everything, and runs the quick tests. In CI those of the programs run with the race
// detector. Its last line counts the tests.
func test(ctx context.Context, out io.Writer) error {
	s := stages{out: out, larger: []string{"CI", "test:all"}}
	s.run("build and vet", func() error {
		// Only the programs that tests start are linked. The tests would otherwise write them at the same time.
		err := command(ctx, out, []string{lessGC}, "go", "build", "-buildmode=archive", "./...")
		_, errPrograms := local.Build(ctx)
		return errors.Join(err, errPrograms, vet(ctx, out))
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
