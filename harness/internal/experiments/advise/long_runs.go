package advise

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/trial"
)

// errDecided ends the work on a candidate whose further runs would change nothing.
var errDecided = errors.New("decided")

// test simulates a candidate for as long as the budget allows: at the user's loss, at a higher one, and with the user's
// pauses. It ends early once decided is true of the first seeds. The result does not depend on the order in which the
// runs finish.
func (c *contest) test(
	ctx context.Context, candidate Candidate, budget time.Duration, decided func(prediction) bool,
) (p prediction, err error) {
	usual, hard, paused := c.long(candidate, budget)
	all := []*trial.Series{usual, hard, paused}
	var mu sync.Mutex
	ahead := map[int]trial.Histories{} // seeds that have overtaken an earlier one
	record := func(run int, histories trial.Histories) error {
		mu.Lock()
		defer mu.Unlock()
		ahead[run] = histories
		for len(usual.Histories) == 0 || !decided(p) {
			next, ok := ahead[len(usual.Histories)]
			if !ok {
				return nil
			}
			for i, s := range withRun(all, len(usual.Histories)) {
				s.Histories = append(s.Histories, next[i])
			}
			p = summary(usual)
			p.hard, p.pauses = new(summary(hard)), pausesPerRun*len(paused.Histories)
			p.paused = paused.Count(func(h history.History) int { return len(h.Mistakes) })
		}
		return errDecided
	}
	var jobs []trial.Job
	for run := range usual.Runs { // one job for all trials of a seed: equal jobs give a good forecast
		jobs = append(jobs, trial.Job{Weight: 1, Do: func(ctx context.Context) error {
			histories, err := simulateSeed(ctx, withRun(all, run), run)
			if err != nil {
				return err
			}
			return record(run, histories)
		}})
	}
	what := fmt.Sprintf("testing %s with T_fail %v", candidate.Protocol.Name, candidate.Timing.Fail)
	if err = trial.Work(ctx, c.screen, what, jobs); errors.Is(err, errDecided) {
		err = nil
	}
	c.spent += spentOn(all...)
	return p, err
}

const pausesPerRun = 3

// withRun returns the series that have a run with this index.
func withRun(all []*trial.Series, run int) []*trial.Series {
	return slices.DeleteFunc(slices.Clone(all), func(s *trial.Series) bool { return run >= s.Runs })
}

// simulateSeed returns the history of one run of each series.
func simulateSeed(ctx context.Context, all []*trial.Series, run int) (histories trial.Histories, _ error) {
	for _, s := range all {
		t := s.Trial
		t.Seed += uint64(run)
		h, err := t.Simulate(ctx)
		if err != nil {
			return nil, fmt.Errorf("%s, %d nodes, seed %d: %w", t.Protocol.Name, t.Nodes, t.Seed, err)
		}
		histories = append(histories, h)
	}
	return histories, nil
}

// hardLoss returns a loss that is greater than what the user expects. It shows which candidates have reserves.
func (q requirements) hardLoss() float64 { return min(max(2*q.Loss, 0.1), harness.MostLoss) }

// long divides a budget among the long runs of a candidate. No series has more runs than usual, and paused has none if
// the user has named no pause.
func (q requirements) long(c Candidate, budget time.Duration) (usual, hard, paused *trial.Series) {
	calm := leastCalm * c.Timing.Gossip
	usual = q.fill(q.series(c, q.Loss, max(4, 16/q.deaths()), calm), budget*3/5)
	hard, paused = q.series(c, q.hardLoss(), usual.Runs, calm), q.series(c, q.Loss, 0, 0)
	hard.Deaths = 1
	if q.Pause > 0 {
		paused.Fault, paused.Runs = trial.Pauses(q.Pause, pausesPerRun), usual.Runs
	}
	return usual, q.fill(hard, budget/4), q.fit(paused, budget/5)
}
