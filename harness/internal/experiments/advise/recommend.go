package advise

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/detector"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
)

// advice is the result of the search.
type advice struct {
	// all has the candidates, the best first.
	all []prediction
	// defaults is the best candidate's protocol with its default settings, or nil if these miss a wish.
	defaults *prediction
	// cutShort is set if the budget did not suffice for all candidates that might have won.
	cutShort bool
}

// recommend searches for the best candidate. The rules of the protocols say which candidates are worth a try. Short
// simulations show how long their intervals may be, and longer ones test those that may win.
//
// With an error it returns the candidates that have finished their long or their short simulations.
func (q requirements) recommend(ctx context.Context, screen *terminal.Screen) (a advice, err error) {
	c := &contest{requirements: q, screen: screen, spent: q.rackReserve()}
	for _, alone := range slices.Backward(q.searched()) { // nodes without a monitor send less, so they often win
		if err == nil && c.mayGoOn() {
			err = c.enterScouts(ctx, alone)
		}
	}
	if _, fulfilled := c.leader(); err == nil && !fulfilled && c.mayGoOn() {
		err = c.enterDefaults(ctx)
	}
	if err == nil {
		c.tested[0].hang, err = c.hang(ctx, c.tested[0].Candidate)
	}
	if err == nil {
		c.tested[0].rack, err = c.loseRack(ctx, c.tested[0].Candidate)
	}
	if best, _ := c.leader(); err == nil && len(q.unmet(best)) == 0 {
		a.defaults, err = c.testDefaults(ctx, best)
	}
	a.all, a.cutShort = append(c.tested, c.dropped...), c.cutShort
	return a, err
}

// scouts returns short runs of the candidates that should be the best by the rules.
func (q requirements) scouts(alone bool) (series []*trial.Series) {
	candidates := kinds(q.Nodes, alone)[:4]
	if alone { // fewer, because they take longer to simulate
		candidates = []Candidate{candidates[0], libraryDefaults()}
	}
	for _, c := range candidates {
		for _, rounds := range c.rounds() {
			c.Timing.Fail = time.Duration(rounds * float64(c.Timing.Gossip))
			fail := float64(c.Timing.Fail) * float64(q.Within) / float64(c.estimate(q.Nodes))
			c := q.tuned(c, time.Duration(fail), rounds)
			calm := 10 * c.Timing.Gossip
			if catalog.StyleOf(c.Protocol) == catalog.Library {
				calm *= 10 // its traffic comes in bursts, one for each lost call
			}
			series = append(series, q.series(c, q.Loss, max(2, 8/q.deaths()), calm))
		}
	}
	return series
}

// tuned is like [Candidate.with], but its timeouts also outlast the user's pauses.
func (q requirements) tuned(c Candidate, fail time.Duration, rounds float64) Candidate {
	if !c.cluster().NodesVote() {
		fail = max(fail, q.leastLimit())
	}
	return q.withStall(c.with(fail, rounds, q.Delay))
}

// finalists returns the scouts of one way to decide that are the best with adjusted intervals: two, or three if the
// user wants only this way.
func (q requirements) finalists(tried []prediction) (best []prediction) {
	most := 2
	if len(q.searched()) == 1 {
		most = 3
	}
	better := func(a, b prediction) int { return q.compare(q.adjusted(a), q.adjusted(b)) }
	for _, p := range slices.SortedStableFunc(slices.Values(tried), better) {
		alike := func(b prediction) bool { return b.Protocol.Name == p.Protocol.Name && b.Detector == p.Detector }
		if len(best) < most && !slices.ContainsFunc(best, alike) {
			best = append(best, p)
		}
	}
	return best
}

// adjusted returns the prediction for the longest intervals that are fast enough, since they cost the least. It leaves
// a fifth of the time for deaths that take longer than those simulated, or less if the bytes require that.
func (q requirements) adjusted(p prediction) prediction {
	if p.missed > 0 {
		return p
	}
	longest := float64(q.Within) / float64(p.slowest())
	by := min(0.8*longest, 0.95*float64(q.Within)/float64(q.rarest(p)))
	if q.Bytes > 0 {
		by = min(max(by, math.Sqrt(longest*p.bytes/q.Bytes)), 0.93*longest)
	}
	rounds := float64(p.Timing.Fail) / float64(p.Timing.Gossip)
	c := q.tuned(p.Candidate, time.Duration(by*float64(p.Timing.Fail)), rounds)
	by = float64(c.Timing.Gossip) / float64(p.Timing.Gossip)
	p.Candidate = c
	p.bytes /= by
	p.found = slices.Clone(p.found)
	for i := range p.found {
		p.found[i] = time.Duration(by * float64(p.found[i]))
	}
	return p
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
type predictionOverLimit struct{ time, alarms, bytes, pause float64 }

func (q requirements) excess(p prediction) predictionOverLimit {
	e := predictionOverLimit{time: float64(p.slowest()) / float64(q.Within), alarms: p.alarmRate() / q.FalseAlarms}
	e.pause = 1 + float64(p.paused)
	if q.Bytes > 0 {
		e.bytes = p.bytes / q.Bytes
	}
	return e
}

// distance is 0 if all wishes are fulfilled.
func (e predictionOverLimit) distance() float64 {
	return math.Log(max(1, e.time)) + math.Log(max(1, e.alarms)) + math.Log(max(1, e.bytes)) + math.Log(e.pause)
}

// rarest estimates the time to a verdict after an unlucky loss of messages. The few simulated deaths may include none,
// but those of the stress test do.
func (q requirements) rarest(p prediction) time.Duration {
	if q.Loss == 0 || p.hard == nil || p.hard.missed > 0 || len(p.hard.found) == 0 {
		return p.slowest()
	}
	return max(p.slowest(), p.hard.slowest())
}

// tight reports whether the simulated deaths leave too little time for rarer ones, which take longer: less than 15 %, or
// less than the stress test has needed.
func (q requirements) tight(p prediction) bool {
	return float64(p.slowest()) > 0.85*float64(q.Within) || q.rarest(p) > q.Within
}

// compare sorts the better prediction first: the one closer to the wishes, else the one with fewer false
// alarms, now or with more loss, else the one that is not tight, else the one with fewer bytes.
func (q requirements) compare(a, b prediction) int {
	rank := map[bool]int{true: 1}
	return cmp.Or(
		cmp.Compare(q.excess(a).distance(), q.excess(b).distance()),
		cmp.Compare(a.alarmRate(), b.alarmRate()),
		cmp.Compare(a.reserve(), b.reserve()),
		cmp.Compare(rank[q.tight(a)], rank[q.tight(b)]),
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
