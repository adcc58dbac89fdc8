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

func libraryDefaults() Candidate {
	library, _ := catalog.ByName(settings.Library)
	return Candidate{catalog.DefaultParameters(library), harness.NodesAlone}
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
	tried, err := c.predict(ctx, "default settings, short simulations", short)
	if err != nil {
		return err
	}
	slices.SortStableFunc(tried, c.compare)
	for _, p := range tried {
		if e := c.excess(p); max(e.time, e.bytes) > hopeless || !c.mayGoOn() {
			continue
		}
		if p, err = c.test(ctx, p.Candidate, c.allowance(), c.fails); err != nil {
			return err
		}
		if len(c.unmet(p)) == 0 {
			c.add(p)
			break
		}
	}
	return nil
}

// fails reports whether the first runs of a candidate have already missed a wish.
func (q requirements) fails(p prediction) bool {
	return p.slowest() > q.Within || p.paused > 0 || q.excess(p).bytes > hopeless
}

// hasDefaults reports whether the candidate needs no setting but its protocol.
func (c Candidate) hasDefaults() bool {
	plain := Candidate{catalog.DefaultParameters(c.Protocol), c.Judges}
	return c.ClusterLine(0) == plain.ClusterLine(0)
}

// testDefaults returns the prediction for the best candidate's protocol with its default settings. It returns nil if
// these miss a wish, or are only just fast enough.
func (c *contest) testDefaults(ctx context.Context, best prediction) (*prediction, error) {
	if best.hasDefaults() {
		return &best, nil
	}
	plain := Candidate{catalog.DefaultParameters(best.Protocol), best.Judges}
	if !c.bearsPause(plain) {
		return nil, nil
	}
	misses := func(p prediction) bool { return c.fails(p) || c.tight(p) }
	p, err := c.test(ctx, plain, 2*c.scaled(detailBudget), misses)
	if err != nil || misses(p) || len(c.unmet(p)) > 0 {
		return nil, err
	}
	p.hang, err = c.hang(ctx, plain)
	return &p, err
}

// hopeless is the factor by which one short run must miss a wish, so that chance does not explain it.
const hopeless = 1.5
