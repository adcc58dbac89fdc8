package advise

import (
	"context"
	"slices"
	"time"

	"gossiprpc/harness/internal/support/terminal"
)

// contest tests candidates one after the other, and drops each as soon as it cannot win.
type contest struct {
	requirements
	screen *terminal.Screen
	// tested has the candidates with long simulations, the best first. The best has had all its runs.
	tested []prediction
	// dropped has the candidates with short simulations only.
	dropped []prediction
	// spent is the estimated processor time of all runs so far, and of those that it is reserved for.
	spent time.Duration
	// cutShort is set if a candidate was not tried, because the budget was spent.
	cutShort bool
}

// allowance returns the budget for the next long test. It is half of what is left, so that others can follow.
func (c *contest) allowance() time.Duration { return (c.scaled(searchBudget) - c.spent) / 2 }

// mayGoOn reports whether another candidate may be tried. The first one always is.
func (c *contest) mayGoOn() bool {
	if len(c.tested) > 0 && c.allowance() <= 0 {
		c.cutShort = true
	}
	return !c.cutShort
}

// chance is the factor by which a part of the runs may overstate a candidate's traffic.
const chance = 1.25

// leader returns the best tested candidate, if it fulfils all wishes.
func (c *contest) leader() (_ prediction, ok bool) {
	if len(c.tested) == 0 {
		return prediction{}, false
	}
	return c.tested[0], c.excess(c.tested[0]).distance() == 0
}

// outpriced reports whether a candidate at this price cannot win, because a cheaper one has no weakness.
func (c *contest) outpriced(price float64) bool {
	best, ok := c.leader()
	return ok && best.alarms == 0 && best.reserve() == 0 && !c.tight(best) && price > chance*best.price()
}

// beaten reports whether a candidate cannot win, whatever the rest of its runs show.
func (c *contest) beaten(p prediction) bool {
	best, ok := c.leader()
	if !ok {
		return false
	}
	lessExact := best.alarms == 0 && (p.alarms > 0 || best.reserve() == 0 && p.reserve() > 0)
	return lessExact || p.slowest() > c.Within || p.paused > 0 || c.outpriced(p.price())
}

// enterScouts finds the best candidates of one way to decide by short simulations, and tests those that may win.
func (c *contest) enterScouts(ctx context.Context, alone bool) error {
	const what = "short simulations"
	scouts := c.scouts(alone)
	for _, s := range scouts {
		c.fit(s, c.scaled(searchBudget)/6/time.Duration(len(scouts)))
	}
	tried, err := c.predict(ctx, what, scouts[:1])
	// The candidates of one way differ in traffic by less than a factor of three.
	if err == nil && !c.outpriced(c.adjusted(tried[0]).price()/3) {
		var more []prediction
		more, err = c.predict(ctx, what, scouts[1:])
		tried = append(tried, more...)
	}
	for _, p := range c.finalists(tried) {
		if tuned := c.adjusted(p); err == nil && !c.outpriced(tuned.price()) && c.mayGoOn() {
			if err = c.enter(ctx, tuned.Candidate); err == nil {
				continue
			}
		}
		c.dropped = append(c.dropped, p)
	}
	return err
}

// mostRetries limits how often a candidate is tested again with shorter intervals. A try may end after its first
// deaths, which need not include a slow one, so several tries can be needed.
const mostRetries = 5

// enter tests a candidate. If it is too slow, or leaves too little time for rare deaths, it gets shorter intervals.
func (c *contest) enter(ctx context.Context, candidate Candidate) error {
	for try := 0; ; try++ {
		mayRetry := try < mostRetries && c.allowance() > 0
		retries := func(p prediction) bool {
			shorter := c.adjusted(p)
			return mayRetry && c.tight(p) && shorter.Timing.Fail < p.Timing.Fail && !c.outpriced(shorter.price())
		}
		p, err := c.test(ctx, candidate, c.allowance(), func(p prediction) bool { return retries(p) || c.beaten(p) })
		if err != nil {
			return err
		}
		if !retries(p) {
			c.add(p)
			return nil
		}
		candidate = c.adjusted(p).Candidate
	}
}

func (c *contest) add(p prediction) {
	c.tested = append(c.tested, p)
	slices.SortStableFunc(c.tested, c.compare)
}
