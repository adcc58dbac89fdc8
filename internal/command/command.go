// Package command has the code that the three commands share: common flags, signals, listening,
// metrics, recording, and reading a terminal.
package command

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"

	"gossiprpc/internal/config"
	"gossiprpc/internal/gossip"
)

// The exit codes that shells expect of a process that is ended by the loss of its terminal, and by Ctrl-C.
const (
	exitHungUp      = 129
	exitInterrupted = 130
)

// ErrTerminated is the cause of a context that SIGTERM has ended.
var ErrTerminated = errors.New("terminated")

// WithSignals returns a context that ends at the first SIGINT, SIGHUP or SIGTERM. One Ctrl-C is enough, and
// the process does not tell its peers, because the test cases use Ctrl-C to cause a failure. The returned
// function releases the signals and returns the exit code: 130 after SIGINT, 129 after SIGHUP, else 0.
func WithSignals(ctx context.Context) (context.Context, func() int) {
	hungUp, releaseHangUp := WithHangUp(ctx)
	interrupted, release := signal.NotifyContext(hungUp, os.Interrupt)
	ended, end := context.WithCancelCause(interrupted)
	terminated, releaseTerm := signal.NotifyContext(context.WithoutCancel(ctx), syscall.SIGTERM)
	context.AfterFunc(terminated, func() { end(ErrTerminated) })
	return ended, func() int {
		code := config.ExitOK
		switch {
		case ctx.Err() != nil:
		case hungUp.Err() != nil:
			code = exitHungUp
		case interrupted.Err() != nil:
			code = exitInterrupted
		}
		end(nil)
		releaseTerm()
		release()
		releaseHangUp()
		return code
	}
}

// WithHangUp returns a context that ends at SIGHUP, which a process gets when its terminal is closed. Under nohup the
// signal stays ignored.
func WithHangUp(ctx context.Context) (_ context.Context, release func()) {
	if signal.Ignored(syscall.SIGHUP) {
		return context.WithCancel(ctx)
	}
	return signal.NotifyContext(ctx, syscall.SIGHUP)
}

// Listen opens the port of the process self on host bind (empty: all addresses).
func Listen(ctx context.Context, bind string, self gossip.Address) (net.Listener, error) {
	at := net.JoinHostPort(gossip.Unbracket(bind), strconv.Itoa(self.Port()))
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", at)
	if err != nil {
		return nil, fmt.Errorf("listen for %s: %w", self, err)
	}
	return l, nil
}

// ProcessName returns a readable name of this process, which no other process on any machine has.
func ProcessName() string {
	host, err := os.Hostname()
	if err != nil {
		host = "an unknown host"
	}
	host = strings.Map(func(r rune) rune {
		if r < ' ' || r > '~' {
			return '?'
		}
		return r
	}, host)
	return fmt.Sprintf("process %d on %.64s (%08x)", os.Getpid(), host, rand.Uint32())
}

// pasted removes what a line may have from a web page or from the beginning of a file.
var pasted = strings.NewReplacer("\u00a0", " ", "\ufeff", "")

// Lines returns a channel with the lines of r, without surrounding white space. The channel is
// closed at the end of r, or after the first line that is read once ctx has ended. Reading from a
// terminal cannot be interrupted, so the goroutine may outlive ctx until then.
//
// If r is a terminal and the process is in the background, Lines says so on stderr, and waits until
// the process may read the terminal. Ctrl-D at a terminal ends only the line.
func Lines(ctx context.Context, r io.Reader, stderr io.Writer) <-chan string {
	lines := make(chan string)
	r = openConsole(ctx, r, stderr)
	go func() {
		defer close(lines)
		for s := bufio.NewScanner(r); s.Scan(); {
			select {
			case lines <- strings.TrimSpace(pasted.Replace(s.Text())):
			case <-ctx.Done():
				return
			}
		}
	}()
	return lines
}
