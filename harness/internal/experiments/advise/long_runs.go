package advise

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
)

// errDecided ends the work on a candidate whose further runs would change nothing.
var errDecided = errors.New("decided")

// test simulates a candidate for long: at the user's loss, at a higher one, and with the user's pauses. It ends early
// once decided is true of the first seeds. The result does not depend on the order in which the runs finish.
func (q requirements) test(
	ctx context.Context, screen *terminal.Screen, c Candidate, decided func(prediction) bool,
) (p prediction, err error) {
	usual, hard, paused := q.long(c, q.Loss), q.long(c, q.hardLoss()), q.series(c, q.Loss, 0, 0)
	all := []*trial.Series{usual, hard}
	if q.Pause > 0 {
		paused.Fault, all = trial.Pauses(q.Pause, pausesPerRun), append(all, paused)
	}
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
			for i, s := range all {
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
			histories, err := simulateSeed(ctx, all, run)
			if err != nil {
				return err
			}
			return record(run, histories)
		}})
	}
	what := fmt.Sprintf("testing %s with T_fail %v", c.Protocol.Name, c.Timing.Fail)
	if err = trial.Work(ctx, screen, what, jobs); errors.Is(err, errDecided) {
		err = nil
	}
	return p, err
}

const pausesPerRun = 3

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

// long returns the long runs of a candidate.
func (q requirements) long(c Candidate, loss float64) *trial.Series {
	budget := 4 * time.Second // of processor time
	if c.alone() {
		budget *= 5 // or hardly any time could be simulated
	}
	if loss > q.Loss {
		budget /= 2
	}
	s := q.series(c, loss, max(4, 16/q.deaths()), 0)
	rounds := (q.effort*float64(budget)/float64(s.Runs) - float64(s.Effort())) / float64(s.RoundEffort())
	s.Calm = time.Duration(max(rounds, 20) * float64(c.Timing.Gossip))
	return s
}
