package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"gossiprpc/harness/internal/support/tools"
	"gossiprpc/internal/needs"
)

// lessGC lets compiler and simulations collect garbage less often, which saves a fifth of their time.
const lessGC = "GOGC=400"

// The source of a package and its tests says to which suite it belongs.
var (
	needsBrowser = regexp.MustCompile(`(?m)^\s*needs\.Browser\(`)
	// concurrent matches a package that starts goroutines, uses sockets, or has tests in real time.
	concurrent = regexp.MustCompile(`(?m)^\s*go [\w.]+\(|\.(Go|AfterFunc)\(|"(net|net/http|testing/synctest)"$|` +
		`needs\.(Processes|Containers)\(`)
)

// suites has each package of the module in one part.
type suites struct {
	virtual  suite // they only calculate
	programs suite // node, monitor, provider, library and their shared packages, as far as they are concurrent
	lab      suite // the concurrent packages of the harness
	browser  suite // they cannot run beside containers, because Chromium stops loading when a network appears

	sources map[string][]byte // the text of each package's Go files
}

// newSuites returns the suites of the module.
func newSuites(ctx context.Context, flags ...string) (suites, error) {
	// The timeout is for the tests of one package, and allows for a busy machine. The caller's flags can override it.
	all := suite{flags: append([]string{"-timeout", "30m"}, flags...)}
	s := suites{all, all, all, all, map[string][]byte{}}
	s.virtual.env = []string{lessGC} // other tests measure the memory of programs
	const format = "{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}} {{.Dir}}{{end}}"
	listed, err := tools.Output(ctx, "go", "list", "-f", format, "./...")
	for line := range strings.Lines(listed) {
		pkg, dir, _ := strings.Cut(strings.TrimSpace(line), " ")
		source, errSource := sourceOf(dir)
		s.sources[pkg] = source
		part := &s.programs
		switch {
		case needsBrowser.Match(source):
			part = &s.browser
		case !concurrent.Match(source):
			part = &s.virtual
		case strings.Contains(pkg, "/harness/"):
			part = &s.lab
		}
		part.packages, err = append(part.packages, pkg), errors.Join(err, errSource)
	}
	return s, err
}

// sourceOf returns the text of all Go files in a folder. Like the go command, it ignores editors' hidden files.
func sourceOf(dir string) (source []byte, err error) {
	names, err := fs.Glob(os.DirFS(dir), "[^._]*.go")
	for _, name := range names {
		text, errText := os.ReadFile(filepath.Join(dir, name))
		source, err = append(source, text...), errors.Join(err, errText)
	}
	return source, err
}

// with returns the suite with the packages of others too.
func (s suite) with(others ...suite) suite {
	for _, other := range others {
		s.packages = slices.Concat(s.packages, other.packages)
	}
	return s
}

// runRaced runs the tests with the race detector, and then without it those that have called needs.NoRaceDetector.
func (s suite) runRaced(ctx context.Context, out io.Writer) (results, error) {
	all, err := s.raced(ctx, out).run(ctx, out)
	left := all.where(func(r result) bool { return r.LeftTo == needs.Unraced })
	s.env = append(slices.Clone(s.env), lessGC)
	more, errMore := s.each(ctx, out, left, 2)
	// A subtest is repeated with its whole test function. That is no second try for the other subtests.
	more = more.where(func(r result) bool {
		return r.Action == "fail" || slices.ContainsFunc(left, func(l result) bool { return l.contains(r.testName) })
	})
	return all.update(more), errors.Join(err, errMore)
}

// raced returns the suite with the race detector, if that works.
func (s suite) raced(ctx context.Context, out io.Writer) suite {
	if !hasRaceDetector(ctx) {
		fmt.Fprintln(out, "no C compiler here: the tests run without the race detector")
		return s
	}
	s.flags = slices.Concat(s.flags, []string{"-race"})
	return s
}

// hasRaceDetector reports whether to use the race detector. On Linux it needs a C compiler, which a machine with only
// Go lacks. CI fails without one.
func hasRaceDetector(ctx context.Context) bool {
	if runtime.GOOS == "darwin" || inCI() {
		return true
	}
	cc, err := tools.Output(ctx, "go", "env", "CC")
	cgo, errCgo := tools.Output(ctx, "go", "env", "CGO_ENABLED")
	_, errCC := exec.LookPath(strings.Fields(cc + " none")[0])
	return errors.Join(err, errCgo, errCC) == nil && cgo == "1"
}
