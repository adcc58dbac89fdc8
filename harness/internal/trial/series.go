package trial

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"strings"
	"sync"
	"time"

	"gossiprpc/harness/history"
)

// Series is a trial that is run with several seeds, from its own on.
type Series struct {
	Trial
	Name string // in errors; default: the protocol's
	Runs int
	// Play runs the trial once. If it is nil, the trial is simulated.
	Play func(context.Context, Trial) (history.History, error)

	Histories // one for each seed, up to the first whose job is not done
}

// Jobs returns a job for each run of the series. If the work ends early, a series has the histories of its first
// seeds. It has no gaps, which would leave out the slow runs.
func Jobs(all ...*Series) (jobs []Job) {
	for _, s := range all {
		s.Histories = nil
		var mu sync.Mutex
		ahead := map[int]history.History{} // runs that have overtaken an earlier one
		for i := range s.Runs {
			t := s.Trial
			t.Seed += uint64(i)
			jobs = append(jobs, Job{float64(t.Effort()), func(ctx context.Context) (err error) {
				var h history.History
				if s.Play != nil {
					h, err = s.Play(ctx, t)
				} else {
					h, err = t.Simulate(ctx)
				}
				if err != nil {
					return fmt.Errorf("%s, %d nodes, seed %d: %w", cmp.Or(s.Name, t.Protocol.Name), t.Nodes, t.Seed, err)
				}
				mu.Lock()
				defer mu.Unlock()
				ahead[i] = h
				for next, ok := ahead[len(s.Histories)]; ok; next, ok = ahead[len(s.Histories)] {
					s.Histories = append(s.Histories, next)
				}
				return nil
			}})
		}
	}
	return jobs
}

// Partial reports whether runs of the series are missing.
func (s *Series) Partial() bool { return len(s.Histories) < s.Runs }

// Effort returns about how much processor time the simulation of a trial takes.
func (t Trial) Effort() time.Duration {
	death := 2*t.Timing.Fail + t.NewsSpread(t.Nodes)
	length := t.WarmUp() + t.Calm + time.Duration(max(1, t.Deaths))*death
	return time.Duration(float64(length) / float64(t.Timing.Gossip) * float64(t.RoundEffort()))
}

// RoundEffort returns about how much processor time a simulated gossip round takes. Nodes that agree take far
// longer, because each one judges all others.
func (t Trial) RoundEffort() time.Duration {
	n := time.Duration(t.Nodes)
	if t.Agree() {
		return (10*n + 7*n*n) * time.Microsecond
	}
	return (25*n + n*n) * time.Microsecond
}

// Histories are those of several runs with the same settings.
type Histories []history.History

// Values returns a figure of each run.
func (all Histories) Values(of func(history.History) float64) []float64 {
	values := make([]float64, len(all))
	for i, h := range all {
		values[i] = of(h)
	}
	return values
}

// Mean returns the estimate of a figure.
func (all Histories) Mean(of func(history.History) float64) Estimate {
	e := Mean(all.Values(of))
	if e.Late > 0 {
		e.Above = Mean(all.Values(func(h history.History) float64 { return of(h.AtBest()) })).Mean
	}
	return e
}

// Sum returns the sum of a figure.
func (all Histories) Sum(of func(history.History) float64) (sum float64) {
	for _, h := range all {
		sum += of(h)
	}
	return sum
}

// Count returns the sum of a count.
func (all Histories) Count(of func(history.History) int) (sum int) {
	for _, h := range all {
		sum += of(h)
	}
	return sum
}

// Mistakes returns Chen's mean mistake duration T_M and mean mistake recurrence time T_MR in seconds. They describe
// the false verdicts of one judge about one node. The calms of all runs count as one, because a mean of the runs
// would leave out those without a mistake. Both are NaN if no run has one.
func (all Histories) Mistakes() (duration, recurrence float64) {
	count := float64(all.Count(func(h history.History) int { return h.Calm.Verdicts.Count + h.Stood }))
	if count == 0 || all.Sum(func(h history.History) float64 { return h.Calm.Length.Seconds() }) == 0 {
		return math.NaN(), math.NaN()
	}
	return all.Sum(func(h history.History) float64 { return h.Calm.Verdicts.Time.Seconds() }) / count,
		all.Sum(func(h history.History) float64 { return h.Calm.Verdicts.Watched.Seconds() }) / count
}

// Unknown returns why the result of a run is unknown, or "" if that of each run is known.
func (all Histories) Unknown() string {
	for _, h := range all {
		if len(h.Absent) > 0 {
			return strings.Join(h.Absent, " ") + " may never have joined: considered failed by all since the warm-up"
		}
	}
	return ""
}
