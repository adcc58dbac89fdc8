package member

import (
	"context"
	"net"
	"net/netip"
	"slices"

	"gossiprpc/internal/names"
)

// A pod listens only on its own IP address. If its Service has only addresses of the other IP family, all calls to the
// seed are refused, as if no other pod ran. This file tells the two cases apart.

// checkSeedFamily notes whether all seeds are of the other IP family, until the member has had a peer.
func (c *Cluster) checkSeedFamily(ctx context.Context) {
	own, ok := c.listens.(*net.TCPAddr)
	if !ok || own.IP.IsUnspecified() || c.config.Dial != nil || c.hasMet() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, c.config.timing().Fail)
	defer cancel()
	sameFamily := func(a netip.Addr) bool { return a.Unmap().Is4() == (own.IP.To4() != nil) }
	for _, seed := range c.config.others(c.name) {
		host := hostOf(seed)
		if slices.Contains(c.config.rooted(), host) {
			host += "."
		}
		addrs, err := names.System(ctx, host)
		if err != nil {
			c.log.Debug("seed not looked up", "member", c.name, "seed", seed, "err", err)
			return
		}
		if slices.ContainsFunc(addrs, sameFamily) {
			c.otherFamily.Store(false)
			return
		}
	}
	c.otherFamily.Store(true)
}

// hasOnlyOtherFamily reports whether the member has never had a peer, and all its seeds are of the other IP family.
func (c *Cluster) hasOnlyOtherFamily() bool { return c.otherFamily.Load() && !c.hasMet() }
