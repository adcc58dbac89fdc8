// Package batch runs several clusters at a time, shows their progress, and writes their results for CI.
//
// A real cluster spends most of its time waiting for timeouts, so a few of them fit on one core.
package batch

import (
	"context"
	"errors"
	"fmt"
	"io"

	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
	"gossiprpc/harness/scenario"
)

// Job is the run of one cluster, with a result of type T.
type Job[T any] struct {
	Name string // labels the job's lines
	// Length estimates the job's duration, in any unit. Of jobs that run in parallel, the longer ones start first.
	Length float64
	// Do runs the cluster and removes it. It may print a heading and its verdict to out, which is discarded if jobs
	// run in parallel.
	Do func(ctx context.Context, out io.Writer, p scenario.Progress) (T, error)
}

// Batch is a list of jobs.
type Batch[T any] struct {
	Jobs     []Job[T]
	Together int            // how many jobs run at a time
	Details  bool           // a terminal keeps every event, as a log does
	Verdict  func(T) string // the text that announces a job's result
}

// Run returns the results of the jobs that have ended without an error, in the order of the jobs. The first error, or
// the end of ctx, stops the other jobs. Run returns only when all of them have cleaned up.
func (b Batch[T]) Run(ctx context.Context, out io.Writer) (results []T, err error) {
	if together := min(b.Together, len(b.Jobs)); together > 1 {
		results, err = b.inParallel(ctx, terminal.On(out), together)
	} else {
		results, err = b.inTurn(ctx, terminal.On(out))
	}
	if errors.Is(err, context.Canceled) {
		err = interruptedError{len(b.Jobs) - len(results), len(b.Jobs)}
	}
	return results, err
}

// interruptedError is the error of a batch that was interrupted.
type interruptedError struct{ left, all int }

func (u interruptedError) Error() string {
	return fmt.Sprintf("%d of %d runs did not finish", u.left, u.all)
}

func (interruptedError) Unwrap() error { return context.Canceled }

func (b Batch[T]) inParallel(ctx context.Context, screen *terminal.Screen, together int) ([]T, error) {
	fmt.Fprintf(screen, "\n%d runs, %d at a time\n\n", len(b.Jobs), together)
	display := newProgressBoard(screen, b.Details)
	ended := make([]*T, len(b.Jobs))
	var work []trial.Job
	for i, job := range b.Jobs {
		line := display.add(job.Name)
		work = append(work, trial.Job{Weight: 1 + job.Length, Do: func(ctx context.Context) error {
			line.begin()
			result, err := job.Do(ctx, io.Discard, line)
			if err != nil {
				line.stop()
				return err
			}
			line.end(b.Verdict(result))
			ended[i] = &result
			return nil
		}})
	}
	stop := display.show(ctx)
	err := trial.WorkLimited(ctx, terminal.On(io.Discard), "", work, together) // the board shows the progress
	stop()
	var results []T
	for _, result := range ended {
		if result != nil {
			results = append(results, *result)
		}
	}
	return results, err
}

func (b Batch[T]) inTurn(ctx context.Context, screen *terminal.Screen) (results []T, _ error) {
	for _, job := range b.Jobs {
		if ctx.Err() != nil {
			return results, ctx.Err()
		}
		result, err := job.Do(ctx, screen, scenario.NewPrinter(screen))
		if err != nil {
			return results, err
		}
		results = append(results, result)
	}
	return results, nil
}
