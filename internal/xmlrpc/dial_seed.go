package xmlrpc

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"time"
)

// seedHeadStart is the extra time for the address whose turn it is. It covers the longest round trip that the library
// supports. Otherwise a near node would overtake each attempt to reach a distant part of the cluster.
const seedHeadStart = 400 * time.Millisecond

type seedKey struct{}

// ToSeed returns a context for calls to a name whose addresses may belong to different nodes. The resolver's order
// would always lead to the same node, so such a call tries the addresses in random order, and closes its connection.
// It follows the resolver until the first connection or timeout, because the name may turn out to be that of one host.
func ToSeed(ctx context.Context) context.Context {
	return context.WithValue(ctx, seedKey{}, time.Now())
}

func toSeed(ctx context.Context) bool { return ctx.Value(seedKey{}) != nil }

// checkQueued fails a call to a seed that has used half of its time before it may open a connection. Calls pile up
// while a seed is silent or slow. If the oldest always got the connection, each would time out after its handshake.
func checkQueued(ctx context.Context) error {
	began, seed := ctx.Value(seedKey{}).(time.Time)
	if end, bounded := ctx.Deadline(); seed && bounded && time.Since(began) > time.Until(end) {
		return fmt.Errorf("no answer within %v", time.Since(began).Round(time.Millisecond))
	}
	return nil
}

// shuffled returns a copy of addrs in random order.
func shuffled(addrs []netip.Addr) []netip.Addr {
	addrs = slices.Clone(addrs)
	rand.Shuffle(len(addrs), func(i, k int) { addrs[i], addrs[k] = addrs[k], addrs[i] })
	return addrs
}
