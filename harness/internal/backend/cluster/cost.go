package cluster

import (
	"context"
	"errors"
	"fmt"
	"runtime"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/place"
	"gossiprpc/harness/internal/support/procusage"
)

// Cost implements [harness.Metered]. The result has the traffic that the nodes have reported, unless the monitor has
// restarted. Local clusters add processor time and memory, and containers add the bytes on the wire.
func (c *Cluster) Cost(ctx context.Context) (cost harness.Cost, err error) {
	if m := c.named[harness.Monitor]; m != nil && m.Kind == Ours && m.lives == 1 && !m.down {
		if m.paused {
			return cost, errors.New("the monitor is paused")
		}
		status, err := c.Monitor.Status(ctx)
		if err != nil {
			return cost, err
		}
		cost.Bytes = status.Bytes
	}
	if wired, ok := c.options.Ground.(Wired); ok {
		if cost.Wire, err = wired.Sent(ctx); err != nil {
			return cost, err
		}
	}
	if len(only(c.all, measurable)) < len(c.all) {
		return cost, nil
	}
	for _, p := range c.all {
		u, err := p.usage()
		if err != nil {
			return cost, fmt.Errorf("%s: %w", p.Name, err)
		}
		switch p.Name {
		case harness.Monitor:
			cost.Monitor = u
		case harness.Provider:
			cost.Provider = u
		default:
			cost.Nodes.CPU += u.CPU
			cost.Nodes.Memory += u.Memory
		}
	}
	return cost, nil
}

// measurable reports whether the usage of a process can be read. For a user's node, only its shell's ID is known.
func measurable(p *process) bool {
	_, here := p.Place.(*place.Here)
	return here && p.Kind != Own && runtime.GOOS == "linux"
}

// usage returns what a process has used in all its lives.
func (p *process) usage() (u harness.Usage, err error) {
	if measurable(p) && !p.down && !p.last.HasEnded() {
		u, err = procusage.Of(p.last.PID)
	}
	u.CPU += p.spent
	return u, err
}
