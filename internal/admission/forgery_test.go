package admission

import (
	"context"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/host"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
)

// counter is a machine that counts the calls that reach it.
type counter struct{ calls atomic.Int32 }

func (c *counter) Step(_ time.Time, ev machine.Event) []machine.Effect {
	if _, ok := ev.(machine.Called); ok {
		c.calls.Add(1)
		return []machine.Effect{machine.Reply{}}
	}
	return nil
}

func (c *counter) Deadline() (time.Time, bool) { return time.Time{}, false }

// anything is a monitor that takes reports and cannot answer questions.
type anything struct {
	wire.MonitorHandler
	host *host.Host
}

func (a anything) Call(ctx context.Context, r machine.Request) (machine.Answer, error) {
	return a.host.Call(ctx, r)
}

// served is a process behind a gate, on loopback.
type served struct {
	calls  *atomic.Int32
	lines  func() []string
	server [2]gossip.Address // 0: node and monitor, 1: provider
}

func serve(t *testing.T, gate *Gate) served {
	t.Helper()
	log, lines := logged()
	gate.log = log
	m := &counter{}
	h := host.New(m, host.Options{Logger: slog.New(slog.DiscardHandler), Admit: gate.Admit})
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 3)
	go func() { ended <- h.Run(ctx) }()
	s := served{calls: &m.calls, lines: lines}
	nodeAndMonitor := wire.MonitorMethods(anything{host: h})
	maps.Copy(nodeAndMonitor, wire.NodeMethods(h))
	for i, methods := range []xmlrpc.Methods{nodeAndMonitor, wire.ProviderMethods(h)} {
		server := xmlrpctest.NewServer(t, methods, gate.Server(xmlrpc.DefaultServerOptions()))
		l := xmlrpctest.Listen(t)
		s.server[i] = gossip.Address(l.Addr().String())
		go func() { ended <- server.Serve(ctx, gate.Listen(l)) }()
	}
	t.Cleanup(func() {
		stop()
		for range 3 {
			if err := <-ended; err != nil {
				t.Error(err)
			}
		}
	})
	return s
}

// send makes the call r from the loopback address from.
func (s served) send(t *testing.T, from string, r machine.Request) error {
	t.Helper()
	options := xmlrpc.DefaultClientOptions()
	d := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}
	options.Dial = d.DialContext
	client := xmlrpctest.NewClient(t, options)
	to := s.server[0]
	if _, joins := r.(machine.Join); joins {
		to = s.server[1]
	}
	_, err := wire.Do(t.Context(), client, to, r)
	return err
}

// claims returns one call of each kind that speaks in node's name.
func claims(node gossip.Address) map[string]machine.Request {
	news := gossip.Digest{{Address: "third:5000", Generation: 1, Heartbeat: 7}}
	states := gossip.StateMap{}
	return map[string]machine.Request{
		"syn":          machine.Message{From: node, Message: gossip.Syn{ClusterID: gossip.ClusterID, Digest: news}},
		"ack":          machine.Message{From: node, Message: gossip.Ack{States: states}},
		"ack2":         machine.Message{From: node, Message: gossip.Ack2{States: states}},
		"gossip":       machine.Message{From: node, Message: gossip.Gossip{Digest: news}},
		"probe":        machine.Message{From: node, Message: gossip.Probe{Type: gossip.Ping}},
		"empty gossip": machine.Message{From: node, Message: gossip.Gossip{}},
		"registration": machine.Register{Node: node},
		"heartbeat":    machine.Heartbeat{Node: node},
		"states":       machine.States{Node: node, Map: states, Messages: 1},
		"row":          machine.Suspects{Node: node, Vector: gossip.FaultVector{{Address: "third:5000", Suspected: true}}, Generation: 1},
		"traffic":      machine.Traffic{Node: node, Bytes: 1 << 40},
		"settings":     machine.Settings{Node: node, Heartbeat: time.Second, Gossip: time.Second, Fail: time.Second},
		"report":       machine.Report{Node: node, Traffic: &machine.Traffic{Node: node, Bytes: 1 << 40}},
		"join":         machine.Join{Node: node},
	}
}

// TestNobodySpeaksForAnother makes each call from the node's own address and from a stranger's.
// Only the node may speak in its name. It may report on a third node.
func TestNobodySpeaksForAnother(t *testing.T) {
	needs.Loopbacks(t)
	gate, err := New(Settings{Verify: true}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	z := &zone{hosts: map[string]string{"node1": "127.0.0.1 127.0.0.3"}}
	gate.names = z.gate().names
	s := serve(t, gate)
	for _, node := range []gossip.Address{"node1:5000", "127.0.0.1:5000"} {
		for name, r := range claims(node) {
			before := s.calls.Load()
			if err := s.send(t, "127.0.0.2", r); err == nil || !strings.Contains(err.Error(), "speaks for "+string(node)) {
				t.Errorf("%s for %s: error %v, want a refusal", name, node, err)
			}
			if s.calls.Load() != before {
				t.Errorf("%s for %s reached the machine", name, node)
			}
			if err := s.send(t, "127.0.0.1", r); err != nil {
				t.Errorf("%s by %s itself: %v", name, node, err)
			}
			if s.calls.Load() != before+1 {
				t.Errorf("%s by %s itself did not reach the machine", name, node)
			}
		}
	}
	if err := s.send(t, "127.0.0.3", machine.Heartbeat{Node: "node1:5000"}); err != nil {
		t.Errorf("from the node's other address: %v", err)
	}
	if err := s.send(t, "127.0.0.2", machine.Protocol{}); err != nil && strings.Contains(err.Error(), "refused") {
		t.Errorf("a question was refused: %v", err)
	}
	if got := s.lines(); len(got) != 1 || !strings.HasPrefix(got[0], "caller=127.0.0.2 ") {
		t.Errorf("24 forgeries within a minute are logged as %q, want one line", got)
	}
}

func TestWithoutSettingsAllMaySpeak(t *testing.T) {
	needs.Loopbacks(t)
	gate, err := New(Settings{}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	s := serve(t, gate)
	for name, r := range claims("node1:5000") {
		if err := s.send(t, "127.0.0.2", r); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	var none *Gate
	if err := none.Admit(t.Context(), machine.Heartbeat{Node: "node1:5000"}); err != nil {
		t.Errorf("without a gate: %v", err)
	}
}

// A caller without a known address may speak for no node.
func TestACallerWithoutAddressSpeaksForNobody(t *testing.T) {
	gate, err := New(Settings{Verify: true}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	for _, node := range []gossip.Address{"127.0.0.1:5000", "localhost:5000"} {
		if err := gate.Admit(t.Context(), machine.Heartbeat{Node: node}); err == nil {
			t.Errorf("%s: let in", node)
		}
	}
	here := xmlrpc.WithCaller(t.Context(), xmlrpc.Caller{Addr: netip.MustParseAddr("127.0.0.1")})
	if err := gate.Admit(here, machine.Heartbeat{Node: "localhost:5000"}); err != nil {
		t.Errorf("localhost at 127.0.0.1, by this machine's resolver: %v", err)
	}
}

// A node wraps each message that was addressed to another name than its own. The caller chooses that name.
func TestMisdirectedMessagesAreChecked(t *testing.T) {
	gate := gateOf(t, Settings{Verify: true})
	here := xmlrpc.WithCaller(t.Context(), xmlrpc.Caller{Addr: netip.MustParseAddr("127.0.0.1")})
	for want, m := range map[string]machine.Message{
		"speaks for 127.0.0.2:5000": {From: "127.0.0.2:5000", Message: gossip.Gossip{}},
		"cluster number 7":          {From: "127.0.0.1:5000", Message: gossip.Syn{ClusterID: 7}},
	} {
		err := gate.Admit(here, machine.Misdirected{Message: m, To: "alias:5000"})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want %q", err, want)
		}
	}
	own := machine.Message{From: "127.0.0.1:5000", Message: gossip.Gossip{}}
	if err := gate.Admit(here, machine.Misdirected{Message: own, To: "alias:5000"}); err != nil {
		t.Errorf("in the caller's own name: %v", err)
	}
}

func TestOnlyAllowedNetworksMayConnect(t *testing.T) {
	needs.Loopbacks(t)
	gate, err := New(Settings{Allow: "127.0.0.2,10.0.0.0/8"}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	s := serve(t, gate)
	if err := s.send(t, "127.0.0.2", machine.Heartbeat{Node: "node1:5000"}); err != nil {
		t.Errorf("allowed: %v", err)
	}
	for range 3 {
		if err := s.send(t, "127.0.0.1", machine.Heartbeat{Node: "node1:5000"}); err == nil {
			t.Error("a caller outside of --allow was answered")
		}
	}
	if got := s.lines(); s.calls.Load() != 1 || len(got) != 1 || got[0] != `caller=127.0.0.1 why="not in --allow"` {
		t.Errorf("%d calls, logged %q", s.calls.Load(), got)
	}
	if _, err := New(Settings{Allow: "10.0.0.0/99"}, nil); err == nil || !strings.Contains(err.Error(), `--allow: "10.0.0.0/99"`) {
		t.Errorf("error %v does not name the flag and the value", err)
	}
}
