package advise

import (
	"context"
	"math"
	"slices"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/trial"
)

// prediction is what simulations say of a candidate.
type prediction struct {
	Candidate
	found   []time.Duration // from each death to the verdict, ascending
	missed  int             // deaths without a verdict
	alarms  int             // false alarms
	watched time.Duration   // virtual time in which they were counted
	bytes   float64         // that a node sends in a second
	wrong   float64         // share of time for which a node suspects another one that runs
	pauses  int             // that were simulated
	paused  int             // false failures in the runs with these pauses

	hard *prediction // the same with more loss; nil: only short simulations were made
	hang *prediction // the same if a process hangs for good; nil: not simulated
	rack *prediction // the same if a rack loses power; nil: not simulated
}

// deaths returns how many nodes die in a trial. Most nodes must stay up, as in a real cluster.
func (q requirements) deaths() int { return min(max(1, q.Nodes/8), 4) }

// series returns the runs of a candidate. Run i of each candidate has the same seed.
func (q requirements) series(c Candidate, loss float64, runs int, calm time.Duration) *trial.Series {
	t := trial.Trial{
		ClusterSpec: c.cluster(), Loss: loss, ServersLoss: loss, Delay: q.Delay, Calm: calm, Deaths: q.deaths(), Power: q.power,
	}
	t.Nodes, t.Seed = q.Nodes, q.seed
	// Phi gets quicker as it learns, and the advice must also hold for a young cluster.
	t.Warm = t.WarmUp() - t.Memory(q.Nodes) + t.Memory(2)
	if catalog.StyleOf(c.Protocol) == catalog.Library {
		t.Warm /= 2 // a simulated cluster starts joined, and its members stop gossiping after about 2 × T_fail
	}
	return &trial.Series{Trial: t, Runs: runs}
}

// predict simulates the series. If the work ends early, it returns the predictions of those that have finished.
func (c *contest) predict(ctx context.Context, what string, all []*trial.Series) (finished []prediction, err error) {
	err = trial.Work(ctx, c.screen, what, trial.Jobs(all...))
	c.spent += spentOn(all...)
	for _, s := range all {
		if !s.Partial() {
			finished = append(finished, summary(s))
		}
	}
	return finished, err
}

// detail simulates a series that answers a further question about the best candidate.
func (c *contest) detail(ctx context.Context, what string, s *trial.Series) (*prediction, error) {
	all, err := c.predict(ctx, what, []*trial.Series{c.fit(s, c.scaled(detailBudget))})
	if err != nil {
		return nil, err
	}
	return &all[0], nil
}

func summary(s *trial.Series) prediction {
	p := prediction{Candidate: Candidate{s.Parameters, s.Judges}, missed: int(s.Sum(history.Missed))}
	p.bytes, p.wrong = s.Mean(history.Wire).Mean, s.Mean(history.ObserversWrong).Mean/100
	p.alarms, p.watched = falseVerdicts(s.Histories)
	for _, h := range s.Histories {
		for _, d := range h.Deaths {
			if found := d.Verdicts.Last(); found != history.None {
				p.found = append(p.found, found)
			}
		}
	}
	slices.Sort(p.found)
	return p
}

// falseVerdicts returns how many false verdicts a judge has given in some runs, rounded up, and in how much time.
// It includes the time after the deaths.
func falseVerdicts(all trial.Histories) (count int, watched time.Duration) {
	sum := 0.0
	for _, h := range all {
		sum += h.Whole.FalseVerdicts()
		watched += h.Whole.Length
	}
	return int(math.Ceil(sum)), watched
}
