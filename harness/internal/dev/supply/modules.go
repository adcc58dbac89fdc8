package supply

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"gossiprpc/harness/internal/support/tools"
)

// Module is a module that code of this repository is compiled with.
type Module struct {
	Path, Version, Dir string
	Licences           []string
	Shipped            bool // used in the programs, and not only in tests and targets
}

// Modules returns the modules that the module in dir is compiled with, sorted by path. They
// include those that only tests and mage targets use. The error names every module with a
// licence that is not allowed.
func Modules(ctx context.Context, dir string, programs ...string) ([]Module, error) {
	found, err := deps(ctx, dir, nil, append([]string{"-test", "-tags", "mage", "tool", "./..."}, programs...)...)
	if err != nil {
		return nil, err
	}
	shipped, err := deps(ctx, dir, nil, programs...)
	if err != nil {
		return nil, err
	}
	var all []Module
	var failed error
	for path, m := range found {
		_, m.Shipped = shipped[path]
		if m.Licences, err = m.licences(); err != nil {
			failed = errors.Join(failed, fmt.Errorf("module %s: %w", path, err))
		}
		all = append(all, m)
	}
	slices.SortFunc(all, func(a, b Module) int { return strings.Compare(a.Path, b.Path) })
	return all, failed
}

func (m Module) licences() ([]string, error) {
	names, err := licenceOf(m.Dir)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if !slices.Contains(Allowed, name) && (m.Shipped || !slices.Contains(AllowedBeside, name)) {
			return names, fmt.Errorf("%w: %s, want one of %s; outside the programs also %s", ErrLicence, name,
				strings.Join(Allowed, ", "), strings.Join(AllowedBeside, ", "))
		}
	}
	return names, nil
}

// deps returns the modules of the given packages and of all their imports, by path. env is added to
// the environment, such as GOOS=windows.
func deps(ctx context.Context, dir string, env []string, packages ...string) (map[string]Module, error) {
	const format = "{{with .Module}}{{if not .Main}}{{.Path}} {{.Version}} {{.Dir}}{{end}}{{end}}"
	out, err := tools.OutputIn(ctx, dir, env, "go", append([]string{"list", "-deps", "-f", format}, packages...)...)
	if err != nil {
		return nil, err
	}
	found := map[string]Module{}
	for line := range strings.Lines(out) {
		path, rest, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		version, folder, _ := strings.Cut(rest, " ")
		found[path] = Module{Path: path, Version: version, Dir: folder}
	}
	return found, nil
}

// Texts returns the licences and notices of Go and of all modules in a program, as one text. Most of
// them must accompany every copy of the program. env is added to the environment, such as GOOS=windows.
func Texts(ctx context.Context, dir string, env []string, program string) ([]byte, error) {
	modules, err := deps(ctx, dir, env, program)
	if err != nil {
		return nil, err
	}
	root, err := tools.Output(ctx, "go", "env", "GOROOT")
	if err != nil {
		return nil, err
	}
	all := bytes.NewBufferString("This program contains these libraries.\n")
	if err := appendTexts(all, "The Go standard library", root); err != nil {
		return nil, err
	}
	for _, path := range slices.Sorted(maps.Keys(modules)) {
		m := modules[path]
		m.Shipped = true
		if _, err := m.licences(); err != nil {
			return nil, fmt.Errorf("module %s: %w", path, err)
		}
		if err := appendTexts(all, path+" "+m.Version, m.Dir); err != nil {
			return nil, err
		}
	}
	return all.Bytes(), nil
}

// appendTexts appends the licence and notice files of one folder, under a heading.
func appendTexts(all *bytes.Buffer, heading, dir string) error {
	files, err := filesOf(dir, "LICENSE", "LICENCE", "COPYING", "NOTICE", "PATENTS")
	for _, f := range files {
		fmt.Fprintf(all, "\n%s\n%s, %s\n\n%s\n", strings.Repeat("=", 72), heading, filepath.Base(f.path),
			strings.TrimSpace(f.text))
	}
	return err
}
