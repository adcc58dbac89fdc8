package scenario

import (
	"fmt"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/harness/sim"
)

// simulatedCluster is a cluster in the simulator.
type simulatedCluster interface{ World() *sim.World }

// isVirtual reports whether a cluster runs in virtual time.
func isVirtual(c harness.Cluster) bool {
	_, ok := c.(history.Telling)
	return ok
}

// roundTrip returns the mean round-trip time of a simulated network, and 0 for a real one.
func roundTrip(c harness.Cluster) time.Duration {
	virtual, ok := c.(simulatedCluster)
	if !ok {
		return 0
	}
	return 2 * max(virtual.World().Servers().Delay.Mean(), virtual.World().Peers().Delay.Mean())
}

// simulate runs a command that only the simulator has.
func (c *actionRunner) simulate(l line, a timeline.Action) error {
	virtual, ok := c.cluster.(simulatedCluster)
	if !ok {
		return fmt.Errorf("%s: %w: it needs virtual time", l.name, harness.ErrUnsupported)
	}
	c.log.say("%s", l)
	return prefixed(l.name, c.act(a, func() error { return virtual.World().Apply(a) }))
}
