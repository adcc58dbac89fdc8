package command

import (
	"context"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"

	"gossiprpc/internal/admission"
	"gossiprpc/internal/gossip"
)

// CheckListen returns an error if at is not HOST:PORT or :PORT.
func CheckListen(at string) error {
	err := checkListen(at)
	if err == nil {
		return nil
	}
	address := at // people also write a URL, a port alone, or an IPv6 address without brackets
	if _, rest, isURL := strings.Cut(at, "://"); isURL {
		address = strings.TrimSuffix(rest, "/")
	}
	if host, port, ok := strings.CutLast(address, ":"); ok && net.ParseIP(host) != nil {
		address = net.JoinHostPort(host, port)
	}
	for _, meant := range []string{address, ":" + address} {
		if checkListen(meant) == nil {
			return fmt.Errorf("%w; did you mean %s?", err, meant)
		}
	}
	return err
}

func checkListen(at string) error {
	_, port, err := net.SplitHostPort(at)
	if err != nil {
		return fmt.Errorf("%q: want HOST:PORT, or :PORT for all addresses", at)
	}
	n, err := strconv.Atoi(port)
	if err != nil {
		return fmt.Errorf("%q: port %q is not a number", at, port)
	}
	if err := gossip.CheckPort(n); err != nil {
		return fmt.Errorf("%q: %w", at, err)
	}
	return nil
}

// ListenPage opens HOST:PORT for the web page, behind gate.
func ListenPage(ctx context.Context, at string, gate *admission.Gate, stderr io.Writer) (*PageListener, error) {
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", at)
	if err != nil {
		return nil, fmt.Errorf("web UI: %w", err)
	}
	return &PageListener{Listener: gate.ListenPage(l), gate: gate, stderr: stderr}, nil
}

// PageListener is the listener of a web page. After a change of the key it prints the page's new link, as soon
// as a browser connects.
type PageListener struct {
	net.Listener
	gate   *admission.Gate
	stderr io.Writer
	link   string // printed last
}

func (a *PageListener) Accept() (net.Conn, error) {
	defer a.Announce()
	return a.Listener.Accept()
}

// Announce prints the page's link if it is new, so that people can click on it in a terminal.
func (a *PageListener) Announce() {
	link := a.gate.PageLink(reachable(a))
	if link == a.link {
		return
	}
	a.link = link
	fmt.Fprintf(a.stderr, "web UI on %s\n", link)
	if sum := a.gate.PageFingerprint(); sum != "" {
		fmt.Fprintf(a.stderr, "browsers warn of its certificate: accept it if its SHA-256 fingerprint is %s\n", sum)
	}
}

// reachable returns the address under which this machine can reach l. For a listener on all
// addresses that is localhost.
func reachable(l net.Listener) string {
	host, port, err := net.SplitHostPort(l.Addr().String())
	if ip := net.ParseIP(host); err == nil && ip.IsUnspecified() {
		return net.JoinHostPort("localhost", port)
	}
	return l.Addr().String()
}
