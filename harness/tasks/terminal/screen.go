// Package terminal prints the output of the mage targets: lines and tables that fit the
// window, a last line that is updated in place, and colours. If the output is not a terminal,
// it prints plain lines.
package terminal

import (
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/jedib0t/go-pretty/v6/text"
	"golang.org/x/term"
)

// Screen is the output of a target. It is an io.Writer and safe for concurrent use.
type Screen struct {
	mu       sync.Mutex
	out      io.Writer
	size     func() (columns int) // current width of the window; 0: no limit
	terminal bool                 // out is a terminal
	live     bool                 // the last line can be updated in place
	colours  bool
	bottom   bool      // the last line was written by Bottom
	told     time.Time // when NowAndThen last printed a line
}

// usual is the assumed width of a terminal that does not report its own.
const usual = 80

// On returns a Screen that prints to out, or out itself if it is a Screen. On a terminal, the
// variables NO_COLOR and TERM decide whether there are colours. Elsewhere there are none, and
// COLUMNS sets the width.
func On(out io.Writer) *Screen {
	if s, ok := out.(*Screen); ok {
		return s
	}
	s := &Screen{out: out, size: func() int { return columnsOf(os.Getenv("COLUMNS")) }}
	if f, ok := out.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		s.size = func() int {
			if wide, _, err := term.GetSize(int(f.Fd())); err == nil && wide > 0 {
				return wide
			}
			return usual
		}
		s.terminal = true
		s.live = os.Getenv("TERM") != "dumb"
		s.colours = s.live && os.Getenv("NO_COLOR") == ""
	}
	return s
}

// columnsOf parses COLUMNS. It returns 0 if there is no valid number.
func columnsOf(text string) int {
	n, _ := strconv.Atoi(text)
	return max(n, 0)
}

// Bounded returns a Screen for the same output. If s has no limit, as in a pipe, the new Screen has the usual width.
func (s *Screen) Bounded() *Screen {
	if s.size() > 0 {
		return s
	}
	return &Screen{out: s, size: func() int { return usual }}
}

// Terminal reports whether the output is a terminal.
func (s *Screen) Terminal() bool { return s.terminal }

// Write removes the line that Bottom has written, and prints p.
func (s *Screen) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.clear()
	return s.out.Write(p)
}

// Bottom updates the last line of a terminal. If that is not possible, it prints nothing and
// returns false.
func (s *Screen) Bottom(line string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.live {
		return false
	}
	s.clear()
	fmt.Fprint(s.out, shorten(line, s.size()-1))
	s.bottom = true
	return true
}

// apart is the time between two lines of NowAndThen if the last line cannot be updated.
const apart = 10 * time.Second

// NowAndThen reports the progress of a long task. It updates the last line of a terminal.
// Elsewhere it prints a line every ten seconds, beginning after the first ten.
func (s *Screen) NowAndThen(line string) {
	if s.Bottom(line) {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	if s.told.IsZero() {
		s.told = now
	}
	if now.Sub(s.told) < apart {
		return
	}
	s.told = now
	fmt.Fprintln(s.out, line)
}

// Clear removes the line that Bottom has written.
func (s *Screen) Clear() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.clear()
}

func (s *Screen) clear() {
	if s.bottom {
		fmt.Fprint(s.out, "\r\x1b[K")
		s.bottom = false
	}
}

// shorten cuts a line to a width. A line that wraps could not be updated in place.
func shorten(line string, most int) string {
	line = strings.ReplaceAll(line, "\n", " ")
	if most <= 3 {
		return text.Trim(line, max(most, 0))
	}
	return text.Snip(line, most, "...")
}

// Fill breaks lines at spaces so that they fit the window. The continuation of a broken line
// is indented.
func (s *Screen) Fill(lines string, indent int) string { return fill(lines, s.size(), indent) }

func fill(lines string, columns, indent int) string {
	if columns == 0 {
		return lines
	}
	all := strings.Split(lines, "\n")
	for i, line := range all {
		all[i] = hang(line, columns, indent)
	}
	return strings.Join(all, "\n")
}

// leastHanging is the minimum width for words beside an indent.
const leastHanging = 10

// hang breaks one line. Its continuation is indented, unless the window is too narrow for
// that.
func hang(line string, columns, indent int) string {
	if columns < indent+leastHanging {
		indent = 0
	}
	var out []string
	for text.StringWidthWithoutEscSequences(line) > columns {
		at := breakAt(line, columns)
		if at < 0 {
			break
		}
		out = append(out, strings.TrimRight(line[:at], " "))
		line = strings.Repeat(" ", indent) + strings.TrimLeft(line[at:], " ")
	}
	return strings.Join(append(out, line), "\n")
}

// breakAt returns the index of the last space at which the line can be broken to fit. If no
// space is early enough, it returns the first one, and -1 if there is none.
func breakAt(line string, columns int) int {
	at := -1
	for i, c := range line {
		if c != ' ' || strings.TrimSpace(line[:i]) == "" {
			continue
		}
		if at >= 0 && text.StringWidthWithoutEscSequences(line[:i]) > columns {
			break
		}
		at = i
	}
	return at
}

// Colour is the colour of a text. It never carries information that the text does not have.
type Colour string

// The colours.
const (
	Plain  Colour = ""
	Good   Colour = "32" // green
	Bad    Colour = "31" // red
	Unsure Colour = "33" // yellow
	Faint  Colour = "2"
)

// Paint colours a text if the screen supports it.
func (s *Screen) Paint(c Colour, text string) string { return paint(s.colours, c, text) }

func paint(on bool, c Colour, text string) string {
	if !on || c == Plain || text == "" {
		return text
	}
	return "\x1b[" + string(c) + "m" + text + "\x1b[0m"
}
