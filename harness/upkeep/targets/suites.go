package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"runtime"
	"slices"
	"strings"

	"gossiprpc/harness/internal/support/tools"
)

// lessGC lets compiler and simulations collect garbage less often, which saves a fifth of their time.
const lessGC = "GOGC=400"

// chromedp is the package that drives the browser.
const chromedp = "github.com/chromedp/chromedp"

// simulating are packages that import context or sync, but only calculate in virtual time. They would take ten times
// as long with the race detector. The tests of harness/measure run simulations side by side with it.
var simulating = strings.Fields(`docs/tutorial gossipnode/protocol harness harness/accept/calibration harness/exam
	harness/accept/cases harness/faults harness/faults/chaos harness/faults/small harness/measure/advise
	harness/measure/figures harness/sim harness/sim/claims harness/sim/truth harness/upkeep/mutants
	harness/accept/mistakes harness/internal/model/audit`)

// suites has each package of the module in one part.
type suites struct {
	virtual  suite // they only calculate
	programs suite // node, monitor, provider, library and their shared packages, as far as they are concurrent
	lab      suite // the concurrent packages of the harness
	browser  suite // they cannot run beside containers, because Chromium stops loading when a network appears
}

// newSuites returns the suites of the module. A package is concurrent if it or its tests import a package for that.
func newSuites(ctx context.Context, flags ...string) (suites, error) {
	// The timeout is for the tests of one package, and allows for a busy machine. The caller's flags can override it.
	all := suite{flags: append([]string{"-timeout", "30m"}, flags...)}
	s := suites{all, all, all, all}
	s.virtual.env = []string{lessGC} // other tests measure the memory of programs
	listed, err := tools.Output(ctx, "go", "list", "-f", `{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}} `+
		`{{join .Imports " "}} {{join .TestImports " "}} {{join .XTestImports " "}}{{end}}`, "./...")
	for line := range strings.Lines(listed) {
		words := strings.Fields(line)
		_, folder, _ := strings.Cut(words[0], "/")
		part := &s.programs
		switch {
		case slices.Contains(words, chromedp):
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
