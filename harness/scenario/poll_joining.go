package scenario

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/timeline"
)

// pollJoined reports whether all running nodes have heard of each other.
func (p *poller) pollJoined() (bool, string, error) {
	ctx, cancel := context.WithTimeout(p.ctx, queryTimeout)
	defer cancel()
	asked := p.cluster.Now()
	missing, err := p.cluster.Joined(ctx)
	if err != nil {
		return false, err.Error(), p.ctx.Err()
	}
	if p.setup.spec.Alone() || catalog.Opaque(p.setup.spec.Protocol) {
		missing = p.stillUnheard(missing)
	}
	p.timeline.Observe(p.since(asked), timeline.Joined, len(missing) == 0)
	return len(missing) == 0, describeMissing(missing), nil
}

// stillUnheard drops the pairs that an earlier poll did not list. Nodes that give verdicts tell only whom they consider
// alive now, and a false failure must not undo their joining.
func (p *poller) stillUnheard(missing map[string][]string) map[string][]string {
	if p.unheard != nil {
		for name, others := range missing {
			if before := p.unheard[name]; !slices.Equal(others, before) {
				listed := make(map[string]bool, len(before))
				for _, other := range before {
					listed[other] = true
				}
				missing[name] = without(others, func(other string) bool { return !listed[other] })
			}
		}
		maps.DeleteFunc(missing, func(_ string, others []string) bool { return len(others) == 0 })
	}
	p.unheard = missing
	return missing
}

func describeMissing(missing map[string][]string) string {
	var parts []string
	for name, others := range missing {
		text := plural(len(others), "node")
		if len(others) <= 3 {
			text = strings.Join(others, " ")
		}
		parts = append(parts, name+" has not heard of "+text)
	}
	slices.SortFunc(parts, harness.CompareNames)
	return strings.Join(few(parts), ", ")
}

// pollSettled reports whether the joined cluster has been settled for its rest period.
func (p *poller) pollSettled() (bool, string, error) {
	asked := p.cluster.Now()
	if p.settling == nil {
		p.settling = &settleTracker{runContext: p.runContext, joined: asked, rest: p.bounds.restPeriod()}
	}
	settled, detail, err := p.settling.poll()
	p.timeline.Observe(p.since(asked), timeline.Settled, settled)
	return settled, detail, err
}

// restartSettling makes the rest period begin again.
func (p *poller) restartSettling() { p.settling = nil }

// settleTracker follows a joined cluster on its way to the steady state.
type settleTracker struct {
	runContext
	joined, asked time.Time
	// rest is how long the cluster must stay settled.
	rest time.Duration
	// since is when the cluster became settled. While it is zero, detail says what is missing.
	since  time.Time
	detail string
	// cannotTell has the nodes that do not support the query, such as Python nodes.
	cannotTell []string
}

// due reports whether to ask the nodes again, which happens once per heartbeat interval. Calls into containers and to
// other machines are costly, so a settled cluster there is asked only at the end of its rest.
func (s *settleTracker) due(now time.Time) bool {
	if backend := s.setup.options.Backend.Name(); !s.since.IsZero() && backend != "sim" && backend != "local" {
		return now.Sub(s.since) >= s.rest
	}
	return s.asked.IsZero() || now.Sub(s.asked) >= s.setup.spec.Timing.Heartbeat
}

// poll reports whether the cluster has been settled for its rest period.
func (s *settleTracker) poll() (done bool, detail string, err error) {
	now := s.cluster.Now()
	if s.due(now) {
		s.asked = now
		if err := s.ask(now); err != nil {
			return false, "", err
		}
	}
	if s.since.IsZero() {
		return false, s.detail, nil
	}
	quiet := now.Sub(s.since)
	detail = fmt.Sprintf("no extra messages of joining for %s of %s", seconds(min(quiet, s.rest)), seconds(s.rest))
	return quiet >= s.rest, detail, nil
}

func (s *settleTracker) ask(now time.Time) error {
	ctx, cancel := context.WithTimeout(s.ctx, queryTimeout)
	defer cancel()
	unrest, err := s.cluster.Unsettled(ctx)
	if err != nil {
		s.since, s.detail = time.Time{}, err.Error()
		return s.ctx.Err()
	}
	if len(unrest.CannotTell) > 0 && len(s.cannotTell) == 0 {
		s.cannotTell = unrest.CannotTell
		s.log.say("%s cannot tell whether they have settled; allowing them %s", strings.Join(s.cannotTell, " "),
			seconds(s.setup.spec.SettleTime(s.timeline.Size())))
	}
	given := s.joined.Add(s.setup.spec.SettleTime(s.timeline.Size()))
	switch {
	case len(unrest.Awaits) > 0:
		s.since, s.detail = time.Time{}, s.describe(unrest)
	case len(unrest.CannotTell) > 0 && now.Before(given):
		s.since, s.detail = time.Time{}, fmt.Sprintf("%s cannot tell; %s left to wait", strings.Join(s.cannotTell, " "),
			seconds(given.Sub(now)))
	case s.since.IsZero():
		s.since = now
	}
	return nil
}

// describe returns what the first three nodes wait for, and the number of other waiting nodes.
func (s *settleTracker) describe(u harness.Unrest) string {
	var parts []string
	for name, what := range u.Awaits {
		parts = append(parts, name+": "+s.names.withNames(what))
	}
	slices.SortFunc(parts, harness.CompareNames)
	return strings.Join(few(parts), ", ")
}
