package recommend

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"gossiprpc/harness/tasks/terminal"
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

	hard *prediction // the same with more loss; nil: not simulated
}

// plan is a candidate with its runs.
type plan struct {
	Candidate
	loss float64
	runs int
	calm time.Duration // before the first death of each run
}

// measure simulates the plans on all processors. Run i of each plan has the same seed.
func (q question) measure(ctx context.Context, screen *terminal.Screen, what string, plans []plan) ([]prediction, error) {
	var whole, done time.Duration // expected processor time
	outcomes := make([][]outcome, len(plans))
	for i, p := range plans {
		outcomes[i] = make([]outcome, p.runs)
		whole += time.Duration(p.runs) * q.cost(p)
	}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(runtime.GOMAXPROCS(0))
	var mu sync.Mutex
	began := time.Now()
	for i, p := range plans {
		for run := range p.runs {
			group.Go(func() (err error) {
				if ctx.Err() != nil {
					return ctx.Err()
				}
				t := trial{q.Cluster, p.Candidate, q.seed + uint64(run), p.calm}
				t.Loss = p.loss
				outcomes[i][run], err = t.run(ctx)
				mu.Lock()
				defer mu.Unlock()
				done += q.cost(p)
				left := time.Duration(float64(time.Since(began)) * float64(whole-done) / float64(done))
				screen.NowAndThen(fmt.Sprintf("%s: %d %%, about %v left", what, 100*done/whole, left.Round(time.Second)))
				return err
			})
		}
	}
	err := group.Wait()
	screen.Clear()
	predictions := make([]prediction, len(plans))
	for i, p := range plans {
		predictions[i] = summary(p.Candidate, outcomes[i])
	}
	return predictions, err
}

func summary(c Candidate, runs []outcome) prediction {
	p := prediction{Candidate: c}
	for _, o := range runs {
		p.found = append(p.found, o.found...)
		p.missed += o.missed
		p.alarms += o.alarms
		p.watched += o.watched
		p.bytes += o.bytes / float64(len(runs))
		p.wrong += o.wrong / float64(len(runs))
	}
	slices.Sort(p.found)
	return p
}

// cost returns about how much processor time a run takes.
func (q question) cost(p plan) time.Duration {
	rounds := q.overhead(p.Candidate) + float64(p.calm)/float64(p.Timing.Gossip)
	return time.Duration(rounds * float64(q.roundCost(p.Alone)))
}

// roundCost returns the processor time of a gossip round. Nodes that decide by themselves take far longer,
// because each one judges all others.
func (q question) roundCost(alone bool) time.Duration {
	n := time.Duration(q.Nodes)
	if alone {
		return (10*n + 7*n*n) * time.Microsecond
	}
	return (25*n + n*n) * time.Microsecond
}

// overhead returns the number of rounds in a run besides the calm.
func (q question) overhead(c Candidate) float64 {
	t := trial{Cluster: q.Cluster, Candidate: c}
	perDeath := c.estimate(q.Nodes) + c.Timing.Fail
	rounds := float64(WarmUp(t.Parameters, t.Nodes)+time.Duration(t.deaths())*perDeath) / float64(c.Timing.Gossip)
	return rounds
}
