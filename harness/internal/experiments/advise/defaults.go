package advise

import (
	"context"
	"slices"

	"gossiprpc/gossipnode/door/textbook"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/internal/trial"
)

// defaults returns the built-in detectors with their default intervals. Those that give verdicts of their own run only
// without a monitor.
func (q requirements) defaults() (all []Candidate) {
	deciding := []string{settings.Library, "swim", "swim+2002", textbook.AllToAll.Name, textbook.Classic.Name}
	for _, alone := range q.alone {
		for _, name := range slices.Concat(protocol.Names(), deciding) {
			if spec, ok := protocol.ByName(name); ok && (alone || !spec.Decides()) {
				all = append(all, Candidate{protocol.DefaultParameters(spec), alone})
			}
		}
	}
	return all
}

// withDefaults puts a detector whose defaults fulfil all wishes before the finalists, if there is one. The
// search can miss it, because it tries few detectors, and keeps the intervals well above the network's delay.
func (q requirements) withDefaults(
	ctx context.Context, screen *terminal.Screen, finals []prediction,
) ([]prediction, error) {
	var short []*trial.Series
	for _, c := range q.defaults() {
		s := q.series(c, q.Loss, 1, 2*c.Timing.Fail)
		s.Deaths = 1
		short = append(short, s)
	}
	tried, err := predict(ctx, screen, "default settings, short simulations", short)
	if err != nil {
		return finals, err
	}
	slices.SortStableFunc(tried, q.compare)
	for _, p := range tried {
		if e := q.excess(p); max(e.time, e.bytes) > hopeless {
			continue
		}
		tested, err := q.test(ctx, screen, "default settings of "+p.Protocol.Name, []Candidate{p.Candidate})
		if err != nil {
			return finals, err
		}
		if len(q.unmet(tested[0])) == 0 {
			return append(tested, finals...), nil
		}
	}
	return finals, nil
}

// hopeless is the factor by which one short run must miss a wish, so that chance does not explain it.
const hopeless = 1.5
