package command

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/alecthomas/kong"

	"gossiprpc/internal/config"
	"gossiprpc/internal/spool"
)

// StopTimeout is how long a command may run on after a signal. With [spool.Patience] it stays below the 10 s after
// which Docker kills a process.
const StopTimeout = 5 * time.Second

// RuntimeError is an error that is not a usage error, such as a port that is taken.
type RuntimeError struct{ Err error }

func (f RuntimeError) Error() string { return f.Err.Error() }

// Unwrap returns the error itself.
func (f RuntimeError) Unwrap() error { return f.Err }

// Program is a command that runs as a service.
type Program struct {
	Name, Description string
	Flags             any // points to the kong struct that gets the settings
	Options           []kong.Option
	// Run runs until ctx ends. Its writers never wait and never fail. Any error except a [RuntimeError] is a usage error.
	Run func(ctx context.Context, stdout, stderr io.Writer) error
}

// Main reads the settings, and runs the program until it returns or the first signal ends it. Main prints the
// program's error, and returns the exit code. If the program ends by itself and without an error, Main waits until its
// output has been read, or until a signal.
func (p Program) Main(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	if refuseKey(p.Name, args, stderr) {
		return config.ExitWrongUse
	}
	var warnings bytes.Buffer // stderr may hang or be closed, so they wait for its queue
	if code, done := config.Parse(p.Flags, p.Name, p.Description, args, stdout, &warnings, p.Options...); done {
		fmt.Fprint(stderr, &warnings)
		return code
	}
	// From here on a write to a closed pipe fails, and does not end the process. With signal.Ignore, hooks would
	// ignore SIGPIPE too.
	broken := make(chan os.Signal, 1)
	signal.Notify(broken, syscall.SIGPIPE)
	defer signal.Stop(broken)
	stdout, stderr, finish := spool.Streams(stdout, stderr)
	if warnings.Len() > 0 {
		fmt.Fprint(stderr, &warnings)
	}

	ctx, ended := WithSignals(ctx)
	err := p.runBounded(ctx, stdout, stderr)
	waiting, hurry := context.WithCancel(ctx)
	defer hurry()
	if err != nil {
		fmt.Fprintf(stderr, "%s: %v\n", config.Called(p.Name), err)
		hurry() // a reader that hangs must not keep a supervisor from restarting the process
	}
	finish(waiting) // while a second signal is still caught
	switch code := ended(); {
	case err == nil:
		return code
	case errors.As(err, new(RuntimeError)):
		return config.ExitFailed
	}
	return config.ExitWrongUse
}

// runBounded calls Run, and waits for it at most StopTimeout after ctx has ended. A write to a disk that hangs
// cannot be interrupted.
func (p Program) runBounded(ctx context.Context, stdout, stderr io.Writer) error {
	done := make(chan error, 1)
	go func() { done <- p.Run(ctx, stdout, stderr) }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
	}
	select {
	case err := <-done:
		return err
	case <-time.After(StopTimeout):
		return RuntimeError{fmt.Errorf("the stop has taken over %v, so the last results or records may be missing: "+
			"a disk may hang", StopTimeout)}
	}
}
