package program

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"strconv"
	"syscall"
)

// shell returns a command that runs text in the shell. When ctx ends, it kills the shell and what the
// shell has started.
func shell(ctx context.Context, text string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "cmd")
	// cmd has its own rules for quotes. With /S it takes off the outer two and leaves the text as it is.
	cmd.SysProcAttr = &syscall.SysProcAttr{CmdLine: `cmd /S /C "` + text + `"`}
	cmd.Cancel = func() error {
		//nolint:noctx // ctx has ended
		return exec.Command("taskkill", "/T", "/F", "/PID", strconv.Itoa(cmd.Process.Pid)).Run()
	}
	return cmd
}

// handOver fails, because Windows has no cat. The node reads the pipe of a background job itself.
func handOver(*os.File, <-chan struct{}) error { return errors.ErrUnsupported }
