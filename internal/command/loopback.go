package command

import (
	"net"
	"net/netip"

	"gossiprpc/internal/gossip"
)

// loopback returns the IP address to listen on if host is literally a loopback address or localhost, and else "". It
// resolves no name, because a machine's own name often leads to loopback there, and to its real address elsewhere.
func loopback(host string) string {
	host = gossip.CanonicalHost(host)
	if host == "localhost" {
		return "127.0.0.1"
	}
	if ip, err := netip.ParseAddr(host); err == nil && ip.IsLoopback() {
		return host
	}
	return ""
}

// FollowLoopback returns where to listen for the setting at, which is HOST:PORT or :PORT. A port without a host is on
// all addresses, unless the host beside is on loopback. It is then on 127.0.0.1, where callers seek such a port.
func FollowLoopback(at, beside string) string {
	if host, port, err := net.SplitHostPort(at); err == nil && host == "" && loopback(beside) != "" {
		return net.JoinHostPort("127.0.0.1", port)
	}
	return at
}
