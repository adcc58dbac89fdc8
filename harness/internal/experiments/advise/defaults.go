package advise

import (
	"context"
	"slices"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/door/textbook"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/trial"
)

// defaults returns the built-in detectors with their default intervals, if these tolerate the user's pauses. Those that
// give verdicts of their own run only without a monitor.
func (q requirements) defaults() (all []Candidate) {
	deciding := []string{settings.Library, "swim", "swim+2002", textbook.AllToAll.Name, textbook.Classic.Name}
	for _, alone := range q.alone {
		for _, name := range slices.Concat(protocol.Names(), deciding) {
			spec, ok := catalog.ByName(name)
			if !ok || !alone && spec.Decides() {
				continue
			}
			c := q.withStall(Candidate{catalog.DefaultParameters(spec), harness.JudgesOf(false, alone)})
			if q.bearsPause(c) {
				all = append(all, c)
			}
		}
	}
	return all
}

// enterDefaults adds a detector whose defaults fulfil all wishes, if there is one. The search can miss it, because it
// tries few detectors, and keeps the intervals well above the network's delay.
func (c *contest) enterDefaults(ctx context.Context) error {
	var short []*trial.Series
	for _, candidate := range c.defaults() {
		s := c.series(candidate, c.Loss, 1, 2*candidate.Timing.Fail)
		s.Deaths = 1
		short = append(short, s)
	}
	tried, err := predict(ctx, c.screen, "default settings, short simulations", short)
	if err != nil {
		return err
	}
	slices.SortStableFunc(tried, c.compare)
	fails := func(p prediction) bool { return p.slowest() > c.Within || p.paused > 0 }
	for _, p := range tried {
		if e := c.excess(p); max(e.time, e.bytes) > hopeless {
			continue
		}
		if p, err = c.test(ctx, c.screen, p.Candidate, fails); err != nil {
			return err
		}
		if len(c.unmet(p)) == 0 {
			c.add(p)
			break
		}
	}
	return nil
}

// hopeless is the factor by which one short run must miss a wish, so that chance does not explain it.
const hopeless = 1.5
