package live

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.uber.org/goleak"

	"gossiprpc/internal/admission"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
)

// known answers the queries of a monitor, a provider and a node.
type known struct {
	wire.MonitorHandler
	nodes []gossip.Address
}

func (k known) Call(context.Context, machine.Request) (machine.Answer, error) {
	return machine.Answer{Addresses: k.nodes}, nil
}

func (k known) AliveDead(context.Context) (live, dead []gossip.Address, err error) {
	return k.nodes[1:], k.nodes[:1], nil
}

func (k known) Mapping(context.Context) (map[gossip.Address]int, error) {
	return map[gossip.Address]int{k.nodes[0]: 0, k.nodes[1]: 1}, nil
}

func (known) Awaits(context.Context) (string, error) { return "a handshake with <b:1>", nil }

// serve serves the methods on loopback until the test ends, and returns their address.
func serve(t *testing.T, s admission.Settings, m xmlrpc.Methods) string {
	t.Helper()
	gate, err := admission.New(s, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	server := xmlrpctest.NewServer(t, m, gate.Server(xmlrpc.DefaultServerOptions()))
	l := xmlrpctest.Listen(t)
	ended := make(chan error, 1)
	go func() { ended <- server.Serve(t.Context(), gate.Listen(l)) }()
	t.Cleanup(func() {
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	return l.Addr().String()
}

func clientOf(t *testing.T, s admission.Settings) *xmlrpc.Client {
	t.Helper()
	c, err := NewClient(s, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func TestKoloAsksTheServers(t *testing.T) {
	t.Cleanup(func() { goleak.VerifyNone(t) })
	k := known{nodes: []gossip.Address{"b:1"}}
	for range 100 { // enough for compressed answers
		k.nodes = append(k.nodes, "a:1")
	}
	for name, settings := range map[string]admission.Settings{
		"open": {}, "key": {Secret: admission.NewKey()}, "named": {Cluster: "lab"},
	} {
		t.Run(name, func(t *testing.T) {
			c, ctx := clientOf(t, settings), t.Context()
			s := Servers{
				Monitor:  wire.Monitor{Client: c, HostPort: serve(t, settings, wire.MonitorMethods(k))},
				Provider: wire.Provider{Client: c, HostPort: serve(t, settings, wire.ProviderMethods(k))},
			}
			live, dead, err1 := s.AliveDead(ctx)
			mapping, err2 := s.Mapping(ctx)
			members, err3 := s.members(ctx)
			reason, err4 := Awaits(ctx, wire.Node{Client: c, HostPort: serve(t, settings, wire.NodeMethods(k))})
			if err := errors.Join(err1, err2, err3, err4); err != nil {
				t.Fatal(err)
			}
			want := []any{
				k.nodes[1:], k.nodes[:1], map[gossip.Address]int{"b:1": 0, "a:1": 1}, k.nodes, "a handshake with <b:1>",
			}
			if diff := cmp.Diff(want, []any{live, dead, mapping, members, reason}); diff != "" {
				t.Error(diff)
			}
		})
	}
}

// TestAwaitsErrors checks that only a fault means that a node cannot tell.
func TestAwaitsErrors(t *testing.T) {
	settings := admission.Settings{Secret: admission.NewKey()}
	original := serve(t, settings, xmlrpc.Methods{})
	_, err := Awaits(t.Context(), wire.Node{Client: clientOf(t, settings), HostPort: original})
	if !errors.Is(err, wire.ErrCannotTell) || !strings.Contains(err.Error(), `"getAwaits" is not supported`) {
		t.Errorf("a node without the method: %v", err)
	}
	stranger := clientOf(t, admission.Settings{Secret: admission.NewKey()})
	_, err = Awaits(t.Context(), wire.Node{Client: stranger, HostPort: original})
	if err == nil || errors.Is(err, wire.ErrCannotTell) {
		t.Errorf("with another key: %v", err)
	}
}
