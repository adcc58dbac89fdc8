package cluster

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"gossiprpc/harness"
)

// Faults are the faults of a network. The zero value has none.
type Faults struct {
	Sides     map[string]int           // each process's side of a partition; default: 0
	Drops     map[harness.Link]float64 // fraction of packets that each link drops; 1 if it is cut
	Loss      float64                  // fraction of the messages between nodes that are dropped
	Unplugged map[string]bool          // processes whose machines are gone
}

// Share returns the fraction of packets that a link drops. It ignores Unplugged.
func (f Faults) Share(from, to Role) float64 {
	share := f.Drops[harness.Link{From: from.Name, To: to.Name}]
	switch {
	case from == to:
		return 0
	case f.Sides[from.Name] != f.Sides[to.Name]:
		return 1
	case from.Node > 0 && to.Node > 0:
		return share + (1-share)*f.Loss
	}
	return share
}

// dropping returns the faults with other fractions for some links.
func (f Faults) dropping(drops map[harness.Link]float64) Faults {
	all := map[harness.Link]float64{}
	maps.Copy(all, f.Drops)
	maps.Copy(all, drops)
	f.Drops = all
	return f
}

// Partition implements [harness.Cluster].
func (c *Cluster) Partition(ctx context.Context, groups ...[]string) error {
	f := c.faults
	f.Sides = map[string]int{}
	for i, group := range groups {
		for _, name := range group {
			if f.Sides[name] > 0 {
				return fmt.Errorf("%s is in two groups", name)
			}
			f.Sides[name] = i + 1
		}
	}
	return c.with(slices.Concat(groups...), func([]*process) error { return c.disturb(ctx, "partition", f) })
}

// Drop implements [harness.Cutting].
func (c *Cluster) Drop(ctx context.Context, share float64, links ...harness.Link) error {
	drops := map[harness.Link]float64{}
	var ends []string
	for _, l := range links {
		drops[l], ends = share, append(ends, l.From, l.To)
	}
	f := c.faults.dropping(drops)
	command := cmp.Or(map[float64]string{0: "mend", 1: "cut"}[share], "loss")
	return c.with(ends, func([]*process) error { return c.disturb(ctx, command, f) })
}

// Loss implements [harness.Cluster].
func (c *Cluster) Loss(ctx context.Context, share float64) error {
	f := c.faults
	f.Loss = share
	return c.disturb(ctx, "loss", f)
}

// Heal implements [harness.Cluster].
func (c *Cluster) Heal(ctx context.Context) error {
	return c.disturb(ctx, "heal", Faults{Unplugged: c.faults.Unplugged})
}

// plug takes the machines of processes off the network, or puts them back.
func (c *Cluster) plug(ctx context.Context, in bool, ps []*process) error {
	f := c.faults
	f.Unplugged = map[string]bool{}
	for _, p := range c.all {
		if slices.Contains(ps, p) && !in || !slices.Contains(ps, p) && c.faults.Unplugged[p.Name] {
			f.Unplugged[p.Name] = true
		}
	}
	if maps.Equal(f.Unplugged, c.faults.Unplugged) {
		return nil
	}
	return c.disturb(ctx, "unplug", f)
}

// dropsPackets reports whether the ground supports all network faults.
func (c *Cluster) dropsPackets() bool {
	_, ok := c.options.Ground.(Network)
	return ok && harness.Can(c.options.Backend, "unplug")
}

// disturb replaces the network's faults. The backend must support the script's command.
func (c *Cluster) disturb(ctx context.Context, command string, f Faults) error {
	network, ok := c.options.Ground.(Network)
	switch {
	case c.spec.Member != "" && !c.dropsPackets():
		if slices.ContainsFunc(slices.Collect(maps.Values(f.Drops)), func(s float64) bool { return 0 < s && s < 1 }) {
			return fmt.Errorf("loss: %w: single members lose packets only with BACKEND=docker", harness.ErrUnsupported)
		}
	case !harness.Can(c.options.Backend, command):
		if b, ok := c.options.Backend.(interface{ Missing() error }); ok {
			return fmt.Errorf("%s: %w: %w", command, harness.ErrUnsupported, b.Missing())
		}
		return fmt.Errorf("%s: %w; BACKEND=sim and docker can do it, and local on Linux with this project's nodes", command,
			harness.ErrUnsupported)
	case ok:
		if err := network.Disturb(ctx, f); err != nil {
			return err
		}
	}
	if c.faults = f; command == "partition" || command == "cut" {
		c.HearAgain()
	}
	// Members of memberlist never call a peer again that they consider failed. They leave that to the program around
	// them, such as Serf. So they join again when the network has healed.
	return c.tell(command == "heal", c.nodes)
}

// lossToProvider returns the fraction that the worse direction between a node and the provider drops. It is 1 if the
// provider is down or paused.
func (c *Cluster) lossToProvider(node *process) float64 {
	provider := c.named[harness.Provider]
	if !awake(provider) {
		return 1
	}
	return max(c.faults.Share(node.Role, provider.Role), c.faults.Share(provider.Role, node.Role))
}
