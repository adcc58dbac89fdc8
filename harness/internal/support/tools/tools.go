// Package tools runs programs that the harness needs, such as go and docker.
package tools

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
)

// Output runs a program and returns its standard output without the space around it. The error
// names the command and has what it wrote to standard error.
func Output(ctx context.Context, name string, args ...string) (string, error) {
	return OutputOf(exec.CommandContext(ctx, name, args...))
}

// OutputIn is Output for a program that runs in dir. env is added to the environment, such as GOOS=windows.
func OutputIn(ctx context.Context, dir string, env []string, name string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), env...)
	return OutputOf(cmd)
}

// OutputOf is Output for a command that the caller has prepared.
func OutputOf(cmd *exec.Cmd) (string, error) {
	text, err := cmd.Output()
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) && len(exit.Stderr) > 0 {
		err = fmt.Errorf("%w: %s", err, bytes.TrimSpace(exit.Stderr))
	}
	if err != nil {
		err = fmt.Errorf("%s: %w", strings.Join(cmd.Args, " "), err)
	}
	return string(bytes.TrimSpace(text)), err
}
