package grade

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/backend/usernode"
	"gossiprpc/harness/internal/grading/check"
)

// gradingRequest tells the process that examines a submission what to do. It is a line of JSON on standard input. The
// process ends when the input ends.
type gradingRequest struct {
	Command, Logs, Protocol string
	Folder                  string // has all files that the submission can write
	Place                   string // the program's working directory, within Folder
	Seed                    uint64
	Until                   int
	User                    int // that runs the submission; 0: the user of this process
	Limits                  Limits
	Isolation               isolation
	Trial                   bool // there is no submission: the process only tries the isolation
}

// home returns the folder with the copy of the submission.
func (j gradingRequest) home() string { return filepath.Join(j.Folder, "node") }

// gradingProgress is a line of JSON that the process answers: a step that was taken, or why there is no further one.
type gradingProgress struct {
	Step    *check.Step `json:"step,omitempty"`
	Problem string      `json:"problem,omitempty"`
}

// grace is the time limit for ending the cluster once the submission must stop.
const grace = 10 * time.Second

// examine starts a process that examines a submission, and enforces the limits of time and files.
func (o Options) examine(ctx context.Context, j gradingRequest, stderr io.Writer) Result {
	ctx, cancel := context.WithTimeoutCause(ctx, o.Limits.Time,
		fmt.Errorf("stopped after %v, the limit of time for a submission", o.Limits.Time))
	defer cancel()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	cmd := exec.CommandContext(ctx, o.Self, "examine")
	cmd.Dir, cmd.Env, cmd.Stderr = j.Place, j.environment(), stderr
	isolate(cmd, j.Isolation)
	in, err := cmd.StdinPipe()
	if err != nil {
		return Result{Problem: err.Error()}
	}
	cmd.Cancel, cmd.WaitDelay = in.Close, grace
	out, err := cmd.StdoutPipe()
	if err != nil {
		return Result{Problem: err.Error()}
	}
	if err := cmd.Start(); err != nil {
		return Result{Problem: "start the check: " + err.Error()}
	}
	go resourceLimit{"files", o.Limits.Files, func() int64 { return sizeOf(j.Folder) }}.watch(ctx, filesInterval, stop)
	var r Result
	err = json.NewEncoder(in).Encode(j)
	if err == nil {
		r, err = listen(out)
	}
	_ = in.Close() // closed already if the time is over
	ended := cmd.Wait()
	switch {
	case ctx.Err() != nil:
		r.Problem = context.Cause(ctx).Error()
	case err != nil || ended != nil:
		r.Problem = fmt.Sprintf("the check itself has failed: %v", errors.Join(err, ended))
	}
	return r
}

// listen reads the news until the process ends.
func listen(out io.Reader) (r Result, err error) {
	for lines := json.NewDecoder(out); ; {
		var n gradingProgress
		if err := lines.Decode(&n); errors.Is(err, io.EOF) {
			return r, nil
		} else if err != nil {
			return r, err
		}
		if n.Step != nil {
			r.Steps = append(r.Steps, *n.Step)
		}
		r.Problem = n.Problem
	}
}

// Examine is the process that examines a submission. It takes a job from in, and writes news to out.
func Examine(ctx context.Context, in io.Reader, out io.Writer, self string) error {
	lines := json.NewDecoder(in)
	var j gradingRequest
	if err := lines.Decode(&j); err != nil {
		return fmt.Errorf("examine is for gossiprpc itself: %w", err)
	}
	if j.Isolation != notIsolated && os.Getpid() == 1 {
		return j.supervise(self, in)
	}
	if j.Trial {
		return nil
	}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	go func() { // until the input ends
		_, _ = io.Copy(io.Discard, in)
		stop(nil)
	}()
	memory := resourceLimit{"memory", j.Limits.Memory, j.memory} // shared memory can be seen from inside only
	go memory.watch(ctx, memoryInterval, stop)
	tell := json.NewEncoder(out)
	err := j.climb(ctx, self, func(s check.Step) {
		err := memory.exceeded() // the step may have failed because shared memory is full
		if err == nil {
			err = tell.Encode(gradingProgress{Step: &s})
		}
		if err != nil {
			stop(err)
		}
	})
	if err = cmp.Or(context.Cause(ctx), err); err != nil {
		return tell.Encode(gradingProgress{Problem: err.Error()})
	}
	return nil
}

func (j gradingRequest) climb(ctx context.Context, self string, ended func(check.Step)) error {
	processes := j.Limits.Processes
	if j.Isolation == notIsolated {
		processes += threadsOf(cmp.Or(j.User, os.Geteuid())) // the system counts these too
	}
	spec, known := protocol.ByName(j.Protocol)
	if !known {
		return fmt.Errorf("unknown protocol %q", j.Protocol)
	}
	// Errors about the command must show it as the student wrote it, so it is checked before confined wraps it.
	nodes, err := usernode.New(j.Command, usernode.All)
	if err == nil {
		err = nodes.Check(protocol.DefaultParameters(spec), false)
	}
	if err != nil {
		return err
	}
	_, err = check.Run(ctx, check.Options{
		Command: confined(self, j.User, processes, j.Command), Protocol: spec, Seed: j.Seed, Until: j.Until,
		Folder: j.Logs, MaxLog: maxFile, Ended: ended,
	})
	return err
}
