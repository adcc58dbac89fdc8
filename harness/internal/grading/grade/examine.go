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
	"sync"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness/internal/backend/usernode"
	"gossiprpc/harness/internal/grading/check"
)

// gradingRequest tells the process that examines a submission what to do. It is a line of JSON on standard input.
// Each further line lets a step begin. The process ends when the input ends.
type gradingRequest struct {
	Command, Logs, Protocol string
	Folder                  string // has all files that the submission can write
	Place                   string // the program's working directory, within Folder
	Seed                    uint64
	Until                   int
	User                    int // that runs the submission; 0: the user of this process
	Limits                  Limits
	Isolation               isolation
	Shared                  bool // other submissions run at the same time
	Trial                   bool // there is no submission: the process only tries the isolation
}

// home returns the folder with the copy of the submission.
func (j gradingRequest) home() string { return filepath.Join(j.Folder, "node") }

// gradingProgress is a line of JSON that the process answers: a step that is ready to begin or was taken, or why
// there is no further one.
type gradingProgress struct {
	Next    *check.Step `json:"next,omitempty"`
	Step    *check.Step `json:"step,omitempty"`
	Problem string      `json:"problem,omitempty"`
	Doubt   string      `json:"doubt,omitempty"` // see Result.doubt
}

// grace is the time limit for ending the cluster once the submission must stop.
const grace = 10 * time.Second

// beforeStep is called before each step, which begins when it has returned nil.
type beforeStep func(context.Context, check.Step) error

// examine starts a process that examines a submission, and enforces the limits of time and files.
func (o Options) examine(ctx context.Context, j gradingRequest, stderr io.Writer, before beforeStep) Result {
	timeout := fmt.Errorf("stopped after %v, the limit of time for a submission", o.Limits.Time)
	ctx, cancel := context.WithTimeoutCause(ctx, o.Limits.Time, timeout)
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
	tell := json.NewEncoder(in)
	err = tell.Encode(j)
	if err == nil {
		r, err = listen(out, func(s check.Step) {
			if before(ctx, s) == nil { // an error: ctx has ended, which ends the process
				_ = tell.Encode(s.Number) // an error: the process has ended, and Wait says why
			}
		})
	}
	_ = in.Close() // closed already if the time is over
	ended := cmd.Wait()
	switch {
	case errors.Is(context.Cause(ctx), timeout):
		r.Problem, r.doubt = timeout.Error(), "it ran out of time"
	case ctx.Err() != nil:
		r.Problem = context.Cause(ctx).Error()
	case err != nil || ended != nil:
		r.Problem, r.doubt = fmt.Sprintf("the check itself has failed: %v", errors.Join(err, ended)), "the check failed"
	}
	if !j.Shared {
		r.doubt = ""
	}
	return r
}

// listen reads the progress until the process ends. It calls next for each step that is ready to begin.
func listen(out io.Reader, next func(check.Step)) (r Result, err error) {
	for lines := json.NewDecoder(out); ; {
		var n gradingProgress
		if err := lines.Decode(&n); errors.Is(err, io.EOF) {
			return r, nil
		} else if err != nil {
			return r, err
		}
		if n.Next != nil {
			next(*n.Next)
		}
		if n.Step != nil {
			r.Steps = append(r.Steps, *n.Step)
		}
		r.Problem, r.doubt = n.Problem, n.Doubt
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
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	admitted := make(chan int, check.Steps())
	go func() { // until the input ends
		for step := 0; lines.Decode(&step) == nil; {
			admitted <- step
		}
		stop()
	}()
	return j.report(ctx, self, admitted, json.NewEncoder(out))
}

// report climbs the ladder, and sends the progress. It stops at the limit of memory, and at the first step whose
// result other submissions may have changed.
func (j gradingRequest) report(ctx context.Context, self string, admitted <-chan int, tell *json.Encoder) error {
	ctx, stop := context.WithCancelCause(ctx)
	var watchers sync.WaitGroup
	defer watchers.Wait()
	defer stop(nil)
	memory := resourceLimit{"memory", j.Limits.Memory, j.memory} // shared memory can be seen from inside only
	watchers.Go(func() { memory.watch(ctx, memoryInterval, stop) })
	meter := newLoadMeter(time.Now(), j.processorTime)
	if j.Shared {
		watchers.Go(func() { meter.watch(ctx) })
	}
	send := func(p gradingProgress) {
		if err := tell.Encode(p); err != nil {
			stop(err)
		}
	}
	doubt, climbing := "", false
	err := j.climb(ctx, self, func(s check.Step, _ time.Duration) {
		if climbing = true; ctx.Err() == nil {
			send(gradingProgress{Next: &s})
		}
		select {
		case <-admitted:
		case <-ctx.Done():
		}
	}, func(s check.Step) {
		if err := memory.exceeded(); err != nil { // the step may have failed because shared memory is full
			stop(err)
			return
		}
		if j.Shared && doubt == "" {
			doubt = meter.take(time.Now()).doubt(s)
		}
		if doubt != "" {
			stop(errors.New(doubt))
			return
		}
		send(gradingProgress{Step: &s})
	})
	if j.Shared && climbing && err != nil && ctx.Err() == nil {
		doubt = "the check had no clear result"
	}
	if err = cmp.Or(context.Cause(ctx), err); err != nil {
		return tell.Encode(gradingProgress{Problem: err.Error(), Doubt: doubt})
	}
	return nil
}

func (j gradingRequest) climb(ctx context.Context, self string, began func(check.Step, time.Duration),
	ended func(check.Step),
) error {
	processes := j.Limits.Processes
	if j.Isolation == notIsolated {
		processes += threadsOf(cmp.Or(j.User, os.Geteuid())) // the system counts these too
	}
	spec, known := catalog.ByName(j.Protocol)
	if !known {
		return fmt.Errorf("unknown protocol %q", j.Protocol)
	}
	// Errors about the command must show it as the student wrote it, so it is checked before confined wraps it.
	nodes, err := usernode.New(j.Command, usernode.All)
	if err == nil {
		err = nodes.Check(catalog.DefaultParameters(spec), false)
	}
	if err != nil {
		return err
	}
	_, err = check.Run(ctx, check.Options{
		Command: confined(self, j.User, processes, j.Command), Protocol: spec, Seed: j.Seed, Until: j.Until,
		Folder: j.Logs, MaxLog: maxFile, KeepSpeed: j.Shared, Began: began, Ended: ended,
	})
	return err
}
