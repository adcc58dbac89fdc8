package trial

import (
	"cmp"
	"context"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/sim"
)

// Simulate runs the trial in virtual time.
func (t Trial) Simulate(ctx context.Context) (history.History, error) {
	return t.Run(ctx, simulation{trial: t})
}

// Configure makes a simulated cluster start joined, with the trial's delay and its loss between nodes.
func (t Trial) Configure(c *sim.Config) {
	c.Servers = sim.Network{Delay: cmp.Or(t.Delays, sim.Delay{Shape: sim.Constant, Low: t.Delay})}
	c.Peers = sim.Network{Delay: c.Servers.Delay, Loss: t.Loss}
	c.Joined = true
}

// simulation is the backend of a trial in virtual time.
type simulation struct {
	sim.Backend
	trial Trial
}

// Start begins the loss of messages to the servers when all nodes have registered. A node whose first call is lost
// would else miss the warm-up.
func (s simulation) Start(ctx context.Context, spec harness.ClusterSpec) (harness.Cluster, error) {
	var world *sim.World
	s.Configure, s.World = s.trial.Configure, func(c sim.Config) (_ *sim.World, err error) {
		world, err = sim.New(c)
		return world, err
	}
	c, err := s.Backend.Start(ctx, spec)
	if err == nil {
		world.SetServers(sim.Network{Delay: world.Servers().Delay, Loss: s.trial.ServersLoss})
	}
	return c, err
}
