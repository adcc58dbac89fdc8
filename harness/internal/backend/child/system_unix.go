//go:build unix

package child

import (
	"errors"
	"os"
	"os/exec"
	"syscall"
)

// Signals that pause a process and resume it.
const (
	Stop     = syscall.SIGSTOP
	Continue = syscall.SIGCONT
)

// newGuard returns a guard that leads a process group. When its input is closed, it kills the whole
// group. It ignores SIGHUP, which the kernel sends to the group when this process ends while a
// child is paused. It closes its output as soon as it ignores these signals.
func newGuard() *exec.Cmd {
	//nolint:noctx // it ends with this process
	cmd := exec.Command("sh", "-c", "trap '' HUP INT TERM; exec >&-; read line; kill -KILL 0")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	return cmd
}

// hasGroups says that a signal can be sent to a process group.
const hasGroups = true

// signalGroup sends a signal to all processes of a group.
func signalGroup(leader int, s os.Signal) error {
	err := syscall.Kill(-leader, s.(syscall.Signal))
	if errors.Is(err, syscall.ESRCH) {
		return os.ErrProcessDone
	}
	return err
}

// join makes a command start in the guard's process group. The child joins the group before it
// closes its copy of the guard's input, so the guard kills every child.
func join(cmd *exec.Cmd, guard *os.Process) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pgid: guard.Pid}
}
