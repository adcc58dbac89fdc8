package sim

import (
	"context"

	"gossiprpc/harness"
	"gossiprpc/internal/gossip"
)

// Views implements [harness.Deciding].
func (c *worldCluster) Views(_ context.Context, nodes ...string) ([]harness.View, error) {
	if err := c.world.checkNames(nodes); err != nil {
		return nil, err
	}
	views := make([]harness.View, 0, len(nodes))
	for _, name := range nodes {
		views = append(views, c.view(name))
	}
	return views, nil
}

// lastView is a node's view at a revision of its statuses.
type lastView struct {
	harness.View
	revision uint64
}

// view returns what a node thinks of the members. The map is read-only, and is shared until a status changes.
func (c *worldCluster) view(name string) harness.View {
	node, last := c.world.Node(name), &c.world.named[name].view
	if node == nil {
		return harness.View{}
	}
	revision, reliable := node.StatusRevision()
	if reliable && last.View != nil && last.revision == revision {
		return last.View
	}
	verdicts, _ := node.Verdicts()
	view := make(harness.View, len(verdicts.Members))
	for _, m := range verdicts.Members {
		view[m.Node] = harness.Opinion(m.Status.String())
	}
	if *last = (lastView{}); reliable {
		*last = lastView{view, revision}
	}
	return view
}

// Digests returns the digest of each running node. It asks the nodes, and not the monitor.
func (c *worldCluster) Digests(context.Context) (_ map[gossip.Address]gossip.Digest, own []string, _ error) {
	digests := map[gossip.Address]gossip.Digest{}
	for _, name := range c.Nodes() {
		if node := c.world.Node(name); node != nil {
			digests[c.Address(name)] = node.Digest()
		}
	}
	return digests, nil, nil
}

// strangers lists for each running node the others that it does not consider alive.
func (c *worldCluster) strangers(running []string) map[string][]string {
	missing, addresses := map[string][]string{}, make([]gossip.Address, len(running))
	for i, name := range running {
		addresses[i] = c.Address(name)
	}
	for _, name := range running {
		view := c.view(name)
		var unknown []string
		for i, other := range running {
			if other != name && !view[addresses[i]].Lives() {
				unknown = append(unknown, other)
			}
		}
		if unknown != nil {
			missing[name] = unknown
		}
	}
	return missing
}
