package grade

import (
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"

	"gossiprpc/harness/internal/backend/usernode"
)

// stranger returns the user that runs the submissions in a slot, or 0 if only root could change to another user. The
// number has no entry in /etc/passwd, so no other program runs as this user. Each slot needs a user of its own,
// because the kernel counts the limit of processes by user, across namespaces.
func stranger(slot int) int {
	if os.Geteuid() != 0 {
		return 0
	}
	return 60606 + slot
}

// oneThread keeps the Go runtime of the check, the monitor and our nodes from waking further threads for each call.
// [Confine] hides it from the submission.
const oneThread = "GOMAXPROCS=1"

// isolate gives a command a network of its own, without a way out, and processes of its own, which all end
// with it. Only root may do this everywhere: other users get a user namespace, if the system allows it.
//
// The command always gets a session of its own. Ctrl-C then reaches only this process, so an interruption cannot look
// like a result. A kernel with autogroups also shares the processors evenly among sessions.
func isolate(cmd *exec.Cmd, level isolation) {
	alone := &syscall.SysProcAttr{Setsid: true}
	cmd.SysProcAttr, cmd.Env = alone, append(cmd.Env, oneThread)
	if level == notIsolated {
		return
	}
	alone.Cloneflags = unix.CLONE_NEWNET | unix.CLONE_NEWPID | unix.CLONE_NEWIPC
	if level == ownFolders {
		alone.Cloneflags |= unix.CLONE_NEWNS
	}
	if os.Geteuid() != 0 {
		alone.Cloneflags |= unix.CLONE_NEWUSER
		alone.UidMappings = []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}}
		alone.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}}
	}
}

// raiseLoopback turns on the loopback device of a new network.
func raiseLoopback() error {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer unix.Close(socket)
	device, err := unix.NewIfreq("lo")
	if err != nil {
		return err
	}
	device.SetUint16(unix.IFF_UP | unix.IFF_RUNNING)
	if err := unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, device); err != nil {
		return fmt.Errorf("turn on the loopback device: %w", err)
	}
	return nil
}

// maxFile is the largest file that a submission may write, its log included.
const maxFile = 64 << 20

// confined returns a command for the shell that runs another one by [Confine].
func confined(self string, user, processes int, command string) string {
	return fmt.Sprintf("exec %s confine %d %d %s", usernode.Quote(self), user, processes, usernode.Quote(command))
}

// Confine runs a command in place of this process, as an ordinary user and under limits. args are the user,
// the number of processes and the command.
func Confine(args []string) error {
	if len(args) != 3 {
		return errors.New("confine is for gossiprpc itself")
	}
	user, err := strconv.Atoi(args[0])
	processes, err2 := strconv.Atoi(args[1])
	if err := errors.Join(err, err2); err != nil {
		return err
	}
	// The system ends submissions first when memory is short.
	if err := os.WriteFile("/proc/self/oom_score_adj", []byte("1000"), 0); err != nil {
		return err
	}
	for resource, most := range map[int]uint64{
		unix.RLIMIT_NPROC: uint64(min(max(processes, 1), math.MaxInt32)), unix.RLIMIT_FSIZE: maxFile, unix.RLIMIT_CORE: 0,
	} {
		if err := unix.Setrlimit(resource, &unix.Rlimit{Cur: most, Max: most}); err != nil {
			return fmt.Errorf("limit %d: %w", resource, err)
		}
	}
	if user > 0 {
		if err := errors.Join(syscall.Setgroups(nil), syscall.Setgid(user), syscall.Setuid(user)); err != nil {
			return fmt.Errorf("change to an ordinary user: %w", err)
		}
	}
	runtime.LockOSThread() // the next setting belongs to the thread that calls Exec
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return fmt.Errorf("keep the user: %w", err)
	}
	environ := slices.DeleteFunc(os.Environ(), func(v string) bool { return v == oneThread })
	// Temporary files go to the copy of the submission, which is removed in the end.
	environ = append(environ, "TMPDIR="+os.Getenv("HOME"))
	return syscall.Exec("/bin/sh", []string{"sh", "-c", args[2]}, environ)
}
