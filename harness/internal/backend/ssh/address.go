package ssh

import (
	"context"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
)

// chooseAddresses gives each host the address at which the others call it. It is an IPv4 address, because the
// original's HOST:PORT has no room for colons. A loopback address serves only if all hosts have one.
func chooseAddresses(ctx context.Context, hosts []*host) error {
	var peer string // a chosen address that is not on loopback
	var overIPv6, onLoopback []*host
	for _, h := range hosts {
		switch {
		case h.reached.IsLoopback():
			onLoopback = append(onLoopback, h)
		case h.reached.Is6():
			overIPv6 = append(overIPv6, h)
		default:
			h.ip, peer = h.reached.String(), h.reached.String()
		}
	}
	for _, h := range slices.Concat(overIPv6, onLoopback) {
		switch {
		case len(onLoopback) < len(hosts):
			if err := h.findIPv4(ctx, peer); err != nil {
				return err
			}
			peer = h.ip
		case h.reached.Is6():
			h.ip = "127.0.0.1"
		default:
			h.ip = h.reached.String()
		}
	}
	return nil
}

// listAddresses prints the addresses of a host, the likeliest first: the source of its route to a peer, those on the
// interface at which ssh has reached it, and all others. It sends no packet.
const listAddresses = `(PATH=$PATH:/usr/sbin:/sbin; exec 2>/dev/null; ip -4 route get %s
	ip -o addr show to %s | while read -r _ name _; do ip -4 addr show dev "$name"; done
	ip -4 addr show scope global; printf 'inet %%s\n' $(hostname -I))`

var listed = regexp.MustCompile(`(?:src|inet) (\d+\.[\d.]+)`)

// findIPv4 chooses the address of a host that ssh has reached over IPv6 or loopback. peer may be empty.
func (h *host) findIPv4(ctx context.Context, peer string) error {
	text, err := h.Ask(ctx, fmt.Sprintf(listAddresses, peer, h.reached))
	if err != nil {
		return err
	}
	for _, found := range listed.FindAllStringSubmatch(string(text), -1) {
		if a, err := netip.ParseAddr(found[1]); err == nil && !a.IsLoopback() {
			h.ip = a.String()
			return nil
		}
	}
	return fmt.Errorf("%s: ssh reaches it at %s, and `ip addr` there shows no IPv4 address besides loopback; "+
		"want one, because nodes call each other over IPv4", h.name, h.reached)
}
