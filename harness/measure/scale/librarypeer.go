package scale

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/history"
	"gossiprpc/harness/measure"
)

// The programs memberlist and ourmembers in harness/peers run as many members as their argument says, until their
// input ends. They print these lines:
//
//	known NAME OBSERVER    a member has news of another one
//	failed NAME OBSERVER   a member has declared another one failed
//	sent BYTES             after the input "sent": what all members have sent so far
//
// After the input "kill NAME" that member ends without a word.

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

// runPeer runs a program that build has built, for so many nodes.
func runPeer(ctx context.Context, programs, name string, nodes int, calm time.Duration) (peer, error) {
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
	m := newMembers(run.Process.Pid, in, out)
	p, err := m.play(ctx, nodes, calm)
	err = errors.Join(err, m.end())
	switch err = errors.Join(err, run.Wait()); {
	case ctx.Err() != nil:
		return p, fmt.Errorf("%s: no result after %v: %w", name, time.Since(began).Round(time.Second), ctx.Err())
	case err != nil:
		return p, fmt.Errorf("%s: %w: %s", name, err, strings.TrimSpace(failure.String()))
	}
	return p, nil
}

// play lets the members join, and plays a trial on them.
func (m *members) play(ctx context.Context, nodes int, calm time.Duration) (peer, error) {
	began := time.Now()
	if err := m.read(ctx, nil, func() bool { return len(m.known) == nodes*(nodes-1) }); err != nil {
		return peer{}, fmt.Errorf("after %d of %d pairs have met: %w", len(m.known), nodes*(nodes-1), err)
	}
	joined := time.Since(began)
	swim, _ := protocol.ByName("swim") // its bound is long enough for both libraries
	t := measure.Trial{Warm: lastJoins, Calm: calm}
	t.Parameters, t.Nodes, t.Alone, t.Seed = protocol.DefaultParameters(swim), nodes, true, rand.Uint64()
	t.Timing.Fail = t.Timing.Gossip // for which the verdict must stand
	h, err := t.Play(ctx, m)
	if err == nil && history.Missed(h) > 0 {
		err = errors.New("not all members were told of the death")
	}
	return peer{
		Joined: joined.Seconds(), Found: history.Verdict(h), Cores: history.Processor(h) * float64(nodes) / 1000,
		Bytes: history.Bytes(h), Wrong: m.early + len(h.Mistakes),
	}, err
}
