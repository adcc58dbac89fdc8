package advise

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
)

// recommend returns the tested candidates, the best first. The rules of the protocols say which candidates are worth
// a try. Short simulations show how long their intervals may be, and longer ones test the best.
//
// With an error it returns the candidates that have finished, in the last stage and in the one before.
func (q requirements) recommend(ctx context.Context, screen *terminal.Screen) ([]prediction, error) {
	tried, err := predict(ctx, screen, "short simulations", q.scouts())
	if err != nil {
		return tried, err
	}
	finals, err := q.test(ctx, screen, "long simulations", q.finalists(tried))
	if err != nil {
		return append(finals, tried...), err
	}
	if finals, err = q.shorten(ctx, screen, finals); err != nil || len(q.unmet(finals[0])) == 0 {
		return finals, err
	}
	return q.withDefaults(ctx, screen, finals)
}

// shorten tests each finalist that was too slow again with shorter intervals, at most twice. It may then be the best.
func (q requirements) shorten(ctx context.Context, screen *terminal.Screen, finals []prediction) ([]prediction, error) {
	for range 2 {
		var shorter []Candidate
		kept := slices.DeleteFunc(slices.Clone(finals), func(p prediction) bool {
			slow, fail := q.excess(p).time > 1, p.Timing.Fail
			if q.adjust(&p); !slow || p.Timing.Fail >= fail {
				return false
			}
			shorter = append(shorter, p.Candidate)
			return true
		})
		if len(shorter) == 0 {
			break
		}
		again, err := q.test(ctx, screen, "again, with shorter intervals", shorter)
		if err != nil {
			return append(again, finals...), err
		}
		finals = slices.SortedStableFunc(slices.Values(append(kept, again...)), q.compare)
	}
	return finals, nil
}

// test simulates the candidates for long, and returns the best first.
func (q requirements) test(
	ctx context.Context, screen *terminal.Screen, what string, best []Candidate,
) ([]prediction, error) {
	lossy := q.long(best, q.hardLoss())
	finals, err := predict(ctx, screen, what, q.long(best, q.Loss), lossy...)
	if err != nil {
		return finals, err
	}
	for i, s := range lossy {
		hard := summary(s)
		finals[i].hard = &hard
	}
	slices.SortStableFunc(finals, q.compare)
	return finals, nil
}

// hardLoss returns a loss that is greater than what the user expects. It shows which candidates have reserves.
func (q requirements) hardLoss() float64 { return min(max(2*q.Loss, 0.1), harness.MostLoss) }

// scouts returns short runs of the candidates that should be the best by the rules.
func (q requirements) scouts() []*trial.Series {
	var series []*trial.Series
	runs := max(2, 8/q.deaths())
	for _, alone := range q.searched() {
		few := 4
		if alone {
			few = 2 // they take longer to simulate
		}
		candidates := kinds(q.Nodes, alone)[:few]
		if alone {
			library, _ := protocol.ByName(settings.Library)
			candidates[few-1] = Candidate{Parameters: protocol.DefaultParameters(library), Alone: true}
		}
		for _, c := range candidates {
			for _, rounds := range c.rounds() {
				usual := c.Timing
				c.Timing.Fail = time.Duration(rounds * float64(usual.Gossip))
				fail := float64(c.Timing.Fail) * float64(q.Within) / float64(c.estimate(q.Nodes))
				c := c.with(time.Duration(fail), rounds, q.Delay)
				series = append(series, q.series(c, q.Loss, runs, 10*c.Timing.Gossip))
			}
		}
	}
	return series
}

// finalists returns the best candidates, with adjusted intervals: two with a monitor and two without, or
// three if the user wants only one of these.
func (q requirements) finalists(tried []prediction) []Candidate {
	tried = slices.Clone(tried)
	for i := range tried {
		q.adjust(&tried[i])
	}
	slices.SortStableFunc(tried, q.compare)
	most := 2
	if len(q.searched()) == 1 {
		most = 3
	}
	type kind struct {
		alone              bool
		protocol, detector string
	}
	seen, count := map[kind]bool{}, map[bool]int{}
	var best []Candidate
	for _, p := range tried {
		k := kind{p.Alone, p.Protocol.Name, p.Detector.Rule}
		if !seen[k] && count[p.Alone] < most {
			best = append(best, p.Candidate)
			count[p.Alone]++
		}
		seen[k] = true
	}
	return best
}

// adjust gives the candidate the longest intervals that are fast enough, since they cost the least. It leaves
// a fifth of the time for deaths that take longer than those simulated, or less if the bytes require that.
func (q requirements) adjust(p *prediction) {
	if p.missed > 0 {
		return
	}
	longest := float64(q.Within) / float64(p.slowest())
	by := 0.8 * longest
	if q.Bytes > 0 {
		by = min(max(by, math.Sqrt(longest*p.bytes/q.Bytes)), 0.93*longest)
	}
	rounds := float64(p.Timing.Fail) / float64(p.Timing.Gossip)
	c := p.with(time.Duration(by*float64(p.Timing.Fail)), rounds, q.Delay)
	by = float64(c.Timing.Gossip) / float64(p.Timing.Gossip)
	p.Candidate = c
	p.bytes /= by
	p.found = slices.Clone(p.found)
	for i := range p.found {
		p.found[i] = time.Duration(by * float64(p.found[i]))
	}
}

// long returns the long runs of the finalists.
func (q requirements) long(best []Candidate, loss float64) []*trial.Series {
	series := make([]*trial.Series, len(best))
	for i, c := range best {
		budget := 4 * time.Second // of processor time
		if c.Alone {
			budget *= 5 // or hardly any time could be simulated
		}
		if loss > q.Loss {
			budget /= 2
		}
		s := q.series(c, loss, max(4, 16/q.deaths()), 0)
		rounds := (q.effort*float64(budget)/float64(s.Runs) - float64(s.Effort())) / float64(s.RoundEffort())
		s.Calm = time.Duration(max(rounds, 20) * float64(c.Timing.Gossip))
		series[i] = s
	}
	return series
}

// slowest returns the longest time to a verdict. It is infinite if a death was not found.
func (p prediction) slowest() time.Duration {
	if p.missed > 0 || len(p.found) == 0 {
		return math.MaxInt64
	}
	return p.found[len(p.found)-1]
}

const week = 7 * 24 * time.Hour

// alarmRate returns the false alarms in a week, if there are as many as in the simulation.
func (p prediction) alarmRate() float64 {
	return float64(p.alarms) * float64(week) / float64(p.watched)
}

// reserve returns the false alarms in a week with more loss than expected.
func (p prediction) reserve() float64 {
	if p.hard == nil {
		return 0
	}
	return p.hard.alarmRate()
}

// predictionOverLimit says how many times as much as the user wants each prediction is. Up to 1 the wish is fulfilled.
type predictionOverLimit struct{ time, alarms, bytes float64 }

func (q requirements) excess(p prediction) predictionOverLimit {
	e := predictionOverLimit{time: float64(p.slowest()) / float64(q.Within), alarms: p.alarmRate() / q.FalseAlarms}
	if q.Bytes > 0 {
		e.bytes = p.bytes / q.Bytes
	}
	return e
}

// distance is 0 if all wishes are fulfilled.
func (e predictionOverLimit) distance() float64 {
	return math.Log(max(1, e.time)) + math.Log(max(1, e.alarms)) + math.Log(max(1, e.bytes))
}

// compare sorts the better prediction first: the one closer to the wishes, else the one with fewer false
// alarms, now or with more loss, else the one with fewer bytes.
func (q requirements) compare(a, b prediction) int {
	return cmp.Or(
		cmp.Compare(q.excess(a).distance(), q.excess(b).distance()),
		cmp.Compare(a.alarmRate(), b.alarmRate()),
		cmp.Compare(a.reserve(), b.reserve()),
		cmp.Compare(a.price(), b.price()),
	)
}

// price returns the bytes that a node sends in a second. Phi must be clearly cheaper than the timeout to be
// preferred, because the Go library has the timeout only.
func (p prediction) price() float64 {
	if p.Detector.Rule == detector.Phi {
		return 1.3 * p.bytes
	}
	return p.bytes
}
