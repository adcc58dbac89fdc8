// Package tools keeps a released import path. Its code is in harness/internal/support/tools.
//
// Deprecated: It is a part of the harness, and gets no new names.
package tools

import (
	"context"
	"os/exec"

	moved "gossiprpc/harness/internal/support/tools"
)

// Output calls [moved.Output].
func Output(ctx context.Context, name string, args ...string) (string, error) {
	return moved.Output(ctx, name, args...)
}

// OutputIn calls [moved.OutputIn].
func OutputIn(ctx context.Context, dir string, env []string, name string, args ...string) (string, error) {
	return moved.OutputIn(ctx, dir, env, name, args...)
}

// OutputOf calls [moved.OutputOf].
func OutputOf(cmd *exec.Cmd) (string, error) {
	return moved.OutputOf(cmd)
}
