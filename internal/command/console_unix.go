//go:build unix

package command

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
	"golang.org/x/term"
)

// lookForTerminal is the interval in which a background process checks whether it may read again.
const lookForTerminal = 250 * time.Millisecond

const howToStop = "\nCtrl-D does not end the program: type stop, or press Ctrl-C\n"

// console is a terminal that the process may lose to the shell, as after "monitor &".
type console struct {
	terminal *os.File
	stderr   io.Writer
	told     bool // the process has said that it runs without a console
	ended    <-chan struct{}
}

// openConsole returns a reader of r that does not stop the process while it is in the background.
// It ends with ctx only while it waits for the terminal.
func openConsole(ctx context.Context, r io.Reader, stderr io.Writer) io.Reader {
	f, ok := r.(*os.File)
	if !ok || !term.IsTerminal(int(f.Fd())) {
		return r
	}
	// By default this signal stops a background process that reads the terminal. If it is ignored,
	// the read fails with EIO.
	signal.Ignore(syscall.SIGTTIN)
	return &console{terminal: f, stderr: stderr, ended: ctx.Done()}
}

// Read reads the terminal. After Ctrl-D, and after the process has been in the background, it returns an empty line,
// which shows the menu again.
func (c *console) Read(b []byte) (int, error) {
	n, err := c.terminal.Read(b)
	if errors.Is(err, io.EOF) && c.waitsForLines() {
		// The hint goes to the terminal if that is open for writing, because stderr may be a log file.
		if _, err := io.WriteString(c.terminal, howToStop); err != nil {
			fmt.Fprint(c.stderr, howToStop)
		}
		return copy(b, "\n"), nil
	}
	if !errors.Is(err, syscall.EIO) {
		return n, err
	}
	if !c.told {
		c.told = true
		fmt.Fprintln(c.stderr, "running in the background without a console; the shell's fg brings it back")
	}
	for look := time.NewTicker(lookForTerminal); ; {
		switch group, err := unix.IoctlGetInt(int(c.terminal.Fd()), unix.TIOCGPGRP); {
		case err != nil: // the terminal is gone
			return 0, io.EOF
		case group == unix.Getpgrp():
			return copy(b, "\n"), nil
		}
		select {
		case <-look.C:
		case <-c.ended:
			return 0, io.EOF
		}
	}
}

// waitsForLines reports whether the terminal is still there, and in canonical mode. Only then does an empty read mean
// Ctrl-D. Otherwise each further read would return at once.
func (c *console) waitsForLines() bool {
	mode, err := unix.IoctlGetTermios(int(c.terminal.Fd()), getTermios)
	return err == nil && mode.Lflag&unix.ICANON != 0
}
