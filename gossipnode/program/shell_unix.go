//go:build unix

package program

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"syscall"
	"time"
)

// shell returns a command that runs text in the shell. When ctx ends, it kills the shell and what the
// shell has started.
func shell(ctx context.Context, text string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "sh", "-c", text)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error {
		err := syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		if errors.Is(err, syscall.ESRCH) {
			return os.ErrProcessDone
		}
		return err
	}
	return cmd
}

// handOver gives the pipe of a background job to cat, which discards the output and ends with the job. The job can
// then print even after the node has ended. stopped is closed when the node's own reader has returned.
func handOver(pipe *os.File, stopped <-chan struct{}) error {
	if err := pipe.SetReadDeadline(time.Now()); err != nil {
		return err
	}
	<-stopped
	cat := exec.Command("cat") //nolint:noctx // it outlives the node
	cat.Stdin, cat.Dir = pipe, "/"
	cat.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Ctrl-C at the node must not reach it
	if err := cat.Start(); err != nil {
		return errors.Join(err, pipe.SetReadDeadline(time.Time{}))
	}
	go cat.Wait() //nolint:errcheck // only frees the process's entry
	return nil
}
