package scenario

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"gossiprpc/harness/internal/support/terminal"
)

// Progress receives messages about a run. Times are measured from the cluster's start, on
// the cluster's clock.
type Progress interface {
	// Event reports something that has happened.
	Event(at time.Duration, text string)
	// Waiting is called about once a second while the run waits for something.
	Waiting(at time.Duration, what, detail string)
}

// Silent is a Progress that does nothing.
type Silent struct{}

// Event does nothing.
func (Silent) Event(time.Duration, string) {}

// Waiting does nothing.
func (Silent) Waiting(time.Duration, string, string) {}

// Events is a Progress that receives events only. With it, the monitor is not asked for
// details during a wait.
type Events func(at time.Duration, text string)

// Event calls e.
func (e Events) Event(at time.Duration, text string) { e(at, text) }

// Waiting does nothing.
func (Events) Waiting(time.Duration, string, string) {}

// Printer writes progress for people. On a terminal, the current wait stays on one line
// at the bottom. Elsewhere, a line tells what the run waits for, and again every half minute.
// A Printer is safe for concurrent use.
type Printer struct {
	mu     sync.Mutex
	screen *terminal.Screen
	last   string        // what the last line was waiting for; empty after an event
	told   time.Duration // time of that line
}

// apart is the time between two lines about the same wait if the last line cannot be updated.
const apart = 30 * time.Second

// NewPrinter returns a Printer that writes to out.
func NewPrinter(out io.Writer) *Printer { return &Printer{screen: terminal.On(out)} }

// margin is the width of the time in front of each line.
const margin = 10

// Event prints a line.
func (p *Printer) Event(at time.Duration, text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.last = ""
	line := p.screen.Bounded().Fill(fmt.Sprintf("%6.1f s  %s", at.Seconds(), text), margin)
	fmt.Fprintln(p.screen, p.screen.Paint(colourOf(text), line))
}

// The prefixes of events that are printed in colour.
const (
	wrongWord  = "WRONG: "
	resultWord = "result: "
)

func colourOf(text string) terminal.Colour {
	switch {
	case strings.HasPrefix(text, wrongWord):
		return terminal.Bad
	case strings.HasPrefix(text, resultWord):
		return terminal.Good
	}
	return terminal.Plain
}

// Waiting shows what the run waits for.
func (p *Printer) Waiting(at time.Duration, what, detail string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	text := "waiting for " + what
	if detail != "" {
		text += ": " + detail
	}
	if p.screen.Bottom(fmt.Sprintf("%6.1f s  %s", at.Seconds(), text)) ||
		what == p.last && at-p.told < apart {
		return
	}
	p.last, p.told = what, at
	fmt.Fprintln(p.screen, p.screen.Bounded().Fill(fmt.Sprintf("%6.1f s    %s", at.Seconds(), text), margin+2))
}
