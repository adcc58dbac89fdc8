// Package terminal prints the output of the mage targets: lines and tables that fit the
// window, a last line that is updated in place, and colours. If the output is not a terminal,
// it prints plain lines.
package terminal

import (
	"fmt"
	"io"
	"os"
	"slices"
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
	bottom   int       // number of lines that BottomLines has left on the screen
	told     time.Time // when NowAndThen last printed a line
}

// The assumed width and height of a terminal that does not report its own.
const (
	usual     = 80
	usualRows = 24
)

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
func (s *Screen) Bounded() *Screen { return s.orWidth(usual) }

// wideWindow is the width of a large table in a pipe or a file.
const wideWindow = 120

// Wide is like [Screen.Bounded], but has room for a table with many columns.
func (s *Screen) Wide() *Screen { return s.orWidth(wideWindow) }

func (s *Screen) orWidth(columns int) *Screen {
	if s.size() > 0 {
		return s
	}
	return &Screen{out: s, size: func() int { return columns }}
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
func (s *Screen) Bottom(line string) bool { return s.BottomLines([]string{line}) }

// BottomLines is like [Screen.Bottom] for several lines. It leaves out those that do not fit the window, because
// lines that have scrolled away cannot be updated.
func (s *Screen) BottomLines(lines []string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.live {
		return false
	}
	width := s.size() - 1
	if len(lines) > 1 {
		width -= len("^C") // the terminal's echo must not wrap the last line
	}
	if rows := s.rows(); len(lines) > rows {
		lines = append(slices.Clone(lines[:rows-1]), fmt.Sprintf("and %d more", len(lines)-rows+1))
	}
	var shown []string
	for _, line := range lines {
		shown = append(shown, shorten(line, width))
	}
	fmt.Fprint(s.out, s.eraser()+strings.Join(shown, "\n")) // one write does not flicker
	s.bottom = len(shown)
	return true
}

// rows returns the height of the window.
func (s *Screen) rows() int {
	if f, ok := s.out.(*os.File); ok {
		if _, high, err := term.GetSize(int(f.Fd())); err == nil && high > 0 {
			return high
		}
	}
	return usualRows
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
	if s.bottom > 0 {
		fmt.Fprint(s.out, s.eraser())
		s.bottom = 0
	}
}

// eraser returns the escape codes that erase the lines of BottomLines, from the last one up.
func (s *Screen) eraser() string {
	if s.bottom == 0 {
		return ""
	}
	return "\r\x1b[K" + strings.Repeat("\x1b[A\x1b[K", s.bottom-1)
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
