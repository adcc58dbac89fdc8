package gossip

import (
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"unicode/utf8"
)

// ErrAddress is wrapped by every error about an invalid address.
var ErrAddress = errors.New("bad address")

const maxNameLength = 253

// Address identifies a node everywhere in the system: "name:port", for example
// "node1:5000". The original calls the same text "ip".
type Address string

// NewAddress returns the address for a name and port from a process's own settings. It is
// [Address.Canonical].
func NewAddress(name string, port int) (Address, error) {
	if err := check(strings.TrimRight(name, "."), port); err != nil {
		return "", err
	}
	return Address(name + ":" + strconv.Itoa(port)).Canonical(), nil
}

// Canonical returns a node's address from a setting as that node calls itself: in lower case, and without
// a dot after the name. So "LOCALHOST", "localhost." and "localhost" are one node.
func (a Address) Canonical() Address {
	name, port, _ := strings.Cut(string(a), ":")
	return Address(strings.ToLower(strings.TrimRight(name, ".")) + ":" + port)
}

// ParseAddress checks an address that another process has sent. The port must have no sign and no
// leading zeros, so that each node has only one address. The name keeps its letter case, because an
// original node looks for its own name in messages, and compares it exactly.
func ParseAddress(s string) (Address, error) {
	name, port, ok := strings.Cut(s, ":")
	if !ok {
		return "", fmt.Errorf("%w %q: want name:port", ErrAddress, s)
	}
	if strings.HasPrefix(port, "//") {
		return "", fmt.Errorf("%w %q: want name:port, not a URL", ErrAddress, s)
	}
	if isIPv6(s) {
		return "", fmt.Errorf("%w %q: want name:port, with a host name in place of an IPv6 address", ErrAddress, s)
	}
	n, err := strconv.Atoi(port)
	if err != nil || len(port) > 1 && (port[0] == '0' || port[0] == '+') {
		return "", fmt.Errorf("%w %q: port %q is not a whole number from 1 to 65535", ErrAddress, s, port)
	}
	if err := check(name, n); err != nil {
		return "", err
	}
	return Address(s), nil
}

func check(name string, port int) error {
	if err := CheckName(name); err != nil {
		return err
	}
	return CheckPort(port)
}

// CheckName accepts 1 to 253 letters, digits, dots, underscores and hyphens.
func CheckName(name string) error {
	if name == "" || len(name) > maxNameLength {
		return fmt.Errorf("%w: name %q has %d characters, want 1 to %d", ErrAddress, shorten(name), len(name), maxNameLength)
	}
	for i := range len(name) {
		if !nameByte(name[i]) {
			return fmt.Errorf("%w: name %q %s", ErrAddress, name, mistake(name, i))
		}
	}
	return nil
}

// mistake says what is wrong with a name whose byte at i is not allowed.
func mistake(name string, i int) string {
	if isIPv6(name) {
		return "is an IPv6 address, want a host name that resolves to it"
	}
	if strings.Contains(name, "://") {
		return "is a URL, want the host's name only"
	}
	if host, port, ok := strings.Cut(name, ":"); ok && CheckName(host) == nil {
		if _, err := strconv.Atoi(port); err == nil {
			return "holds a port, want the name only"
		}
	}
	r, _ := utf8.DecodeRuneInString(name[i:])
	return fmt.Sprintf("holds %q, want letters a to z, digits, '.', '_' and '-' only", r)
}

// CheckPort accepts 1 to 65535.
func CheckPort(port int) error {
	if port < 1 || port > 65535 {
		return fmt.Errorf("%w: port %d, want 1 to 65535", ErrAddress, port)
	}
	return nil
}

// Name returns the part before the port.
func (a Address) Name() string {
	name, _, _ := strings.Cut(string(a), ":")
	return name
}

// Port returns the number after the colon, or 0 if there is none.
func (a Address) Port() int {
	_, port, _ := strings.Cut(string(a), ":")
	n, err := strconv.Atoi(port)
	if err != nil {
		return 0
	}
	return n
}

// Few lists addresses for people: at most so many, and then the number of the others.
func Few(all []Address, most int) string {
	names := make([]string, min(len(all), most))
	for i := range names {
		names[i] = string(all[i])
	}
	if len(all) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names, ", "), len(all)-most)
	}
	return strings.Join(names, ", ")
}

// isIPv6 reports whether s is an IPv6 address, with or without brackets and a port. Colons end the
// name in an Address, so that such an address cannot be a name.
func isIPv6(s string) bool {
	if strings.Count(s, ":") < 2 {
		return false
	}
	ip, err := netip.ParseAddr(strings.Trim(s, "[]"))
	if withPort, errPort := netip.ParseAddrPort(s); errPort == nil {
		ip, err = withPort.Addr(), nil
	}
	return err == nil && ip.Is6()
}

func nameByte(c byte) bool {
	switch {
	case c >= 'a' && c <= 'z', c >= 'A' && c <= 'Z', c >= '0' && c <= '9':
		return true
	}
	return c == '.' || c == '_' || c == '-'
}

func shorten(s string) string {
	if len(s) <= 40 {
		return s
	}
	return s[:40] + "..."
}
