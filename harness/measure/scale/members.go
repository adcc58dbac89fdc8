package scale

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/measure/usage"
	"gossiprpc/internal/gossip"
)

// members are the members in a running program, as the subject of a trial. Their addresses are their names.
type members struct {
	pid     int
	in      io.WriteCloser
	lines   chan string // of its output; closed at the end
	readErr error       // set before lines is closed

	names    map[string]bool
	known    map[[2]string]bool // pairs that have met
	sent     string             // the answer to the last order "sent"
	early    int                // verdicts before the history began
	recorder *history.Recorder
}

func newMembers(pid int, in io.WriteCloser, out io.Reader) *members {
	m := &members{pid: pid, in: in, lines: make(chan string), names: map[string]bool{}, known: map[[2]string]bool{}}
	go func() {
		defer close(m.lines)
		lines := bufio.NewScanner(out)
		for lines.Scan() {
			m.lines <- lines.Text()
		}
		m.readErr = lines.Err()
	}()
	return m
}

// end tells the program to end, and reads the rest of its output.
func (m *members) end() error {
	err := m.in.Close()
	for line := range m.lines {
		m.hear(line)
	}
	return errors.Join(err, m.readErr)
}

// read reads the program's output until done returns true, or until the timer fires.
func (m *members) read(ctx context.Context, timer <-chan time.Time, done func() bool) error {
	for !done() {
		select {
		case line, open := <-m.lines:
			if !open {
				return errors.New("the program has ended")
			}
			m.hear(line)
		case <-timer:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

func (m *members) hear(line string) {
	kind, rest, _ := strings.Cut(line, " ")
	name, observer, _ := strings.Cut(rest, " ")
	switch failed := kind == "failed"; {
	case kind == "sent":
		m.sent = rest
	case name == observer:
	case m.recorder != nil: // the programs do not tell their suspicions
		m.recorder.Suspect(m.Address(observer), m.Address(name), failed)
		m.recorder.Declare(m.Address(observer), m.Address(name), failed)
	case failed:
		m.early++
	default:
		m.names[name], m.known[[2]string{name, observer}] = true, true
	}
}

func (m *members) Nodes() []string                    { return slices.Sorted(maps.Keys(m.names)) }
func (m *members) Address(name string) gossip.Address { return gossip.Address(name) }
func (m *members) Now() time.Time                     { return time.Now() }
func (m *members) Tell(r *history.Recorder)           { m.recorder = r }

func (m *members) Pause(context.Context, ...string) error  { return harness.ErrUnsupported }
func (m *members) Resume(context.Context, ...string) error { return harness.ErrUnsupported }

func (m *members) Wait(ctx context.Context, d time.Duration) error {
	return m.read(ctx, time.After(d), func() bool { return false })
}

func (m *members) Kill(_ context.Context, names ...string) (err error) {
	for _, name := range names {
		_, failed := fmt.Fprintln(m.in, "kill", name)
		err = errors.Join(err, failed)
	}
	return err
}

func (m *members) Cost(ctx context.Context) (cost harness.Cost, err error) {
	m.sent = ""
	if _, err := fmt.Fprintln(m.in, "sent"); err != nil {
		return cost, err
	}
	if err := m.read(ctx, nil, func() bool { return m.sent != "" }); err != nil {
		return cost, err
	}
	if cost.Bytes, err = strconv.ParseInt(m.sent, 10, 64); err == nil {
		cost.Nodes, err = usage.Of(m.pid)
	}
	return cost, err
}
