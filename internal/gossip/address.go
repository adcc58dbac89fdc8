package gossip

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"
)

// ErrAddress is wrapped by every error about an invalid address.
var ErrAddress = errors.New("bad address")

const maxNameLength = 253

// Address identifies a node everywhere in the system: "name:port", for example
// "node1:5000" or "[fd00::1]:5000". The original calls the same text "ip".
type Address string

// NewAddress returns the address for a name and port from a process's own settings. It is
// [Address.Canonical].
func NewAddress(name string, port int) (Address, error) {
	if err := cmp.Or(CheckHost(strings.TrimRight(name, ".")), CheckPort(port)); err != nil {
		return "", err
	}
	return joinHostPort(CanonicalHost(name), strconv.Itoa(port)), nil
}

// Canonical returns a node's address from a setting as that node calls itself: see [CanonicalHost]. It returns a text
// without a port unchanged.
func (a Address) Canonical() Address {
	name, port, ok := splitHostPort(string(a))
	if !ok {
		return a
	}
	return joinHostPort(CanonicalHost(name), port)
}

// CanonicalHost returns the same text for all spellings of a host. "LOCALHOST." becomes "localhost", "[FD00:0::1]"
// becomes "fd00::1", and "::ffff:10.0.0.1" becomes "10.0.0.1".
func CanonicalHost(host string) string {
	host = strings.TrimRight(host, ".")
	if ip, ok := parseIPv6(host); ok {
		return ip.Unmap().String()
	}
	return strings.ToLower(host)
}

// ParseAddress checks an address that another process has sent. The port must have no sign and no
// leading zeros, so that each node has only one address. The name keeps its letter case, because an
// original node looks for its own name in messages, and compares it exactly. An IPv6 address is made canonical.
func ParseAddress(s string) (Address, error) {
	name, port, ok := splitHostPort(s)
	if !ok || strings.HasPrefix(port, "//") {
		return "", malformed(s)
	}
	n, err := strconv.Atoi(port)
	if err != nil || len(port) > 1 && (port[0] == '0' || port[0] == '+') {
		return "", fmt.Errorf("%w %q: port %q is not a whole number from 1 to 65535", ErrAddress, s, port)
	}
	if err := CheckPort(n); err != nil {
		return "", err
	}
	if s[0] == '[' {
		return parseBracketed(s)
	}
	if err := CheckName(name); err != nil {
		return "", err
	}
	return Address(s), nil
}

// CheckHost accepts what [CheckName] accepts, and an IPv6 address with or without brackets.
func CheckHost(host string) error {
	switch ip, ok := parseIPv6(host); {
	case !ok:
		return CheckName(host)
	case ip.Zone() != "":
		return fmt.Errorf("%w %q: %s, such as fd00::1", ErrAddress, host, wantNoZone)
	}
	return nil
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
	if strings.Contains(name, "://") {
		return "is a URL, want the host's name only"
	}
	if host, port, ok := splitHostPort(name); ok && CheckHost(host) == nil {
		if _, err := strconv.Atoi(port); err == nil {
			return "holds a port, want the name only"
		}
	}
	if name[i] == ':' || name[i] == '[' {
		return "is malformed, want a host name, or an IP address such as fd00::1, without a port"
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

// Name returns the part before the port, without brackets.
func (a Address) Name() string {
	name, _, ok := splitHostPort(string(a))
	if !ok {
		return string(a)
	}
	return name
}

// Port returns the number after the last colon, or 0 if there is none.
func (a Address) Port() int {
	_, port, _ := splitHostPort(string(a))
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
