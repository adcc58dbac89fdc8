package scale

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/support/procusage"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/internal/gossip"
)

// The programs memberlist and ourmembers in harness/internal/experiments run as many members as their argument says, until their
// input ends. They print these lines:
//
//	known NAME OBSERVER    a member has news of another one
//	failed NAME OBSERVER   a member has declared another one failed
//	sent BYTES             after the input "sent": what all members have sent so far
//
// After the input "kill NAME" that member ends without a word.

// libraryResults has the results of such a program.
type libraryResults struct {
	Joined float64 // seconds until all members knew each other
	Found  float64 // seconds from the death until the last member was told
	Cores  float64 // of all members, before the death
	Bytes  float64 // a second and member, before the death
	Wrong  int     // verdicts about running members
}

const (
	// lastJoins is the time between joining and the measurement, in which news of the last joins dies down.
	lastJoins = 10 * time.Second
	// peerLimit is the time limit for a program, without the calm.
	peerLimit = 10 * time.Minute
)

// build builds the program in a folder of harness/internal/experiments.
func build(ctx context.Context, programs, folder string) error {
	program, err := filepath.Abs(filepath.Join(programs, folder))
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, "go", "build", "-o", program, ".")
	cmd.Dir = filepath.Join("harness", "internal", "experiments", folder)
	if text, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("build %s: %w\n%s", folder, err, text)
	}
	return nil
}

// runPeer runs a program that build has built, for so many nodes.
func runPeer(ctx context.Context, programs, name string, nodes int, calm time.Duration) (libraryResults, error) {
	began := time.Now()
	ctx, cancel := context.WithTimeout(ctx, calm+peerLimit)
	defer cancel()
	run := exec.CommandContext(ctx, filepath.Join(programs, name), strconv.Itoa(nodes))
	var failure strings.Builder
	run.Stderr = &failure
	in, errIn := run.StdinPipe()
	out, errOut := run.StdoutPipe()
	if err := errors.Join(errIn, errOut); err != nil {
		return libraryResults{}, fmt.Errorf("%s: %w", name, err)
	}
	if err := run.Start(); err != nil {
		return libraryResults{}, fmt.Errorf("%s: %w", name, err)
	}
	m := newMembers(run.Process.Pid, in, out)
	p, err := m.runTrial(ctx, nodes, calm)
	err = errors.Join(err, m.end())
	switch err = errors.Join(err, run.Wait()); {
	case ctx.Err() != nil:
		return p, fmt.Errorf("%s: no result after %v: %w", name, time.Since(began).Round(time.Second), ctx.Err())
	case err != nil:
		return p, fmt.Errorf("%s: %w: %s", name, err, strings.TrimSpace(failure.String()))
	}
	return p, nil
}

// runTrial lets the members join, and runs a trial on them.
func (m *members) runTrial(ctx context.Context, nodes int, calm time.Duration) (libraryResults, error) {
	began := time.Now()
	if err := m.read(ctx, nil, func() bool { return len(m.known) == nodes*(nodes-1) }); err != nil {
		return libraryResults{}, fmt.Errorf("after %d of %d pairs have met: %w", len(m.known), nodes*(nodes-1), err)
	}
	joined := time.Since(began)
	swim, _ := catalog.ByName("swim") // its bound is long enough for both libraries
	t := trial.Trial{Warm: lastJoins, Calm: calm}
	t.Parameters, t.Nodes, t.Judges, t.Seed = catalog.DefaultParameters(swim), nodes, harness.NodesAlone, rand.Uint64()
	t.Timing.Fail = t.Timing.Gossip // for which the verdict must stand
	h, err := t.Play(ctx, m)
	if err == nil && history.Missed(h) > 0 {
		err = errors.New("not all members were told of the death")
	}
	return libraryResults{
		Joined: joined.Seconds(), Found: history.Verdict(h), Cores: history.Processor(h) * float64(nodes) / 1000,
		Bytes: history.Bytes(h), Wrong: m.early + len(h.Mistakes),
	}, err
}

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
		cost.Nodes, err = procusage.Of(m.pid)
	}
	return cost, err
}
