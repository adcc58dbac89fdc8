package agent

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"strings"

	"gossiprpc/internal/names"
	"gossiprpc/internal/xmlrpc"
)

// trailingDotHosts are host names that get their trailing dot back on the way to the resolver: see [Config.Rooted].
type trailingDotHosts []string

// has reports whether a host gets the dot. IP addresses and localhost would not resolve with it.
func (r trailingDotHosts) has(host string) bool {
	return slices.Contains(r, host) && host != "localhost" && net.ParseIP(host) == nil
}

// lookup wraps a resolver. A name of one label is also tried without the dot, because Go finds it in the hosts
// file only in that form.
func (r trailingDotHosts) lookup(next names.Lookup) names.Lookup {
	return func(ctx context.Context, host string) ([]netip.Addr, error) {
		if r.has(host) {
			if addrs, err := next(ctx, host+"."); err == nil || strings.Contains(host, ".") {
				return addrs, err
			}
		}
		return next(ctx, host)
	}
}

// dial wraps a program's own Dial, which resolves names by itself. It returns nil for nil.
func (r trailingDotHosts) dial(next xmlrpc.Dial) xmlrpc.Dial {
	if next == nil {
		return nil
	}
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		if host, port, err := net.SplitHostPort(address); err == nil && r.has(host) {
			address = net.JoinHostPort(host+".", port)
		}
		return next(ctx, network, address)
	}
}
