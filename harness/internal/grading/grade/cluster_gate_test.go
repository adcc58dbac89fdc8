package grade

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// TestClustersFitTheCores lets eight submissions queue on two cores, and counts how many get in within a minute.
func TestClustersFitTheCores(t *testing.T) {
	for name, c := range map[string]struct {
		others, each float64 // cores
		err          error
		want         int32
	}{
		"light clusters":      {each: 0.1, want: 8},
		"usual clusters":      {each: 0.5, want: 4},
		"heavy clusters":      {each: 1, want: 2},
		"a saturated machine": {others: 2, want: 1},
		"an unknown load":     {each: 2, err: errors.ErrUnsupported, want: 8},
	} {
		synctest.Test(t, func(t *testing.T) {
			g, last, sum := newClusterGate(), time.Now(), 0.0
			g.cores, g.used = 2, func() (time.Duration, error) {
				sum, last = sum+float64(time.Since(last))*(c.others+c.each*float64(g.running.Load())), time.Now()
				return time.Duration(sum), c.err
			}
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			var queue sync.WaitGroup
			for range 8 {
				queue.Go(func() {
					if err := g.enter(ctx); err != nil && !errors.Is(err, context.DeadlineExceeded) {
						t.Error(err)
					}
				})
			}
			if queue.Wait(); g.running.Load() != c.want {
				t.Errorf("%s: %d run, want %d", name, g.running.Load(), c.want)
			}
			for range c.want {
				g.leave()
			}
			began := time.Now()
			if err := g.enter(t.Context()); err != nil || time.Since(began) > 0 {
				t.Errorf("%s: the only cluster has waited for %v, %v", name, time.Since(began), err)
			}
		})
	}
}
