package batch

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"gossiprpc/harness/internal/support/terminal"
)

const (
	redrawEvery = 250 * time.Millisecond
	remindEvery = 30 * time.Second // between two lines of a log about the same wait
)

// progressBoard shows the progress of parallel jobs. A terminal has one live line for each running job, below the
// results so far. A log gets a whole line for each event, which begins with the job's name.
type progressBoard struct {
	screen  *terminal.Screen
	live    bool // the screen can update lines in place
	details bool

	mu    sync.Mutex // also guards the fields of the lines
	lines []*progressLine
	width int // of the longest name
	ended int
}

func newProgressBoard(screen *terminal.Screen, details bool) *progressBoard {
	return &progressBoard{screen: screen, live: screen.BottomLines(nil), details: details}
}

// add adds a job. All jobs are added before the first one begins.
func (b *progressBoard) add(name string) *progressLine {
	l := &progressLine{progressBoard: b, name: name}
	b.lines = append(b.lines, l)
	b.width = max(b.width, len(name))
	return l
}

// show keeps the live lines up to date until stop is called.
func (b *progressBoard) show(ctx context.Context) (stop func()) {
	done := make(chan struct{})
	var drawing sync.WaitGroup
	drawing.Go(func() {
		ticks, interrupted := time.Tick(redrawEvery), ctx.Done()
		for {
			select {
			case <-done:
				return
			case <-interrupted:
				interrupted = nil
				fmt.Fprintln(b.screen, "interrupted: removing the running clusters")
			case <-ticks:
			}
			b.mu.Lock()
			b.draw()
			b.mu.Unlock()
		}
	})
	return func() {
		close(done)
		drawing.Wait()
		b.screen.Clear()
	}
}

// draw writes the live lines. The caller holds the lock.
func (b *progressBoard) draw() {
	texts := []string{fmt.Sprintf("-- %d of %d runs done --", b.ended, len(b.lines))}
	for _, l := range b.lines {
		if l.running {
			texts = append(texts, fmt.Sprintf("%-*s %4.0f s  %s", b.width, l.name, time.Since(l.began).Seconds(), l.status))
		}
	}
	b.screen.BottomLines(texts)
}

// progressLine is the progress of one job. It implements scenario.Progress.
type progressLine struct {
	*progressBoard
	name    string
	running bool
	began   time.Time
	status  string // the last event or wait

	loggedWait string // empty after an event
	loggedAt   time.Duration
}

func (l *progressLine) begin() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.running, l.began = true, time.Now()
}

func (l *progressLine) end(verdict string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.running = false
	l.ended++
	l.print(fmt.Sprintf("%s after %.0f s (%d of %d)", verdict, time.Since(l.began).Seconds(), l.ended, len(l.lines)))
}

// stop ends a job that has no result. The batch's error accounts for it.
func (l *progressLine) stop() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.running = false
}

func (l *progressLine) Event(at time.Duration, text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.status, l.loggedWait = text, ""
	if !l.live || l.details {
		l.print(fmt.Sprintf("%6.1f s  %s", at.Seconds(), text))
	}
}

func (l *progressLine) Waiting(at time.Duration, what, detail string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.status = "waiting for " + what
	if detail != "" {
		l.status += ": " + detail
	}
	if !l.live && (what != l.loggedWait || at-l.loggedAt >= remindEvery) {
		l.loggedWait, l.loggedAt = what, at
		l.print(fmt.Sprintf("%6.1f s    %s", at.Seconds(), l.status))
	}
}

// print writes lines that stay, each after the job's name. The caller holds the lock.
func (l *progressLine) print(text string) {
	for part := range strings.SplitSeq(text, "\n") {
		fmt.Fprintf(l.screen, "%-*s  %s\n", l.width, l.name, part)
	}
	l.draw()
}
