package recording

import "gossiprpc/internal/gossip"

func (c *coder) digestEntry(e *gossip.DigestEntry) {
	c.endpoint(&e.Address, &e.AppVersion, &e.Generation, &e.Heartbeat)
}

func (c *coder) state(s *gossip.EndpointState) {
	c.endpoint(&s.Address, &s.AppVersion, &s.Generation, &s.Heartbeat)
	c.name(&s.Status)
	c.instant(&s.Updated)
}

func (c *coder) suspicion(s *gossip.Suspicion) {
	c.listed(&s.Address)
	c.bools(&s.Suspected)
}

// endpointVersion is the last recorded version of an endpoint.
type endpointVersion struct{ app, generation, heartbeat int32 }

// endpoint codes an address in a list, and how its version differs from the last one under that
// name.
func (c *coder) endpoint(a *gossip.Address, app, generation, heartbeat *int32) {
	entry := c.numbered((*string)(a), true)
	if entry == nil {
		entry = &numberedDigestEntry{}
	}
	before := entry.version
	growth := uint64(0)
	if !c.reading {
		growth = zigzag(int64(*heartbeat)-int64(before.heartbeat)) << 1
		if *app != before.app || *generation != before.generation {
			growth |= 1
		}
	}
	c.uint(&growth)
	if c.reading {
		*app, *generation = before.app, before.generation
		c.narrow(heartbeat, int64(before.heartbeat)+unzigzag(growth>>1))
	}
	if growth&1 == 1 {
		c.difference(generation, before.generation)
		c.difference(app, before.app)
	}
	entry.version = endpointVersion{*app, *generation, *heartbeat}
}

func (c *coder) difference(v *int32, before int32) {
	d := int64(*v) - int64(before)
	c.number(&d)
	if c.reading {
		c.narrow(v, int64(before)+d)
	}
}

func zigzag(v int64) uint64   { return uint64(v<<1 ^ v>>63) }
func unzigzag(v uint64) int64 { return int64(v>>1) ^ -int64(v&1) }
