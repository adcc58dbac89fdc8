package config

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/miekg/dns"

	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// startDNS serves PTR records on loopback until the test ends, over UDP and TCP.
func startDNS(t *testing.T, answer func(question string, tcp bool) (ptr string, rcode int)) string {
	t.Helper()
	udp, tcp := listenBoth(t)
	handler := dns.HandlerFunc(func(w dns.ResponseWriter, query *dns.Msg) {
		question := query.Question[0]
		if question.Qtype != dns.TypePTR {
			t.Errorf("asked for %s, want PTR", dns.TypeToString[question.Qtype])
		}
		_, overTCP := w.RemoteAddr().(*net.TCPAddr)
		name, rcode := answer(question.Name, overTCP)
		reply := new(dns.Msg).SetRcode(query, rcode)
		switch name {
		case "":
		case silence:
			return
		case tooLong:
			reply.Truncated = true
		default:
			reply.Answer = []dns.RR{&dns.PTR{Hdr: dns.RR_Header{Name: question.Name, Rrtype: dns.TypePTR, Class: dns.ClassINET}, Ptr: name}}
		}
		late := reply.Copy() // answer to an earlier question, as UDP may deliver it
		late.Id++
		if !overTCP {
			if err := w.WriteMsg(late); err != nil {
				t.Error(err)
			}
		}
		if err := w.WriteMsg(reply); err != nil {
			t.Error(err)
		}
	})
	for _, s := range []*dns.Server{{PacketConn: udp, Handler: handler}, {Listener: tcp, Handler: handler}} {
		started, ended := make(chan struct{}), make(chan error)
		s.NotifyStartedFunc = func() { close(started) }
		go func() { ended <- s.ActivateAndServe() }()
		<-started
		t.Cleanup(func() {
			if err := errors.Join(s.Shutdown(), <-ended); err != nil {
				t.Error(err)
			}
		})
	}
	return udp.LocalAddr().String()
}

// listenBoth listens on one free port over UDP and TCP. The port of one may be taken for the other.
func listenBoth(t *testing.T) (net.PacketConn, net.Listener) {
	t.Helper()
	var taken error
	for range 100 {
		udp, err := net.ListenPacket("udp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		tcp, err := net.Listen("tcp", udp.LocalAddr().String())
		if err == nil {
			return udp, tcp
		}
		taken = err
		if err := udp.Close(); err != nil {
			t.Fatal(err)
		}
	}
	t.Fatalf("no port is free over both UDP and TCP: %v", taken)
	return nil, nil
}

// silence and tooLong are names for which the server sends no answer, or a truncated one.
const silence, tooLong = "no answer", "too long for UDP"

// having returns a function that answers from records. A name without a record is NXDOMAIN.
func having(records map[string]string) func(string, bool) (string, int) {
	return func(question string, _ bool) (string, int) {
		name, known := records[question]
		if !known {
			return "", dns.RcodeNameError
		}
		return name, dns.RcodeSuccess
	}
}

func lookup(servers []string, addresses ...string) ownNameFinder {
	ips := make([]netip.Addr, 0, len(addresses))
	for _, a := range addresses {
		ips = append(ips, netip.MustParseAddr(a))
	}
	return ownNameFinder{
		servers:   func() []string { return servers },
		addresses: func() []netip.Addr { return ips },
		hostname:  func() (string, error) { return "container-id", nil },
		patience:  200 * time.Millisecond,
	}
}

func TestOwnName(t *testing.T) {
	server := startDNS(t, having(map[string]string{
		"3.0.18.172.in-addr.arpa.": "node1.gossip-network.",
		"4.0.18.172.in-addr.arpa.": "gossiprpc_node_3.gossip-network.",
		"5.0.18.172.in-addr.arpa.": "no(name.gossip-network.",
		"6.0.18.172.in-addr.arpa.": silence,
		"1.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.8.b.d.0.1.0.0.2.ip6.arpa.": "six.gossip-network.",
	}))
	for _, c := range []struct {
		name      string
		advertise string
		addresses []string
		want      string
	}{
		{"advertise comes first", "me.example", []string{"172.18.0.3"}, "me.example"},
		{"first label", "", []string{"172.18.0.3"}, "node1"},
		{"underscores as compose writes them", "", []string{"172.18.0.4"}, "gossiprpc_node_3"},
		{"second address has a record", "", []string{"172.18.0.9", "172.18.0.3"}, "node1"},
		{"IPv6", "", []string{"2001:db8::1"}, "six"},
		{"no record", "", []string{"172.18.0.9"}, "container-id"},
		{"no address", "", nil, "container-id"},
		{"a name that cannot be used", "", []string{"172.18.0.5"}, "container-id"},
		{"no answer", "", []string{"172.18.0.6"}, "container-id"},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, err := lookup([]string{server}, c.addresses...).find(t.Context(), c.advertise)
			if err != nil || got != c.want {
				t.Errorf("name %q, %v, want %q", got, err, c.want)
			}
		})
	}
	t.Run("the second server answers", func(t *testing.T) {
		silent := startDNS(t, having(map[string]string{"3.0.18.172.in-addr.arpa.": silence}))
		got, err := lookup([]string{silent, server}, "172.18.0.3").find(t.Context(), "")
		if err != nil || got != "node1" {
			t.Errorf("name %q, %v, want node1", got, err)
		}
	})
}

// TestOwnNameFromOneFamily has a DNS server that fails for either IPv4 or IPv6.
func TestOwnNameFromOneFamily(t *testing.T) {
	for failing, want := range map[string]string{"in-addr.arpa.": "six", "ip6.arpa.": "four"} {
		server := startDNS(t, func(question string, _ bool) (string, int) {
			switch {
			case strings.HasSuffix(question, failing):
				return "", dns.RcodeServerFailure
			case strings.HasSuffix(question, "ip6.arpa."):
				return "six.net.", dns.RcodeSuccess
			}
			return "four.net.", dns.RcodeSuccess
		})
		got, err := lookup([]string{server}, "172.18.0.3", "2001:db8::1").find(t.Context(), "")
		if err != nil || got != want {
			t.Errorf("no answers about %s: name %q, %v, want %q", failing, got, err, want)
		}
	}
}

// TestOwnNameFromABusyServer loses the first question.
func TestOwnNameFromABusyServer(t *testing.T) {
	needs.Processes(t)
	var asked atomic.Int32
	server := startDNS(t, func(string, bool) (string, int) {
		if asked.Add(1) == 1 {
			return silence, dns.RcodeSuccess
		}
		return "node1.net.", dns.RcodeSuccess
	})
	got, err := lookup([]string{server}, "172.18.0.3").find(t.Context(), "")
	if err != nil || got != "node1" {
		t.Errorf("name %q, %v, want node1", got, err)
	}
}

// TestOwnNameInAContainer has an engine that knows the container's name only after a while.
func TestOwnNameInAContainer(t *testing.T) {
	var asked atomic.Int32
	server := startDNS(t, func(string, bool) (string, int) {
		if asked.Add(1) <= 5 {
			return "", dns.RcodeNameError
		}
		return "node1.net.", dns.RcodeSuccess
	})
	for engine, want := range map[string]string{"": "container-id", server: "node1"} {
		asked.Store(0)
		o := lookup([]string{server}, "172.18.0.3")
		o.engine, o.patience = engine, time.Minute
		if got, err := o.find(t.Context(), ""); err != nil || got != want {
			t.Errorf("engine %q: name %q, %v, want %q", engine, got, err, want)
		}
	}
}

func TestOwnNameTooLongForUDP(t *testing.T) {
	server := startDNS(t, func(_ string, tcp bool) (string, int) {
		if tcp {
			return "node1.net.", dns.RcodeSuccess
		}
		return tooLong, dns.RcodeSuccess
	})
	got, err := lookup([]string{server}, "172.18.0.3").find(t.Context(), "")
	if err != nil || got != "node1" {
		t.Errorf("name %q, %v, want node1", got, err)
	}
}

func TestOwnNameErrors(t *testing.T) {
	o := lookup(nil)
	if _, err := o.find(t.Context(), "a b"); err == nil || !strings.Contains(err.Error(), "--advertise") {
		t.Errorf("bad --advertise: %v", err)
	}
	o.hostname = func() (string, error) { return "Bob's machine", nil }
	if _, err := o.find(t.Context(), ""); err == nil || !strings.Contains(err.Error(), "--advertise") {
		t.Errorf("bad host name: %v, want advice to give --advertise", err)
	}
	o.hostname = func() (string, error) { return "", errors.New("none") }
	if _, err := o.find(t.Context(), ""); err == nil || !strings.Contains(err.Error(), "--advertise") {
		t.Errorf("no host name: %v, want advice to give --advertise", err)
	}
}

func TestAddressesThatNobodyCanCall(t *testing.T) {
	for _, name := range []string{
		"0.0.0.0", "::", "[::]", "fe80::1", "fe80::1%eth0", "224.0.0.1", "ff02::1", "255.255.255.255", "::ffff:0.0.0.0",
	} {
		_, err := lookup(nil).find(t.Context(), name)
		if err == nil || !strings.Contains(err.Error(), "--advertise: other machines cannot call "+name+", want ") {
			t.Errorf("--advertise %s: %v", name, err)
		}
	}
	for _, name := range []string{"127.0.0.1", "10.0.0.1", "169.254.3.4", "0.0.0.0.example", "::1", "[fd00::1]"} {
		if got, err := lookup(nil).find(t.Context(), name); got != name || err != nil {
			t.Errorf("--advertise %s: %q, %v", name, got, err)
		}
	}
}

func TestOwnNameHereEndsInTime(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	start := time.Now()
	if _, err := OwnName(ctx, ""); err != nil {
		t.Skip("this machine has no usable host name:", err)
	}
	if took := time.Since(start); took > time.Second {
		t.Errorf("a cancelled look-up took %s", took)
	}
}

func TestParseServers(t *testing.T) {
	file := filepath.Join(t.TempDir(), "resolv.conf")
	text := []byte("# made by the engine\nsearch x\nnameserver 127.0.0.11\n" +
		"options ndots:0\nnameserver\tfe80::1\nnameserver\n")
	testfile.Write(t, file, text)
	if d := cmp.Diff([]string{"127.0.0.11:53", "[fe80::1]:53"}, serversIn(file)); d != "" {
		t.Error(d)
	}
}
