package main

import (
	"context"
	"errors"
	"fmt"
	"go/version"
	"io"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/support/tools"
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
	return errors.Join(command(ctx, out, []string{lessGC}, "go", "vet", "./..."),
		command(ctx, out, nil, "go", "vet", "-tags", "mage", "."))
}

// quickVet is like vet. But outside CI, a Go that is newer than that of go.mod only shows its findings. Each release
// of Go adds checks to vet, and these must not break the README's test command.
func quickVet(ctx context.Context, out io.Writer) error {
	found := vet(ctx, out)
	if found == nil || inCI() {
		return found
	}
	oldest, err := tools.OutputIn(ctx, ".", []string{"GOWORK=off"}, "go", "list", "-m", "-f", "go{{.GoVersion}}")
	used, _, _ := strings.Cut(runtime.Version(), " ") // a distribution may add its name
	if err != nil || version.Compare(version.Lang(used), version.Lang(oldest)) <= 0 {
		return errors.Join(found, err)
	}
	// Vet also fails for code that does not compile, and only vet reads the packages that no test imports.
	if err := command(ctx, out, []string{lessGC}, "go", "build", "./..."); err != nil {
		return err
	}
	fmt.Fprintf(out, "note: %s is newer than the Go of go.mod, so vet's findings fail only in CI\n", used)
	return nil
}

// tidy returns an error if go.mod or go.sum is not tidy.
func tidy(ctx context.Context, out io.Writer) error {
	return command(ctx, out, nil, "go", "mod", "tidy", "-diff")
}

// modernized returns an error if go fix would change the code.
func modernized(ctx context.Context, out io.Writer) error {
	if err := command(ctx, out, []string{lessGC}, "go", "fix", "-diff", "./..."); err != nil {
		return fmt.Errorf("%w: run go fix ./... to apply the changes", err)
	}
	return nil
}

const lintVersion = "2.16.0"

// lint checks that go fix has nothing to do, and runs golangci-lint, which it builds first if this machine has none.
// The linter is not a tool in go.mod because it would bring 399 modules with it.
func lint(ctx context.Context, out io.Writer) error {
	linter := installedLinter(ctx)
	if linter == "" {
		linter = ownLinter()
		fmt.Fprintf(out, "building golangci-lint %s, which takes some minutes, once\n", lintVersion)
		if err := command(ctx, out, []string{lessGC, "GOBIN=" + filepath.Dir(linter)}, "go", "install", "-ldflags=-s -w",
			"github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v"+lintVersion); err != nil {
			return err
		}
	}
	return errors.Join(modernized(ctx, out), command(ctx, out, nil, linter, "run", "./..."))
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
		if v, err := tools.Output(ctx, c, "version"); err == nil && linterFits(v, runtime.Version()) {
			return c
		}
	}
	return ""
}

// linterFits reports whether a linter that describes itself so has the right version, and can check code with the
// given Go. It cannot read the standard library of a newer Go than the one that has built it.
func linterFits(description, goVersion string) bool {
	_, rest, found := strings.Cut(description, lintVersion+" built with ")
	builder, _, _ := strings.Cut(rest, " ")
	goVersion, _, _ = strings.Cut(goVersion, " ") // a distribution may add its name
	return found && version.Compare(version.Lang(builder), version.Lang(goVersion)) >= 0
}
