package compare

import (
	"context"
	"time"

	"gossiprpc/gossipnode/swim"
	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/measure"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/gossip"
)

// swimmers is a simulated group of SWIM members, as the subject of a trial. Their addresses are their names.
type swimmers struct {
	group    *sim.Group
	statuses map[[2]gossip.Address]swim.Status // by observer and member, until there is a recorder
	recorder *history.Recorder
	cost     harness.Cost
}

// swimming returns the contestant for SWIM, with Lifeguard or without.
func swimming(name string, lifeguard bool) Contestant {
	c := pinging(name)
	c.simulate = func(ctx context.Context, t measure.Trial) (h history.History, err error) {
		config := sim.GroupConfig{
			Swim: swim.DefaultConfig("", nil), Nodes: t.Nodes, Seed: t.Seed, Loss: t.Loss,
			Delay: sim.Delay{Shape: sim.Constant, Low: t.Delay},
		}
		config.Swim.Lifeguard = lifeguard
		s := &swimmers{statuses: map[[2]gossip.Address]swim.Status{}}
		if s.group, err = sim.NewGroup(config, sim.GroupHooks{Changed: s.changed, Sent: s.sent}); err != nil {
			return h, err
		}
		return t.Play(ctx, s)
	}
	return c
}

func (s *swimmers) changed(_ time.Duration, observer, member gossip.Address, now swim.Status) {
	if s.recorder == nil {
		s.statuses[[2]gossip.Address{observer, member}] = now
		return
	}
	s.recorder.Suspect(observer, member, now != swim.Alive)
	s.recorder.Declare(observer, member, now == swim.Dead)
}

func (s *swimmers) sent(_, _ gossip.Address, m swim.Message) {
	s.cost.Messages++
	s.cost.Bytes += int64(m.Size())
}

func (s *swimmers) Tell(r *history.Recorder) {
	s.recorder = r
	for pair, status := range s.statuses {
		s.changed(0, pair[0], pair[1], status)
	}
}

func (s *swimmers) Nodes() (names []string) {
	for _, a := range s.group.Names() {
		names = append(names, string(a))
	}
	return names
}

func (s *swimmers) Address(node string) gossip.Address { return gossip.Address(node) }

func (s *swimmers) Now() time.Time { return time.Time{}.Add(s.group.Elapsed()) }

func (s *swimmers) Cost(context.Context) (harness.Cost, error) { return s.cost, nil }

func (s *swimmers) Wait(ctx context.Context, d time.Duration) error {
	s.group.Run(d)
	return ctx.Err()
}

func (s *swimmers) Kill(_ context.Context, names ...string) error { return each(names, s.group.Kill) }

func (s *swimmers) Pause(_ context.Context, names ...string) error { return each(names, s.group.Pause) }

func (s *swimmers) Resume(_ context.Context, names ...string) error {
	return each(names, s.group.Resume)
}

func each(names []string, do func(gossip.Address)) error {
	for _, name := range names {
		do(gossip.Address(name))
	}
	return nil
}
