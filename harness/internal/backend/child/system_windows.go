package child

import (
	"errors"
	"os"
	"os/exec"
	"syscall"
)

// Signals that Windows does not have. Sending one returns an error that wraps errors.ErrUnsupported.
const (
	Stop     = syscall.Signal(0x13)
	Continue = syscall.Signal(0x12)
)

// killSiblings kills the processes that the guard's parent started after the guard. Older ones with
// the same parent id may be children of an earlier process that had this id.
const killSiblings = `$null = [Console]::In.ReadToEnd()
$guard = Get-CimInstance Win32_Process -Filter ('ProcessId=' + $PID)
Get-CimInstance Win32_Process -Filter ('ParentProcessId=' + $guard.ParentProcessId) |
  Where-Object CreationDate -gt $guard.CreationDate |
  ForEach-Object { Stop-Process -Force -Id $_.ProcessId }`

func newGuard() *exec.Cmd {
	cmd := exec.Command("powershell", "-NoProfile", "-Command", killSiblings) //nolint:noctx // it ends with this process
	join(cmd, nil)
	return cmd
}

const hasGroups = false

func signalGroup(int, os.Signal) error { return errors.ErrUnsupported }

// join puts the command into its own process group, so that a Ctrl-C at the terminal does not reach
// it.
func join(cmd *exec.Cmd, _ *os.Process) {
	cmd.SysProcAttr = &syscall.SysProcAttr{CreationFlags: syscall.CREATE_NEW_PROCESS_GROUP}
}
