package supply

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"gossiprpc/harness/tasks/tools"
)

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
