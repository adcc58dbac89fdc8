package advise

import (
	"context"
	"slices"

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
	tried, err := predict(ctx, c.screen, what, scouts[:1])
	// The candidates of one way differ in traffic by less than a factor of three.
	if err == nil && !c.outpriced(c.adjusted(tried[0]).price()/3) {
		var more []prediction
		more, err = predict(ctx, c.screen, what, scouts[1:])
		tried = append(tried, more...)
	}
	for _, p := range c.finalists(tried) {
		if tuned := c.adjusted(p); err == nil && !c.outpriced(tuned.price()) {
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
		retries := func(p prediction) bool {
			shorter := c.adjusted(p)
			return try < mostRetries && c.tight(p) && shorter.Timing.Fail < p.Timing.Fail && !c.outpriced(shorter.price())
		}
		p, err := c.test(ctx, c.screen, candidate, func(p prediction) bool { return retries(p) || c.beaten(p) })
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
