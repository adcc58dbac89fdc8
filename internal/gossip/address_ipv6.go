package gossip

import (
	"fmt"
	"net/netip"
	"strconv"
	"strings"
)

// A zone, as in fe80::1%eth0, names an interface of one machine. So it cannot be part of a node's name.
const wantNoZone = "want an IPv6 address that other machines can call without a zone"

// splitHostPort splits an address as net.SplitHostPort does, which a pure package may not import. It leaves stray
// brackets to the checks of host and port.
func splitHostPort(s string) (host, port string, ok bool) {
	switch host, port, ok = strings.CutLast(s, ":"); {
	case ok && strings.HasPrefix(host, "[") && strings.HasSuffix(host, "]"):
		return host[1 : len(host)-1], port, true
	case ok && !strings.Contains(host, ":"):
		return host, port, true
	}
	return "", "", false
}

func joinHostPort(host, port string) Address {
	if strings.Contains(host, ":") {
		host = "[" + host + "]"
	}
	return Address(host + ":" + port)
}

// Unbracket removes the brackets around an IPv6 address. It returns any other text unchanged.
func Unbracket(host string) string {
	if _, ok := parseIPv6(host); ok {
		return strings.Trim(host, "[]")
	}
	return host
}

// parseIPv6 reads an IPv6 address, with or without brackets.
func parseIPv6(host string) (ip netip.Addr, ok bool) {
	if !strings.Contains(host, ":") {
		return ip, false
	}
	if host[0] == '[' && host[len(host)-1] == ']' {
		host = host[1 : len(host)-1]
	}
	ip, err := netip.ParseAddr(host)
	return ip, err == nil
}

// parseBracketed returns the canonical form of an address with brackets. It allocates only if s has another form.
func parseBracketed(s string) (Address, error) {
	at, err := netip.ParseAddrPort(s)
	if err != nil || at.Addr().Zone() != "" {
		return "", malformed(s)
	}
	text := netip.AddrPortFrom(at.Addr().Unmap(), at.Port()).AppendTo(make([]byte, 0, 64))
	if string(text) == s {
		return Address(s), nil
	}
	return Address(text), nil
}

// malformed returns the error for a text that is not a host and a port. It shows the form that was probably meant.
func malformed(s string) error {
	host, port := s, "PORT"
	before, after, _ := strings.CutLast(s, ":")
	_, err := strconv.Atoi(after)
	if _, ok := parseIPv6(before); ok && err == nil {
		host, port = before, after
	}
	want := "want name:port"
	switch ip, ok := parseIPv6(host); {
	case strings.Contains(s, "://"):
		want += ", not a URL"
	case strings.ContainsAny(s, " ,;"):
		want = "want one address, as name:port"
	case ip.Zone() != "":
		want = wantNoZone + ", as in [fd00::1]:5000"
	case ok:
		want = fmt.Sprintf("an IPv6 address needs brackets and a port, want [%s]:%s", ip, port)
	case strings.ContainsAny(s, ":[]"):
		want += ", or an IPv6 address as in [fd00::1]:5000"
	}
	return fmt.Errorf("%w %q: %s", ErrAddress, s, want)
}
