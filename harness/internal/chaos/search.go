package chaos

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"gossiprpc/harness/scenario"
)

// ErrFound is wrapped by the error of a search in which a plan has failed.
var ErrFound = errors.New("an invariant does not hold")

// Finding is a plan that has failed, and its number in the search.
type Finding struct {
	Outcome
	Number uint64
}

// Tally is the state of a search.
type Tally struct {
	Began        time.Time
	Plans        uint64
	Played       uint64
	Findings     []Finding // in the order of their numbers once the search has ended
	Excused      map[scenario.Excuse]int
	Interruption error // why not all plans were run
}

// Search calls play for the numbers from 0 to plans-1, on all processors, until ctx ends or play returns an error.
// It calls done after each plan, and these calls do not overlap.
func Search(ctx context.Context, plans uint64, play func(uint64) (Outcome, error), done func(Outcome, Tally)) Tally {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	t := Tally{Began: time.Now(), Plans: plans, Excused: map[scenario.Excuse]int{}}
	var mu sync.Mutex // guards t
	var next atomic.Uint64
	var workers sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() {
			for i := next.Add(1) - 1; i < plans && ctx.Err() == nil; i = next.Add(1) - 1 {
				o, err := play(i)
				if err != nil {
					stop(err)
					return
				}
				mu.Lock()
				t.add(i, o)
				done(o, t)
				mu.Unlock()
			}
		})
	}
	workers.Wait()
	slices.SortFunc(t.Findings, func(a, b Finding) int { return cmp.Compare(a.Number, b.Number) })
	if t.Played < plans {
		t.Interruption = context.Cause(ctx)
	}
	return t
}

func (t *Tally) add(number uint64, o Outcome) {
	t.Played++
	if o.Failure != nil {
		t.Findings = append(t.Findings, Finding{o, number})
	}
	for why, n := range o.Excused {
		t.Excused[why] += n
	}
}

// Progress describes a search that is under way. unit is its word for plans.
func (t Tally) Progress(unit string) string {
	left := time.Duration(float64(time.Since(t.Began)) / float64(t.Played) * float64(t.Plans-t.Played))
	return fmt.Sprintf("%d of %d %s, %d failed, about %v to go", t.Played, t.Plans, unit, len(t.Findings),
		left.Round(time.Second))
}

// Err returns an error unless all plans were run and have passed.
func (t Tally) Err(unit string) error {
	switch {
	case len(t.Findings) > 0:
		return fmt.Errorf("%w in %d of %d %s", ErrFound, len(t.Findings), t.Played, unit)
	case t.Interruption != nil:
		return fmt.Errorf("stopped after %d of %d %s: %w", t.Played, t.Plans, unit, t.Interruption)
	}
	return nil
}
