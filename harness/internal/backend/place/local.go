package place

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"syscall"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/child"
)

// Here is the Place on this machine.
type Here struct {
	Folder string   // the run's folder
	Env    []string // environment of all processes
}

// Start implements [Place].
func (h *Here) Start(_ context.Context, c Command) (*Process, error) {
	out, err := appendTo(h.Path(c.Out))
	if err != nil {
		return nil, err
	}
	defer out.Close()
	log, err := appendTo(h.Path(c.Log))
	if err != nil {
		return nil, err
	}
	defer log.Close()
	cmd := exec.Command(c.Args[0], c.Args[1:]...) //nolint:noctx // a signal ends it
	cmd.Env, cmd.Stdout, cmd.Stderr = slices.Concat(h.Env, c.Env), out, log
	if c.Dir != "" {
		cmd.Dir = h.Path(c.Dir)
		if err := os.MkdirAll(cmd.Dir, 0o755); err != nil {
			return nil, err
		}
	}
	start := child.Start
	if c.Tree {
		start = child.StartTree
	}
	p, err := start(cmd)
	if err != nil {
		return nil, err
	}
	status := func() string { return p.ProcessState.String() }
	started := &Process{PID: p.Process.Pid, In: p.In, Ended: p.Ended, Status: status, signal: p.Signal}
	if runtime.GOOS == "linux" {
		started.InPath = fmt.Sprintf("/proc/%d/fd/0", started.PID)
	}
	return started, nil
}

var signals = map[Signal]os.Signal{
	Kill: os.Kill, Interrupt: os.Interrupt, Terminate: syscall.SIGTERM, Stop: child.Stop, Continue: child.Continue,
}

// Signal implements [Place].
func (*Here) Signal(s Signal, to ...*Process) (failed error) {
	for _, p := range to {
		switch err := p.signal(signals[s]); {
		case errors.Is(err, errors.ErrUnsupported):
			return fmt.Errorf("SIG%s: %w", s, harness.ErrUnsupported)
		case !errors.Is(err, os.ErrProcessDone) && !p.HasEnded():
			failed = errors.Join(failed, err)
		}
	}
	return failed
}

// Dial implements [Place].
func (*Here) Dial(ctx context.Context, hostport string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, "tcp", hostport)
}

// Path implements [Place].
func (h *Here) Path(file string) string { return filepath.Join(h.Folder, file) }

// Read implements [Place].
func (h *Here) Read(_ context.Context, file string) ([]byte, error) {
	content, err := os.ReadFile(h.Path(file))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return content, err
}

// Write implements [Place].
func (h *Here) Write(_ context.Context, file string, content []byte, mode fs.FileMode) error {
	file = h.Path(file)
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	if err := os.WriteFile(file+".new", content, mode); err != nil {
		return err
	}
	return os.Rename(file+".new", file)
}

// Fetch implements [Place]. The files are in the run's folder already.
func (*Here) Fetch(context.Context, string) error { return nil }

// Follow implements [Place].
func (*Here) Follow(context.Context, string, string) error { return nil }

// Lost implements [Place].
func (*Here) Lost() error { return nil }

// Ahead implements [Place].
func (*Here) Ahead() time.Duration { return 0 }
