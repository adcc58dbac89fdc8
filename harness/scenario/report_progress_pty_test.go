//go:build !windows

package scenario

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/creack/pty"
)

// TestOneLineOnATerminal checks that a wait stays on one line of a terminal, and that only events get
// lines of their own.
func TestOneLineOnATerminal(t *testing.T) {
	slave, readUntil := openTerminal(t)
	p := NewPrinter(slave)
	for at := range 20 {
		p.Waiting(time.Duration(at)*time.Second, "rest", strings.Repeat("!", at))
	}
	const last = "at rest"
	p.Event(20*time.Second, last)
	out := readUntil(last + "\r\n")
	if lines := strings.Count(out, "\n"); lines != 1 {
		t.Errorf("%d lines, want 1: %q", lines, out)
	}
	if want := "waiting for rest: !!!\r\x1b[K"; !strings.Contains(out, want) {
		t.Errorf("no %q in %q", want, out)
	}
}

// TestLastWaitIsRemoved checks that the line of a wait does not stay when the script ends with it.
func TestLastWaitIsRemoved(t *testing.T) {
	slave, readUntil := openTerminal(t)
	runSettled(t, goodBackend(), "cluster 4 rr\nsleep 2s\n", func(o *Options) { o.Progress = NewPrinter(slave) })
	fmt.Fprint(slave, "END")
	if out, want := readUntil("END"), "\r\x1b[KEND"; !strings.HasSuffix(out, want) {
		t.Errorf("got %q, want it to end with %q", out, want)
	}
}

// openTerminal returns a terminal, and a function that reads its output up to a text.
func openTerminal(t *testing.T) (*os.File, func(last string) string) {
	t.Helper()
	t.Setenv("TERM", "xterm")
	master, slave, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = master.Close(), slave.Close() })
	return slave, func(last string) (out string) {
		for part := make([]byte, 4096); !strings.Contains(out, last); {
			n, err := master.Read(part)
			if err != nil {
				t.Fatal(err)
			}
			out += string(part[:n])
		}
		return out
	}
}
