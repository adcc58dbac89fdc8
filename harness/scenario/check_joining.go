package scenario

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/internal/gossip"
)

// Begin says when a test case may begin. Scripts use it as $BEGIN.
type Begin string

// The values of Begin, which are also arguments of await.
const (
	AtRest     Begin = "settled" // no handshake is under way or due
	JustJoined Begin = "joined"  // all nodes have heard of each other
)

// mostAtRest is the number of nodes up to which scripts wait for rest by default. Under
// random, rest takes 5 minutes with 32 nodes and 13 minutes with 64.
const mostAtRest = 32

// begin returns the value of $BEGIN.
func (o Options) begin() Begin {
	switch {
	case o.Begin != "":
		return o.Begin
	case o.Nodes <= mostAtRest:
		return AtRest
	}
	return JustJoined
}

// settleLimit returns the default time limit for settling. It is generous, because some
// pairs of nodes meet late if rounds are not aligned or if originals are among the nodes.
func (r *run) settleLimit() time.Duration {
	return 3*r.spec.SettleTime(r.spec.Nodes) + r.restPeriod() + r.joinLimit()
}

const atRest = "the cluster to settle"

// awaitSettled waits until no running node has a handshake under way or due, and then for a rest
// period. Nodes that cannot tell are given the time that a cluster usually takes to settle.
func (r *run) awaitSettled(l limit) error {
	deadline := r.cluster.Now().Add(r.settleLimit())
	if !l.given {
		r.sightings.settling = nil
	}
	if err := r.awaitJoined(l); err != nil {
		return err
	}
	if err := r.awaitRest(deadline, l); err != nil {
		return err
	}
	s := r.sightings.settling
	if err := r.learn(); err != nil {
		return err
	}
	if err := r.restFor(r.phase(), "a random wait, so that runs begin in different rounds"); err != nil {
		return err
	}
	r.settled = true
	r.remark("no extra messages of joining for %s", seconds(s.rest))
	r.say("the cluster has settled: the extra messages of joining have ended")
	r.folder.event(r.elapsed(), "settled", map[string]any{"rest_s": s.rest.Seconds(), "cannot_tell": s.mute})
	return nil
}

// awaitRest waits for the end of the rest period.
func (r *run) awaitRest(deadline time.Time, l limit) error {
	e := event{what: atRest, holds: r.lookAtSettling, sighted: func() sighting { return r.sightings.settled }}
	return r.awaitCondition(e, l, deadline.Sub(r.cluster.Now()))
}

// restPeriod returns for how long the cluster must stay settled. Members of the library go on with their rounds for
// T_fail and two spreads of news, and the last summaries that differ begin that time anew.
func (r *run) restPeriod() time.Duration {
	if r.spec.Protocol.Style() == protocol.Library {
		return 2 * (r.spec.Timing.Fail + 2*r.spec.NewsSpread(r.spec.Nodes))
	}
	return r.spec.RestPeriod(r.spec.Nodes)
}

// phase returns an additional rest of up to one cycle of the protocol, drawn from the seed. Without it, the next act
// would come at about the same point of the cycle in all runs.
func (r *run) phase() time.Duration {
	return time.Duration(rand.New(rand.NewPCG(r.spec.Seed, 0)).Int64N(int64(r.spec.Cycle(r.spec.Nodes))))
}

// learn waits until phi and emission have forgotten the joining. That takes minutes, so a real cluster only says so.
func (r *run) learn() error {
	d := r.spec.Memory(r.spec.Nodes)
	if r.virtual() || d == 0 {
		return r.restFor(d, "the nodes learn the usual gaps between heartbeats")
	}
	r.caveat = "await settled: the nodes' estimates need another " + seconds(d) + " to settle; only sim waits for that"
	r.say("%s", r.caveat)
	return nil
}

// restFor lets time pass that does not count towards a script's time limit.
func (r *run) restFor(d time.Duration, why string) error {
	end := r.cluster.Now().Add(d)
	return r.until(atRest, d, func() (bool, string, error) {
		return !r.cluster.Now().Before(end), why + ", for " + seconds(d), nil
	})
}

// settling is the progress of a cluster towards rest.
type settling struct {
	*run
	joined time.Time
	rest   time.Duration
	asked  time.Time
	since  time.Time // since when it has been settled; zero if it is not
	detail string
	mute   []string // nodes that cannot tell whether they have settled
}

// due reports whether to ask the nodes again, which happens once per heartbeat interval. Calls into containers and to
// other machines are costly, so a settled cluster there is asked only at the end of its rest.
func (s *settling) due(now time.Time) bool {
	if backend := s.options.Backend.Name(); !s.since.IsZero() && backend != "sim" && backend != "local" {
		return now.Sub(s.since) >= s.rest
	}
	return s.asked.IsZero() || now.Sub(s.asked) >= s.spec.Timing.Heartbeat
}

// look reports whether the cluster has been settled for its rest period.
func (s *settling) look() (done bool, detail string, err error) {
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

func (s *settling) ask(now time.Time) error {
	ctx, cancel := context.WithTimeout(s.ctx, 5*time.Second)
	defer cancel()
	unrest, err := s.cluster.Unsettled(ctx)
	if err != nil {
		s.since, s.detail = time.Time{}, err.Error()
		return s.ctx.Err()
	}
	if len(unrest.CannotTell) > 0 && len(s.mute) == 0 {
		s.mute = unrest.CannotTell
		s.say("%s cannot tell whether they have settled; waiting %s instead", strings.Join(s.mute, " "),
			seconds(s.spec.SettleTime(s.spec.Nodes)))
	}
	given := s.joined.Add(s.spec.SettleTime(s.spec.Nodes))
	switch {
	case len(unrest.Awaits) > 0:
		s.since, s.detail = time.Time{}, s.describe(unrest)
	case len(unrest.CannotTell) > 0 && now.Before(given):
		s.since, s.detail = time.Time{}, fmt.Sprintf("%s cannot tell; %s left to wait", strings.Join(s.mute, " "),
			seconds(given.Sub(now)))
	case s.since.IsZero():
		s.since = now
	}
	return nil
}

// describe returns what the first three nodes wait for, and the number of other waiting nodes.
func (s *settling) describe(u harness.Unrest) string {
	var parts []string
	for name, what := range u.Awaits {
		parts = append(parts, name+": "+s.withNames(what))
	}
	slices.SortFunc(parts, harness.CompareNames)
	return strings.Join(few(parts), ", ")
}

// withNames replaces the addresses in a text with the script's names.
func (r *run) withNames(text string) string {
	words := strings.Fields(text)
	for i, w := range words {
		words[i] = r.nameOf(gossip.Address(w))
	}
	return strings.Join(words, " ")
}
