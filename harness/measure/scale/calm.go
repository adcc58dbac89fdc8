package scale

import (
	"context"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
)

// Cost implements [harness.Metered].
func (c *crowdCluster) Cost(ctx context.Context) (cost harness.Cost, err error) {
	if cost.Provider, err = c.used(ctx, harness.Provider); err != nil {
		return cost, err
	}
	if cost.Monitor, err = c.used(ctx, harness.Monitor); err != nil {
		return cost, err
	}
	for i := range c.crowds {
		u, err := c.usedBy(ctx, i)
		if err != nil {
			return cost, err
		}
		cost.Nodes.CPU += u.CPU
		cost.Nodes.Memory += u.Memory
	}
	all, err := c.look()
	cost.Bytes = all.Sent
	return cost, err
}

// addCalm adds what a cluster of so many nodes has used while nothing happened.
func (r *Report) addCalm(h history.History, nodes int) {
	cost := func(name string, u harness.Usage, of int) Cost {
		return Cost{name, u.CPU.Seconds() / h.Calm.Length.Seconds(), u.Memory, of}
	}
	r.Costs = []Cost{
		cost(harness.Provider, h.Cost.Provider, 0), cost(harness.Monitor, h.Cost.Monitor, 0),
		cost(allNodes, h.Cost.Nodes, nodes),
	}
	r.Steps[calmStep].Took, r.Calm, r.Sent = h.Calm.Length, h.Calm.Length.Round(time.Second), history.Bytes(h)
}
