//go:build !windows

package byhand

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/creack/pty"

	"gossiprpc/internal/needs"
)

// terminal is a pseudo-terminal with a shell in the repository's root folder.
type terminal struct {
	t     *testing.T
	name  string
	shell *exec.Cmd
	tty   *os.File
	read  chan struct{} // closed when the reader has ended

	mu   sync.Mutex
	seen string // output since the last input, without what was awaited already
	all  string

	interrupted bool // the last input was a Ctrl-C
}

func openTerminal(t *testing.T, name string) *terminal {
	t.Helper()
	needs.Processes(t)
	shell := exec.CommandContext(t.Context(), "bash", "--norc", "--noprofile")
	shell.Dir = "../../.."
	shell.Env = append(os.Environ(), "PS1=$ ", "TERM=dumb", "HISTFILE=")
	tty, err := pty.StartWithSize(shell, &pty.Winsize{Rows: 50, Cols: 200})
	if err != nil {
		t.Fatal(err)
	}
	term := &terminal{t: t, name: name, shell: shell, tty: tty, read: make(chan struct{})}
	go func() {
		defer close(term.read)
		buffer := make([]byte, 4096)
		pending := ""
		for {
			n, err := tty.Read(buffer)
			term.mu.Lock()
			var text string
			text, pending = clean(pending + string(buffer[:n]))
			term.seen += text
			term.all += text
			term.mu.Unlock()
			if err != nil {
				return
			}
		}
	}()
	return term
}

// escapes match the control sequences in a terminal's output.
var (
	escapes    = regexp.MustCompile("\x1b\\[[0-9;?]*[a-zA-Z]|\x1b\\][^\x07]*\x07|\r")
	cursorDown = regexp.MustCompile("\x1b\\[[0-9]*B")
	unfinished = regexp.MustCompile("\x1b(\\[[0-9;?]*|\\][^\x07]*)?$")
)

// clean removes the control sequences from a terminal's output. If the output ends with an
// incomplete sequence, clean returns that as pending. Compose moves the cursor down instead of
// printing a newline before the next prompt, so clean converts these movements to newlines.
func clean(raw string) (text, pending string) {
	if at := unfinished.FindStringIndex(raw); at != nil {
		raw, pending = raw[:at[0]], raw[at[0]:]
	}
	return escapes.ReplaceAllString(cursorDown.ReplaceAllString(raw, "\n"), ""), pending
}

// prompt matches a shell's prompt at the end of the output. It is either ours (`$ `) or that of a
// container (`app_user@id:~$ `, `root@id:/home/app_user# `). A container's shell prints the prompt
// again when the terminal is resized.
var prompt = regexp.MustCompile(`((^|\n|\^C)\$|\S+@\S+[$#]) $`)

func (x *terminal) until(what string, limit time.Duration, done func(seen string) (rest string, ok bool)) error {
	deadline := time.NewTimer(limit)
	defer deadline.Stop()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for {
		x.mu.Lock()
		rest, ok := done(x.seen)
		if ok {
			x.seen = rest
		}
		seen := x.seen
		x.mu.Unlock()
		if ok {
			return nil
		}
		select {
		case <-deadline.C:
			return fmt.Errorf("no %s within %s, but:\n%s", what, limit, seen)
		case <-tick.C:
		}
	}
}

func (x *terminal) typeAtPrompt(line string, limit time.Duration) error {
	if err := x.awaitPrompt(limit); err != nil {
		return err
	}
	return x.typeLine(line)
}

func (x *terminal) awaitPrompt(limit time.Duration) error {
	return x.until("shell prompt", limit, func(seen string) (string, bool) { return seen, prompt.MatchString(seen) })
}

func (x *terminal) typeLine(line string) error {
	x.mu.Lock()
	x.seen, x.interrupted = "", false
	x.mu.Unlock()
	_, err := x.tty.WriteString(line + "\n")
	return err
}

func (x *terminal) interrupt() error {
	x.mu.Lock()
	x.seen, x.interrupted = "", true
	x.mu.Unlock()
	_, err := x.tty.WriteString("\x03")
	return err
}

// await waits for a line of the page in the output after the line that was awaited last. It ignores
// white space at the ends of lines.
func (x *terminal) await(line string, limit time.Duration) error {
	parts := strings.Split(strings.TrimSpace(line), "...")
	for i := range parts {
		parts[i] = regexp.QuoteMeta(parts[i])
	}
	pattern := regexp.MustCompile(strings.Join(parts, `[^\n]+?`))
	return x.until(fmt.Sprintf("%q", line), limit, func(seen string) (string, bool) {
		at := pattern.FindStringIndex(seen)
		if at == nil {
			return "", false
		}
		return seen[at[1]:], true
	})
}

func (x *terminal) close() {
	_ = x.shell.Process.Kill() // the shell may have ended already
	_ = x.shell.Wait()
	_ = x.tty.Close()
	<-x.read
	if x.t.Failed() {
		x.t.Logf("terminal %s:\n%s", x.name, x.all)
	}
}
