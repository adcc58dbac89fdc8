package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"gossiprpc/harness/internal/backend/image"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/dev/supply"
)

// programs are the packages in the container image.
var programs = []string{"./monitor", "./provider", "./gossipnode"}

// licences lists all modules with their licences. It returns an error if a licence is not
// allowed.
func licences(ctx context.Context, out io.Writer) error {
	modules, err := supply.Modules(ctx, ".", programs...)
	for _, m := range modules {
		where := map[bool]string{true: "in the programs", false: "not in them"}[m.Shipped]
		fmt.Fprintf(out, "%-16s %-15s %s %s\n", strings.Join(m.Licences, "+"), where, m.Path, m.Version)
	}
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "%d modules; allowed licences: %s, and outside the programs also %s\n", len(modules),
		strings.Join(supply.Allowed, ", "), strings.Join(supply.AllowedBeside, ", "))
	return nil
}

// bill writes a bill of materials for the three programs to a file.
func bill(ctx context.Context, out io.Writer, file string) (err error) {
	modules, err := supply.Modules(ctx, ".", programs...)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "gossip-bill-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	args := append([]string{"build", "-trimpath", "-o", dir + string(filepath.Separator)}, programs...)
	if err := command(ctx, out, []string{"CGO_ENABLED=0"}, "go", args...); err != nil {
		return err
	}
	built, err := filepath.Glob(filepath.Join(dir, "*"))
	if err != nil {
		return err
	}
	f, err := os.Create(file)
	if err != nil {
		return err
	}
	if err := errors.Join(supply.WriteBill(f, modules, built...), f.Close()); err != nil {
		return err
	}
	fmt.Fprintf(out, "%s is a bill of materials of %d programs\n", file, len(built))
	return nil
}

// reproducible builds the programs twice, in different folders, and compares them.
func reproducible(ctx context.Context, out io.Writer) error {
	fmt.Fprintln(out, "building monitor, provider and gossipnode twice, once from nothing (a minute or more)")
	if err := supply.Reproducible(ctx, ".", image.Sources, programs); err != nil {
		return err
	}
	fmt.Fprintln(out, "both builds have the same bytes")
	return nil
}

// vulnerabilities runs govulncheck. If the program or its database is not available, the
// error says that the result is unknown.
func vulnerabilities(ctx context.Context, out io.Writer) error {
	const unknown = "cannot check for known vulnerabilities: %w"
	path, err := exec.LookPath("govulncheck")
	if err != nil {
		return commands.Unknown(unknown, err)
	}
	err = command(ctx, out, nil, path, "./...")
	const found = 3 // govulncheck's exit code
	switch ended, ok := errors.AsType[*exec.ExitError](err); {
	case err == nil:
		return nil
	case ok && ended.ExitCode() == found:
		return commands.Failed("govulncheck has found vulnerabilities")
	}
	return commands.Unknown(unknown, err)
}
