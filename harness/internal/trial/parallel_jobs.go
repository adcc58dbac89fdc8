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
	p := progress{screen: screen, what: what, jobs: len(jobs), began: time.Now()}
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
			defer p.done(j.Weight)
			return j.Do(ctx)
		})
	}
	return group.Wait()
}

// progress shows how much time is left.
type progress struct {
	screen *terminal.Screen
	what   string
	began  time.Time
	jobs   int
	weight float64

	mu       sync.Mutex
	finished int
	ready    float64 // weight of the finished jobs
}

func (p *progress) done(weight float64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.finished++
	p.ready += weight
	left := time.Duration(float64(time.Since(p.began)) / p.ready * (p.weight - p.ready))
	p.screen.NowAndThen(fmt.Sprintf("%s: %d of %d runs, %.0f %% of the work, about %v to go", p.what, p.finished, p.jobs,
		100*p.ready/p.weight, left.Round(time.Second)))
}
