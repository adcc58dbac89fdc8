package scale

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"gossiprpc/harness/measure/usage"
)

// The programs memberlist and ourmembers in harness/peers run as many members as their argument says, until their
// input ends. They print these lines:
//
//	known NAME OBSERVER    a member has news of another one
//	failed NAME OBSERVER   a member has declared another one failed
//	sent BYTES             after the input "sent": what all members have sent so far
//	killed NAME            after the input "kill": this member ends without a word

// peer has the results of such a program.
type peer struct {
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

// build builds the program in a folder of harness/peers.
func build(ctx context.Context, programs, folder string) error {
	program, err := filepath.Abs(filepath.Join(programs, folder))
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, "go", "build", "-o", program, ".")
	cmd.Dir = filepath.Join("harness", "peers", folder)
	if text, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("build %s: %w\n%s", folder, err, text)
	}
	return nil
}

// measure runs a program that build has built, for so many nodes.
func measure(ctx context.Context, programs, name string, nodes int, calm time.Duration) (peer, error) {
	began := time.Now()
	ctx, cancel := context.WithTimeout(ctx, calm+peerLimit)
	defer cancel()
	run := exec.CommandContext(ctx, filepath.Join(programs, name), strconv.Itoa(nodes))
	var failure strings.Builder
	run.Stderr = &failure
	in, errIn := run.StdinPipe()
	out, errOut := run.StdoutPipe()
	if err := errors.Join(errIn, errOut); err != nil {
		return peer{}, fmt.Errorf("%s: %w", name, err)
	}
	if err := run.Start(); err != nil {
		return peer{}, fmt.Errorf("%s: %w", name, err)
	}
	m := members{count: nodes, pid: run.Process.Pid, in: in, out: bufio.NewScanner(out)}
	p, err := m.play(calm)
	err = errors.Join(err, in.Close())
	_, errOut = io.Copy(io.Discard, out)
	switch err = errors.Join(err, errOut, run.Wait()); {
	case ctx.Err() != nil:
		return p, fmt.Errorf("%s: no result after %v: %w", name, time.Since(began).Round(time.Second), ctx.Err())
	case err != nil:
		return p, fmt.Errorf("%s: %w: %s", name, err, strings.TrimSpace(failure.String()))
	}
	return p, nil
}

// members are the members in a running program.
type members struct {
	count, pid int
	in         io.Writer
	out        *bufio.Scanner

	victim string
	wrong  int
}

// play lets the members join, measures them while nothing happens, and kills one.
func (m *members) play(calm time.Duration) (p peer, err error) {
	began := time.Now()
	if err := m.await("known", m.count*(m.count-1)); err != nil {
		return p, err
	}
	p.Joined = time.Since(began).Seconds()
	before, err := m.costAfter(lastJoins)
	if err != nil {
		return p, err
	}
	after, err := m.costAfter(calm)
	if err != nil {
		return p, err
	}
	took := after.at.Sub(before.at).Seconds()
	p.Cores, p.Bytes = (after.cpu-before.cpu).Seconds()/took, (after.bytes-before.bytes)/took/float64(m.count)
	if m.victim, err = m.ask("kill", "killed", 0); err != nil {
		return p, err
	}
	died := time.Now()
	err = m.await("failed", m.count-1)
	p.Found, p.Wrong = time.Since(died).Seconds(), m.wrong
	return p, err
}

// spent is what the members have used up to a time.
type spent struct {
	at    time.Time
	cpu   time.Duration
	bytes float64
}

func (m *members) costAfter(wait time.Duration) (spent, error) {
	sent, err := m.ask("sent", "sent", wait)
	if err != nil {
		return spent{}, err
	}
	bytes, errBytes := strconv.ParseFloat(sent, 64)
	used, err := usage.Of(m.pid)
	return spent{time.Now(), used.CPU, bytes}, errors.Join(errBytes, err)
}

// ask gives the program an order after a wait, and returns the rest of the line that begins with answer. It reads
// the other lines meanwhile, because a full pipe would hold the members up.
func (m *members) ask(order, answer string, wait time.Duration) (string, error) {
	written := make(chan error, 1)
	timer := time.AfterFunc(wait, func() {
		_, err := fmt.Fprintln(m.in, order)
		written <- err
	})
	defer timer.Stop()
	rest, err := m.next(answer)
	if err != nil {
		return "", err
	}
	return rest, <-written
}

// await reads so many different lines of a kind, in which one member speaks of another.
func (m *members) await(kind string, want int) error {
	for seen := map[string]bool{}; len(seen) < want; {
		rest, err := m.next(kind)
		if err != nil {
			return fmt.Errorf("after %d of %d: %w", len(seen), want, err)
		}
		if name, observer, _ := strings.Cut(rest, " "); name != observer {
			seen[rest] = true
		}
	}
	return nil
}

// next returns the rest of the next line of a kind. It counts and skips wrong verdicts.
func (m *members) next(kind string) (string, error) {
	for m.out.Scan() {
		first, rest, _ := strings.Cut(m.out.Text(), " ")
		if name, _, _ := strings.Cut(rest, " "); first == "failed" && name != m.victim {
			m.wrong++
		} else if first == kind {
			return rest, nil
		}
	}
	return "", errors.Join(fmt.Errorf("the output ended without a line %q", kind), m.out.Err())
}
