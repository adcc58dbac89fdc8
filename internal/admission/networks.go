package admission

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"gossiprpc/internal/gossip"
)

// Networks are the networks whose callers may connect. An empty list admits everyone.
type Networks []netip.Prefix

// ParseNetworks parses a comma-separated list of networks and addresses, such as
// "10.0.0.0/8,127.0.0.1". An empty text gives an empty list.
func ParseNetworks(text string) (Networks, error) {
	if text == "" {
		return nil, nil
	}
	var all Networks
	for item := range strings.SplitSeq(text, ",") {
		n, err := parseNetwork(strings.TrimSpace(item))
		if err != nil {
			return nil, err
		}
		all = append(all, n)
	}
	return all, nil
}

func parseNetwork(text string) (netip.Prefix, error) {
	if a, err := netip.ParseAddr(gossip.Unbracket(text)); err == nil && a.Zone() == "" {
		a = a.Unmap()
		return netip.PrefixFrom(a, a.BitLen()), nil
	}
	n, err := netip.ParsePrefix(text)
	if err != nil {
		return n, fmt.Errorf("%q is no network: want one such as 10.0.0.0/8 or fd00::/8, or an address", text)
	}
	// Store an IPv4 network that is written as IPv6 in its IPv4 form.
	if a := n.Addr(); a.Is4In6() {
		const mapped = 96 // the bits of ::ffff:0:0/96
		if n.Bits() < mapped {
			return n, fmt.Errorf("%q is larger than all of IPv4: want a prefix length of at least %d", text, mapped)
		}
		n = netip.PrefixFrom(a.Unmap(), n.Bits()-mapped)
	}
	if n != n.Masked() {
		return n, fmt.Errorf("%q has address bits beyond its prefix length %d: want %s or the address alone", text, n.Bits(), n.Masked())
	}
	return n, nil
}

// Hold reports whether a caller at address a may connect.
func (n Networks) Hold(a netip.Addr) bool {
	a = a.Unmap().WithZone("")
	return len(n) == 0 || slices.ContainsFunc(n, func(p netip.Prefix) bool { return p.Contains(a) })
}
