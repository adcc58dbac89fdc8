//go:build unix

package command_test

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/creack/pty"

	"gossiprpc/internal/command"
	"gossiprpc/internal/needs"
)

// TestBackground starts a process with a console as "process &" in a real shell. Reading the terminal
// must not stop it, and fg gives it the console. Ctrl-D does not close the console.
func TestBackground(t *testing.T) {
	needs.Processes(t)
	bash, err := exec.LookPath("bash")
	if err != nil {
		t.Skip("no bash")
	}
	shell := exec.CommandContext(t.Context(), bash, "--norc", "--noprofile", "-i")
	shell.Env = append(os.Environ(), "PS1=$ ", "TERM=dumb", "HISTFILE=")
	tty, err := pty.Start(shell)
	if err != nil {
		t.Fatal(err)
	}
	output := make(chan string)
	go func() {
		defer close(output)
		for buffer := make([]byte, 4096); ; {
			n, err := tty.Read(buffer)
			if err != nil {
				return
			}
			output <- string(buffer[:n])
		}
	}()
	deadline, seen := time.After(time.Minute), ""
	for _, step := range []struct{ typed, want string }{
		{fmt.Sprintf("%s=1 '%s' &\n", echoes, os.Args[0]), "running in the background without a console"},
		{"jobs\n", "Running"},
		{"fg\n", `read ""`}, // the empty line shows the menu
		{"one\n", `read "one"`},
		{"\x1a", "Stopped"}, // Ctrl-Z
		{"bg\n", "&"},
		{"jobs\n", "Running"},
		{"fg\n", "TEST_ECHO"}, // no menu if the process has not tried to read in between
		{"two\n", `read "two"`},
		{"\x04", "type stop, or press Ctrl-C"}, // Ctrl-D
		{"", `read ""`},
		{"\x04\x04three\n", `read "three"`},
		{"four\x04\x04", `read "four"`},
		{"\x03", "$ "}, // Ctrl-C
		// In this mode, each read returns at once without input. That is no Ctrl-D.
		{fmt.Sprintf("stty -icanon min 0; %s=1 '%s'; stty sane\n", echoes, os.Args[0]), "no more lines"},
		{"exit\n", "exit"},
	} {
		if _, err := tty.WriteString(step.typed); err != nil {
			t.Fatal(err)
		}
		for !strings.Contains(seen, step.want) {
			select {
			case text := <-output:
				seen += text
			case <-deadline:
				t.Fatalf("after %q no %q, but:\n%s", step.typed, step.want, seen)
			}
		}
		_, seen, _ = strings.Cut(seen, step.want)
	}
	for range output {
	}
	if err := shell.Wait(); err != nil {
		t.Error(err)
	}
	if err := tty.Close(); err != nil {
		t.Error(err)
	}
}

// A terminal that has hung up reads like an endless series of Ctrl-D.
func TestLostTerminalEndsTheLines(t *testing.T) {
	keyboard, terminal, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	defer terminal.Close()
	lines := command.Lines(t.Context(), terminal, io.Discard)
	if _, err := keyboard.WriteString("one\ntwo\n"); err != nil {
		t.Fatal(err)
	}
	<-lines // the reader now holds the second line, or is about to read it
	if err := keyboard.Close(); err != nil {
		t.Fatal(err)
	}
	for line := range lines {
		if line != "two" {
			t.Fatalf("read %q from a lost terminal", line)
		}
	}
}
