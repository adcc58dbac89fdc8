package command_test

import (
	"context"
	"net"
	"net/netip"
	"regexp"
	"strings"
	"testing"

	"gossiprpc/internal/command"
	"gossiprpc/internal/metrics"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/xmlrpc"
)

// hostsOf runs a process with a web UI and metrics on host, and returns where its three ports listen.
func hostsOf(t *testing.T, f command.Flags, host string) string {
	t.Helper()
	f.Metrics, f.Memory, f.MaxBody = host+":"+port(t), xmlrpc.MinMemory, 1<<20
	var stderr needs.Buffer
	p, err := f.Prepare(t.Context(), needs.Port(t), &stderr)
	if err != nil {
		t.Fatal(err)
	}
	var rpc, page net.Addr
	p.Page = &command.Page{At: host + ":" + port(t), Serve: func(_ context.Context, l net.Listener) error {
		page = l.Addr()
		return nil
	}}
	m := metrics.New("test", func(context.Context) (int, error) { return 0, nil }, func(int, func(metrics.Sample)) {})
	err = p.Run(t.Context(), m, func(_ context.Context, l net.Listener) error {
		rpc = l.Addr()
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	var hosts []string
	scrapes := regexp.MustCompile(`metrics on http://(.*)/`).FindStringSubmatch(stderr.String())[1]
	for _, at := range []string{rpc.String(), page.String(), scrapes} {
		if a, err := netip.ParseAddrPort(at); err == nil && !a.Addr().IsUnspecified() {
			hosts = append(hosts, a.Addr().String())
		} else {
			hosts = append(hosts, "all") // the link to such a port has the name localhost
		}
	}
	return strings.Join(hosts, " ")
}

func port(t *testing.T) string {
	_, port, _ := strings.Cut(needs.Address(t), ":")
	return port
}

func TestAProcessThatNamesOnlyLoopbackListensOnlyThere(t *testing.T) {
	t.Setenv("GOMEMLIMIT", "off") // keeps Prepare from limiting the test's memory
	const loopback, all = "127.0.0.1 127.0.0.1 127.0.0.1", "all all all"
	for _, c := range []struct{ advertise, bind, host, want string }{
		{advertise: "127.0.0.1", want: loopback},
		{advertise: "localhost", want: loopback},
		{advertise: "LocalHost", want: loopback},
		{advertise: "[::ffff:127.0.0.1]", want: loopback},
		{advertise: "node1", bind: "127.0.0.1", want: loopback},
		{advertise: "node1", bind: "localhost", want: loopback},
		{advertise: "127.0.0.1", host: "0.0.0.0", want: "127.0.0.1 all all"},
		{advertise: "127.0.0.1", bind: "0.0.0.0", want: all},
		{advertise: "node1", want: all},
		{advertise: "localhost.example", want: all},
		{advertise: "198.51.100.1", want: all},
	} {
		if got := hostsOf(t, command.Flags{Advertise: c.advertise, Bind: c.bind}, c.host); got != c.want {
			t.Errorf("%+v: RPC, web UI and metrics listen on %s", c, got)
		}
	}
}

// "gossipnode health :9100" and a browser at localhost call 127.0.0.1, whichever loopback address the process has.
func TestAPortWithoutAHostIsOnLocalhost(t *testing.T) {
	for _, beside := range []string{"127.0.0.1", "127.0.0.2", "127.255.0.9", "::1", "[::1]", "localhost"} {
		if got := command.FollowLoopback(":9100", beside); got != "127.0.0.1:9100" {
			t.Errorf("beside %s, :9100 is %s, want 127.0.0.1:9100", beside, got)
		}
		if got := command.FollowLoopback("127.0.0.3:9100", beside); got != "127.0.0.3:9100" {
			t.Errorf("beside %s, 127.0.0.3:9100 is %s", beside, got)
		}
	}
}
