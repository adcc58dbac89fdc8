package xmlrpc

import (
	"context"
	"math/rand/v2"
	"net/netip"
	"slices"
	"time"
)

// seedHeadStart is the extra time for the address whose turn it is. It covers the longest round trip that the library
// supports. Otherwise a near node would overtake each attempt to reach a distant part of the cluster.
const seedHeadStart = 400 * time.Millisecond

// seedRoundTrips is how many round trips a call to a seed may take, with its TCP and TLS handshakes. Such calls get
// that many times the connections. With fewer, each would time out after its wait in the queue for a distant seed.
const seedRoundTrips = 4

type seedKey struct{}

// ToSeed returns a context for calls to a name whose addresses may belong to different nodes. The resolver's order
// would always lead to the same node, so such a call tries the addresses in random order, and closes its connection.
// It follows the resolver until the first connection or timeout, because the name may turn out to be that of one host.
func ToSeed(ctx context.Context) context.Context { return context.WithValue(ctx, seedKey{}, true) }

func toSeed(ctx context.Context) bool { return ctx.Value(seedKey{}) != nil }

// shuffled returns a copy of addrs in random order.
func shuffled(addrs []netip.Addr) []netip.Addr {
	addrs = slices.Clone(addrs)
	rand.Shuffle(len(addrs), func(i, k int) { addrs[i], addrs[k] = addrs[k], addrs[i] })
	return addrs
}
