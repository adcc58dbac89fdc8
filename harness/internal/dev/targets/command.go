package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// command runs a program in the module's root and writes its output to out.
func command(ctx context.Context, out io.Writer, env []string, name string, args ...string) error {
	if err := ctx.Err(); err != nil { // after an interruption, do not announce the remaining commands
		return err
	}
	fmt.Fprintf(out, "$ %s\n", strings.Join(slices.Concat(env, []string{name}, args), " "))
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Env = append(os.Environ(), env...)
	cmd.Stdout, cmd.Stderr = out, out
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s %s: %w", name, strings.Join(args, " "), err)
	}
	return nil
}

// toolFolder returns the folder for tools that are not part of the module.
func toolFolder() string {
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}
	return filepath.Join(cache, "gossiprpc", "tools")
}
