package trial

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"gossiprpc/harness/internal/support/terminal"
)

// Job is one piece of work. Its weight is its expected cost, in any unit.
type Job struct {
	Weight float64
	Do     func(context.Context) error
}

// Work does jobs on all processors, and shows how much is left.
func Work(ctx context.Context, screen *terminal.Screen, what string, jobs []Job) error {
	return WorkLimited(ctx, screen, what, jobs, runtime.GOMAXPROCS(0))
}

// WorkLimited is like [Work], but does up to limit jobs at the same time. It begins with the heaviest, so that no
// long one runs alone at the end.
func WorkLimited(ctx context.Context, screen *terminal.Screen, what string, jobs []Job, limit int) error {
	defer screen.Clear()
	p := progress{screen: screen, what: what, jobs: len(jobs), workers: min(limit, len(jobs)), began: time.Now()}
	for _, j := range jobs {
		p.weight += j.Weight
	}
	screen.NowAndThen(fmt.Sprintf("%s: 0 of %d runs", what, len(jobs)))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(limit)
	heavier := func(a, b Job) int { return cmp.Compare(b.Weight, a.Weight) }
	for _, j := range slices.SortedStableFunc(slices.Values(jobs), heavier) {
		group.Go(func() error {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			defer p.done(j.Weight, time.Now())
			return j.Do(ctx)
		})
	}
	return group.Wait()
}

// progress shows how much time is left.
type progress struct {
	screen  *terminal.Screen
	what    string
	began   time.Time
	jobs    int
	workers int
	weight  float64

	mu       sync.Mutex
	finished int
	ready    float64       // weight of the finished jobs
	busy     time.Duration // the sum of their durations
}

// left returns the time until all jobs are done. It scales the durations of the finished jobs, and not the elapsed time,
// in which other workers have done parts of further jobs.
func (p *progress) left(elapsed time.Duration) time.Duration {
	if p.finished == p.jobs {
		return 0
	}
	meanJob := time.Duration(float64(p.busy) / p.ready * p.weight / float64(p.jobs))
	waves := (p.jobs + p.workers - 1) / p.workers
	return max(time.Duration(waves)*meanJob-elapsed, meanJob/2) // a job that is under way is about half done
}

// done counts a job that began at some time, and has just finished.
func (p *progress) done(weight float64, began time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.finished++
	p.ready += weight
	p.busy += time.Since(began)
	left := p.left(time.Since(p.began))
	p.screen.NowAndThen(fmt.Sprintf("%s: %d of %d runs, %.0f %% of the work, about %v to go", p.what, p.finished, p.jobs,
		100*p.ready/p.weight, left.Round(time.Second)))
}
