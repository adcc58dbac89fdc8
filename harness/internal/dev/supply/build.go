package supply

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"gossiprpc/harness/internal/support/tools"
)

// ErrDiffers is wrapped if two builds of the same source differ.
var ErrDiffers = errors.New("two builds differ")

// Reproducible builds packages of the module in dir twice, and compares the programs. The
// second build uses a copy in another folder and an empty build cache. sources are the files
// and folders that the build needs.
func Reproducible(ctx context.Context, dir string, sources, packages []string) (err error) {
	work, err := os.MkdirTemp("", "gossip-reproducible-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(work)) }()
	moved := filepath.Join(work, "elsewhere", "source")
	for _, s := range sources {
		if err := copyTree(filepath.Join(moved, s), filepath.Join(dir, s)); err != nil {
			return err
		}
	}
	first, second := filepath.Join(work, "first"), filepath.Join(work, "second")
	if err := build(ctx, dir, first, packages); err != nil {
		return err
	}
	if err := build(ctx, moved, second, packages, "GOCACHE="+filepath.Join(work, "cache")); err != nil {
		return err
	}
	return same(first, second)
}

// copyTree copies a file or a folder.
func copyTree(to, from string) error {
	info, err := os.Stat(from)
	if err != nil {
		return err
	}
	if info.IsDir() {
		return os.CopyFS(to, os.DirFS(from))
	}
	text, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
		return err
	}
	return os.WriteFile(to, text, 0o644)
}

func build(ctx context.Context, dir, out string, packages []string, env ...string) error {
	flags := []string{"build", "-trimpath", "-buildvcs=false", "-ldflags", "-s -w", "-o", out + "/"}
	_, err := tools.OutputIn(ctx, dir, append(env, "CGO_ENABLED=0"), "go", append(flags, packages...)...)
	return err
}

// same returns an error if the programs in two folders differ.
func same(first, second string) error {
	entries, err := os.ReadDir(first)
	if err != nil {
		return err
	}
	var failed error
	for _, e := range entries {
		a, errA := os.ReadFile(filepath.Join(first, e.Name()))
		b, errB := os.ReadFile(filepath.Join(second, e.Name()))
		if err := errors.Join(errA, errB); err != nil {
			return err
		}
		if !bytes.Equal(a, b) {
			failed = errors.Join(failed, fmt.Errorf("%w: %s", ErrDiffers, e.Name()))
		}
	}
	if len(entries) == 0 {
		return fmt.Errorf("no programs in %s", first)
	}
	return failed
}
