package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"gossiprpc/harness/backend/local"
	"gossiprpc/harness/tasks"
	"gossiprpc/harness/tasks/terminal"
	"gossiprpc/harness/tasks/tools"
)

// build compiles all packages for each operating system that the project supports. It keeps
// the programs for this system and prints their folder.
func build(ctx context.Context, out io.Writer) error {
	for _, system := range []string{"linux", "darwin", "windows"} {
		if err := command(ctx, out, []string{"GOOS=" + system, "CGO_ENABLED=0"}, "go", "build", "./..."); err != nil {
			return err
		}
	}
	dir, err := local.Build(ctx)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "monitor, provider and gossipnode are in %s\n", dir)
	return nil
}

func vet(ctx context.Context, out io.Writer) error {
	return errors.Join(
		command(ctx, out, nil, "go", "vet", "./..."),
		command(ctx, out, nil, "go", "vet", "-tags", "mage", "."),
	)
}

// tidy returns an error if go.mod or go.sum is not tidy.
func tidy(ctx context.Context, out io.Writer) error {
	return command(ctx, out, nil, "go", "mod", "tidy", "-diff")
}

const lintVersion = "2.15.0"

// lint runs golangci-lint, and builds it first if this machine has none. It is not a tool in
// go.mod because it would bring 399 modules with it.
func lint(ctx context.Context, out io.Writer) error {
	linter := installedLinter(ctx)
	if linter == "" {
		linter = ownLinter()
		fmt.Fprintf(out, "building golangci-lint %s, which takes some minutes, once\n", lintVersion)
		if err := command(ctx, out, []string{"GOBIN=" + filepath.Dir(linter)}, "go", "install",
			"github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v"+lintVersion); err != nil {
			return err
		}
	}
	return command(ctx, out, nil, linter, "run", "./...")
}

// ownLinter is the path of the linter that lint builds.
func ownLinter() string {
	name := "golangci-lint"
	if runtime.GOOS == "windows" {
		name += ".exe"
	}
	return filepath.Join(toolFolder(), lintVersion, name)
}

// installedLinter returns the path of a linter of the right version, or "" if there is none.
func installedLinter(ctx context.Context) string {
	own := ownLinter()
	name, candidates := filepath.Base(own), []string{own}
	if gopath, err := tools.Output(ctx, "go", "env", "GOPATH"); err == nil {
		candidates = append(candidates, filepath.Join(gopath, "bin", name))
	}
	if found, err := exec.LookPath(name); err == nil {
		candidates = append(candidates, found)
	}
	for _, c := range candidates {
		if v, err := tools.Output(ctx, c, "version", "--short"); err == nil && strings.Contains(v, lintVersion) {
			return c
		}
	}
	return ""
}

// test runs the quick checks: build, vet, lint, and all tests that need no containers, no browser
// and no minutes. It leaves the tests of harness/upkeep to test:all. Its last line counts the tests.
func test(ctx context.Context, out io.Writer) error {
	var t testCounts
	s := stages{out: out}
	s.run("build and vet", func() error {
		return errors.Join(command(ctx, out, nil, "go", "build", "./..."), vet(ctx, out))
	})
	s.run("lint", func() error { return lint(ctx, out) })
	s.run("quick tests", func() error {
		packages, err := packagesBut(ctx, func(name string) bool { return strings.Contains(name, "/harness/upkeep/") })
		if err != nil {
			return err
		}
		t, err = goTest(ctx, out, ".", nil, []string{"-short", "-vet=off"}, packages...)
		return err
	})
	if t.skipped > 0 {
		fmt.Fprintln(out, "\nskipped tests need containers, a browser, minutes, or what this machine lacks: "+
			"go tool mage test:all")
	}
	return s.conclude(terminal.On(out), t)
}

// stages runs the parts of a check one after the other, even if earlier ones have failed, and
// records how long each takes.
type stages struct {
	out  io.Writer
	errs []error
	took []string
}

func (s *stages) run(name string, do func() error) {
	fmt.Fprintf(s.out, "\n== %s\n", name)
	began := time.Now()
	s.errs = append(s.errs, do())
	s.took = append(s.took, fmt.Sprintf("%s %v", name, time.Since(began).Round(time.Second)))
}

// conclude prints how long each stage took, the failures, and the counts. It returns an error if
// anything has failed.
func (s *stages) conclude(screen *terminal.Screen, t testCounts) error {
	fmt.Fprint(screen, screen.Fill(fmt.Sprintf("\ntook: %s\n", strings.Join(s.took, ", ")), 2))
	err := errors.Join(s.errs...)
	if err == nil && t.failed > 0 {
		err = errors.New("not all have passed")
	}
	if err == nil && t.passed == 0 {
		err = errors.New("nothing was tested")
	}
	for _, f := range t.unsteady {
		fmt.Fprintf(s.out, "passed only at the second try: %v", f)
	}
	for _, f := range t.failures {
		fmt.Fprintf(s.out, "failed: %v", f)
	}
	if err != nil {
		fmt.Fprintf(s.out, "FAILED: %v\n", err)
	}
	fmt.Fprintf(s.out, "%d passed, %d failed, %d skipped\n", t.passed, t.failed, t.skipped)
	if err != nil {
		return tasks.Failed("%w", err) // also if a stage has exit code 2
	}
	return nil
}
