package config

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/miekg/dns"

	"gossiprpc/internal/gossip"
)

// OwnName returns the name under which this process joins the cluster. It returns advertise if that
// is given, else the first label of the PTR record for its own address, else its host name. It
// takes at most 4 seconds. An error tells the user to give --advertise.
//
// OwnName asks the DNS server itself for the PTR record. A resolver library would read /etc/hosts
// first, which has the container's id in a container. The engine's DNS server has the name that
// other containers use.
func OwnName(ctx context.Context, advertise string) (string, error) {
	o := ownNameFinder{
		servers:   func() []string { return serversIn("/etc/resolv.conf") },
		addresses: ownAddresses,
		hostname:  os.Hostname,
		engine:    "127.0.0.11:53",
		patience:  4 * time.Second,
	}
	return o.find(ctx, advertise)
}

type ownNameFinder struct {
	servers   func() []string // host:port of DNS servers
	addresses func() []netip.Addr
	hostname  func() (string, error)
	engine    string        // Docker's DNS server, which has a record for each container
	patience  time.Duration // for all queries together
}

func (o ownNameFinder) find(ctx context.Context, advertise string) (string, error) {
	if advertise != "" {
		if err := checkAdvertised(advertise); err != nil {
			return "", fmt.Errorf("--advertise: %w", err)
		}
		return advertise, nil
	}
	if name := o.byPTR(ctx); name != "" {
		return name, nil
	}
	name, err := o.hostname()
	if err != nil {
		return "", fmt.Errorf("own name: %w; give one with --advertise", err)
	}
	if err := gossip.CheckName(name); err != nil {
		return "", fmt.Errorf("own name from the host name: %w; give one with --advertise", err)
	}
	return name, nil
}

// checkAdvertised returns an error for names that other machines cannot call. An example is
// 0.0.0.0, which means "all addresses" to a listening server. Another is fe80::1, for which each caller would need a
// zone of its own.
func checkAdvertised(name string) error {
	ip, err := netip.ParseAddr(gossip.CanonicalHost(name))
	if err == nil && !ip.IsGlobalUnicast() && !ip.IsLoopback() && (ip.Is6() || !ip.IsLinkLocalUnicast()) {
		return fmt.Errorf("other machines cannot call %s, want this machine's host name or its own IP address, "+
			"such as 10.0.0.1 or fd00::1", name)
	}
	return gossip.CheckHost(name)
}

// byPTR returns the first name of an own address that is valid for a node. It queries IPv4 and IPv6
// addresses at the same time, because a DNS server may fail for one family only.
func (o ownNameFinder) byPTR(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, o.patience)
	defer cancel()
	own := o.addresses()
	ipv4 := slices.DeleteFunc(slices.Clone(own), netip.Addr.Is6)
	ipv6 := slices.DeleteFunc(slices.Clone(own), netip.Addr.Is4)
	var names [2]string
	var both sync.WaitGroup
	for i, addresses := range [][]netip.Addr{ipv4, ipv6} {
		both.Go(func() {
			if names[i] = o.insist(ctx, addresses); names[i] != "" {
				cancel() // one name is enough
			}
		})
	}
	both.Wait()
	return cmp.Or(names[:]...)
}

// insist repeats ask until there is a name, if one of the servers is Docker's. Docker's server may not
// answer yet when a container starts.
func (o ownNameFinder) insist(ctx context.Context, addresses []netip.Addr) string {
	for {
		name := o.ask(ctx, addresses)
		if name != "" || len(addresses) == 0 || !slices.Contains(o.servers(), o.engine) {
			return name
		}
		select {
		case <-time.After(o.patience / 40):
		case <-ctx.Done():
			return ""
		}
	}
}

// ask queries each server for each address in turn. If a server fails, or does not answer within a
// quarter of the patience, ask goes on to the next server. It asks all servers twice, because a busy
// server may answer late, and a node with the wrong name is worse than one that starts late.
func (o ownNameFinder) ask(ctx context.Context, addresses []netip.Addr) string {
	servers := o.servers()
	for _, server := range slices.Concat(servers, servers) {
		for _, ip := range addresses {
			names, err := queryPTR(ctx, server, ip, o.patience/4)
			if err != nil {
				break
			}
			for _, name := range names {
				label, _, _ := strings.Cut(name, ".")
				if gossip.CheckName(label) == nil {
					return label
				}
			}
		}
	}
	return ""
}

// ownAddresses returns the addresses of all interfaces that are up, except loopback.
func ownAddresses() []netip.Addr {
	interfaces, err := net.Interfaces()
	if err != nil {
		return nil
	}
	var own []netip.Addr
	for _, i := range interfaces {
		if i.Flags&net.FlagUp == 0 || i.Flags&net.FlagLoopback != 0 {
			continue
		}
		addrs, err := i.Addrs()
		if err != nil {
			continue
		}
		for _, a := range addrs {
			if prefix, err := netip.ParsePrefix(a.String()); err == nil && prefix.Addr().IsGlobalUnicast() {
				own = append(own, prefix.Addr().Unmap())
			}
		}
	}
	return own
}

// serversIn returns the DNS servers in a resolv.conf. Where that file is missing, as on
// Windows, there are none, and the host name is used.
func serversIn(file string) (servers []string) {
	c, err := dns.ClientConfigFromFile(file)
	if err != nil {
		return nil
	}
	for _, host := range c.Servers {
		servers = append(servers, net.JoinHostPort(host, c.Port))
	}
	return servers
}

// queryPTR asks one DNS server for the names of an address, and returns them without their final
// dots. It returns no error if the address has no name. An answer that is too long for UDP is
// requested again over TCP.
func queryPTR(ctx context.Context, server string, ip netip.Addr, patience time.Duration) ([]string, error) {
	reverse, err := dns.ReverseAddr(ip.String())
	if err != nil {
		return nil, fmt.Errorf("reverse name of %s: %w", ip, err)
	}
	question := new(dns.Msg).SetQuestion(reverse, dns.TypePTR)
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	client := dns.Client{Timeout: patience}
	answer, _, err := client.ExchangeContext(ctx, question, server)
	if err == nil && answer.Truncated {
		client.Net = "tcp"
		answer, _, err = client.ExchangeContext(ctx, question, server)
	}
	if err != nil {
		return nil, fmt.Errorf("ask %s for %s: %w", server, ip, err)
	}
	if answer.Rcode != dns.RcodeSuccess && answer.Rcode != dns.RcodeNameError {
		return nil, fmt.Errorf("ask %s for %s: it answers %s", server, ip, dns.RcodeToString[answer.Rcode])
	}
	var names []string
	for _, r := range answer.Answer {
		if ptr, ok := r.(*dns.PTR); ok {
			names = append(names, strings.TrimSuffix(ptr.Ptr, "."))
		}
	}
	return names, nil
}
