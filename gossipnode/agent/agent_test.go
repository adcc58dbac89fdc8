package agent_test

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"net"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"gossiprpc/gossipnode/agent"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/member/membertest"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// fast has a tenth of the original's intervals.
var fast = protocol.DefaultTiming().Scaled(10)

// patience is the longest wait for a condition, which allows for slow machines.
const patience = 30 * time.Second

// monitorDouble records what nodes report. If strict is set, it answers unknown names with a fault,
// as the original does.
type monitorDouble struct {
	mu         sync.Mutex
	strict     bool
	known      map[gossip.Address]int
	registered map[gossip.Address]int // number of registrations
	heartbeats map[gossip.Address]int
	vectors    map[gossip.Address]gossip.FaultVector
	states     map[gossip.Address]gossip.StateMap
	traffic    map[gossip.Address]int64
	refused    int
}

func newMonitorDouble() *monitorDouble {
	return &monitorDouble{
		known: map[gossip.Address]int{}, registered: map[gossip.Address]int{}, heartbeats: map[gossip.Address]int{},
		vectors: map[gossip.Address]gossip.FaultVector{}, states: map[gossip.Address]gossip.StateMap{},
		traffic: map[gossip.Address]int64{},
	}
}

var errUnknown = errors.New("KeyError")

func (m *monitorDouble) Call(_ context.Context, r machine.Request) (answer machine.Answer, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return answer, m.take(r)
}

func (m *monitorDouble) take(r machine.Request) error {
	switch r := r.(type) {
	case machine.Register:
		m.known[r.Node] = len(m.known)
		m.registered[r.Node]++
	case machine.Heartbeat:
		if _, ok := m.known[r.Node]; m.strict && !ok {
			return errUnknown
		}
		m.heartbeats[r.Node]++
	case machine.States:
		m.states[r.Node] = r.Map
	case machine.Suspects:
		for _, s := range r.Vector {
			if _, ok := m.known[s.Address]; m.strict && !ok {
				m.refused++
				return errUnknown
			}
		}
		m.vectors[r.Node] = r.Vector
	case machine.Traffic:
		m.traffic[r.Node] = r.Bytes
	case machine.Report:
		var all error
		for _, part := range r.Parts() {
			all = errors.Join(all, m.take(part))
		}
		return all
	}
	return nil
}

func (m *monitorDouble) Mapping(context.Context) (map[gossip.Address]int, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	mapping := map[gossip.Address]int{}
	maps.Copy(mapping, m.known)
	return mapping, nil
}

func (m *monitorDouble) SuspectMatrix(context.Context) ([][]int, error) { return nil, nil }
func (m *monitorDouble) FaultVector(context.Context) ([]int, error)     { return nil, nil }
func (m *monitorDouble) Results(context.Context) (string, error)        { return "", nil }
func (m *monitorDouble) AliveDead(context.Context) (live, dead []gossip.Address, err error) {
	return nil, nil, nil
}

// forget makes the monitor forget everything, like a restart.
func (m *monitorDouble) forget() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.known = map[gossip.Address]int{}
}

func (m *monitorDouble) read(f func() bool) func() bool {
	return func() bool {
		m.mu.Lock()
		defer m.mu.Unlock()
		return f()
	}
}

func (m *monitorDouble) suspects(observer, peer gossip.Address) func() bool {
	return m.read(func() bool {
		suspected, _ := m.vectors[observer].Get(peer)
		return suspected
	})
}

func (m *monitorDouble) trusts(observer, peer gossip.Address) func() bool {
	return m.read(func() bool {
		suspected, known := m.vectors[observer].Get(peer)
		return known && !suspected
	})
}

// providerDouble answers with round robin, or another protocol, and the join order.
type providerDouble struct {
	protocol gossip.ProtocolNumber // 0: round robin

	mu   sync.Mutex
	list []gossip.Address
}

func (p *providerDouble) Call(_ context.Context, r machine.Request) (machine.Answer, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if join, ok := r.(machine.Join); ok && !slices.Contains(p.list, join.Node) {
		p.list = append(p.list, join.Node)
	}
	return machine.Answer{Protocol: cmp.Or(p.protocol, 2), Addresses: slices.Clone(p.list)}, nil
}

// running is a server or a node that runs until end is called.
type running struct {
	address gossip.Address
	end     func()
}

// memory is the network of the running test, or nil if the test uses real sockets. No test runs beside another.
var memory *membertest.Network

// lastPort is the last port that was given out in memory.
var lastPort = 1024

// inMemory runs a test in virtual time, on a network in memory.
func inMemory(t *testing.T, test func(t *testing.T)) {
	t.Helper()
	defer func() { memory = nil }()
	synctest.Test(t, func(t *testing.T) {
		memory = membertest.NewNetwork()
		test(t)
	})
}

// dial returns how the running test opens connections.
func dial() xmlrpc.Dial {
	if memory == nil {
		return nil
	}
	return memory.Config("127.0.0.1:1").Dial
}

func clientOptions() xmlrpc.ClientOptions {
	options := xmlrpc.DefaultClientOptions()
	options.Dial = dial()
	return options
}

func listen(t *testing.T, at string) net.Listener {
	t.Helper()
	if memory == nil {
		l, err := net.Listen("tcp", at)
		if err != nil {
			t.Fatal(err)
		}
		return l
	}
	if at == anyPort {
		lastPort++
		at = "127.0.0.1:" + strconv.Itoa(lastPort)
	}
	return memory.Config(at).Listener
}

func start(t *testing.T, l net.Listener, run func(ctx context.Context, l net.Listener) error) running {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- run(ctx, l) }()
	var once sync.Once
	end := func() {
		once.Do(func() {
			cancel()
			if err := <-done; err != nil {
				t.Errorf("%s: %v", l.Addr(), err)
			}
		})
	}
	t.Cleanup(end)
	return running{address: gossip.Address(l.Addr().String()), end: end}
}

func serve(t *testing.T, at string, methods xmlrpc.Methods) running {
	t.Helper()
	server := xmlrpctest.NewServer(t, methods, xmlrpc.DefaultServerOptions())
	return start(t, listen(t, at), func(ctx context.Context, l net.Listener) error { return server.Serve(ctx, l) })
}

func node(t *testing.T, at string, seed gossip.Address, monitor, provider gossip.Address) running {
	t.Helper()
	l := listen(t, at)
	a, err := agent.New(config(l, seed, monitor, provider))
	if err != nil {
		t.Fatal(err)
	}
	return start(t, l, a.Run)
}

// config returns the settings of a node that gossips at once.
func config(l net.Listener, seed, monitor, provider gossip.Address) agent.Config {
	limits := xmlrpc.DefaultServerOptions()
	limits.Logger = slog.New(slog.DiscardHandler)
	return agent.Config{
		Self: gossip.Address(l.Addr().String()), Seed: seed, Monitor: monitor, Provider: provider,
		Connect: true, Timing: fast, Aligned: true,
		Server: limits,
		Dial:   dial(),
		Logger: slog.New(slog.DiscardHandler),
	}
}

func eventually(t *testing.T, what string, condition func() bool) {
	t.Helper()
	deadline := time.Now().Add(patience)
	for ticker := time.NewTicker(5 * time.Millisecond); !condition(); <-ticker.C {
		if time.Now().After(deadline) {
			t.Fatalf("not within %v: %s", patience, what)
		}
	}
}

const anyPort = "127.0.0.1:0"

func TestNodesFindADeadPeerAndItsReturn(t *testing.T) {
	for _, name := range []string{"rr", "swim"} {
		t.Run(name, func(t *testing.T) { inMemory(t, func(t *testing.T) { findADeadPeer(t, name) }) })
	}
}

func findADeadPeer(t *testing.T, name string) {
	spec, _ := catalog.ByName(name)
	monitor := newMonitorDouble()
	m := serve(t, anyPort, wire.MonitorMethods(monitor))
	p := serve(t, anyPort, wire.ProviderMethods(&providerDouble{protocol: spec.Number}))
	n1 := node(t, anyPort, "", m.address, p.address)
	n2 := node(t, anyPort, n1.address, m.address, p.address)
	n3 := node(t, anyPort, n1.address, m.address, p.address)
	eventually(t, "node1 trusts node3", monitor.trusts(n1.address, n3.address))
	eventually(t, "node2 trusts node3", monitor.trusts(n2.address, n3.address))
	n3.end()
	eventually(t, "node1 suspects node3", monitor.suspects(n1.address, n3.address))
	eventually(t, "node2 suspects node3", monitor.suspects(n2.address, n3.address))
	node(t, string(n3.address), n1.address, m.address, p.address)
	eventually(t, "node1 trusts node3 again", monitor.trusts(n1.address, n3.address))
	eventually(t, "node2 trusts node3 again", monitor.trusts(n2.address, n3.address))
	eventually(t, "traffic is reported", monitor.read(func() bool { return monitor.traffic[n1.address] > 0 }))
	if got := monitor.registered[n1.address]; got != 1 {
		t.Errorf("node1 registered %d times, want once", got)
	}
}

func TestNodeWaitsForMonitorAndProvider(t *testing.T) {
	inMemory(t, func(t *testing.T) {
		monitorAt, providerAt := listen(t, anyPort), listen(t, anyPort)
		m, p := gossip.Address(monitorAt.Addr().String()), gossip.Address(providerAt.Addr().String())
		monitorAt.Close()
		providerAt.Close()
		n1 := node(t, anyPort, "", m, p)
		n2 := node(t, anyPort, n1.address, m, p)
		serve(t, string(p), wire.ProviderMethods(&providerDouble{}))
		monitor := newMonitorDouble()
		serve(t, string(m), wire.MonitorMethods(monitor))
		eventually(t, "node1 trusts node2", monitor.trusts(n1.address, n2.address))
		eventually(t, "node2 trusts node1", monitor.trusts(n2.address, n1.address))
	})
}

// A restarted monitor knows no nodes, and an original monitor refuses a vector with an unknown
// name. So the node registers again and sends only names that the monitor knows.
func TestNodeRegistersAgainAtAMonitorThatForgot(t *testing.T) {
	inMemory(t, func(t *testing.T) {
		monitor := newMonitorDouble()
		monitor.strict = true
		m := serve(t, anyPort, wire.MonitorMethods(monitor))
		p := serve(t, anyPort, wire.ProviderMethods(&providerDouble{}))
		n1 := node(t, anyPort, "", m.address, p.address)
		n2 := node(t, anyPort, n1.address, m.address, p.address)
		eventually(t, "both know each other", func() bool {
			return monitor.trusts(n1.address, n2.address)() && monitor.trusts(n2.address, n1.address)()
		})
		n2.end()
		monitor.forget()
		eventually(t, "node1 is registered again", monitor.read(func() bool { return monitor.registered[n1.address] == 2 }))
		eventually(t, "node1 leaves the unknown node2 out", monitor.read(func() bool {
			v := monitor.vectors[n1.address]
			_, named := v.Get(n2.address)
			return monitor.refused > 0 && len(v) == 1 && !named
		}))
	})
}

// While the monitor is away, gossip goes on. When it returns, it gets the latest reports.
func TestReportsSurviveTheMonitorsAbsence(t *testing.T) {
	inMemory(t, func(t *testing.T) {
		monitor := newMonitorDouble()
		m := serve(t, anyPort, wire.MonitorMethods(monitor))
		p := serve(t, anyPort, wire.ProviderMethods(&providerDouble{}))
		n1 := node(t, anyPort, "", m.address, p.address)
		n2 := node(t, anyPort, n1.address, m.address, p.address)
		eventually(t, "node1 trusts node2", monitor.trusts(n1.address, n2.address))
		m.end()
		n2.end()
		serve(t, string(m.address), wire.MonitorMethods(monitor))
		eventually(t, "node1 suspects node2", monitor.suspects(n1.address, n2.address))
		if got := monitor.registered[n1.address]; got != 1 {
			t.Errorf("node1 registered %d times at a monitor that knew it, want once", got)
		}
	})
}

// A node says why it is not settled, even before the provider has admitted it.
func TestNodeSaysWhatItAwaits(t *testing.T) {
	inMemory(t, func(t *testing.T) {
		monitor := newMonitorDouble()
		m := serve(t, anyPort, wire.MonitorMethods(monitor))
		providerAt := listen(t, anyPort)
		p := gossip.Address(providerAt.Addr().String())
		providerAt.Close()
		n1 := node(t, anyPort, "", m.address, p)
		client := xmlrpctest.NewClient(t, clientOptions())
		says := func(of running, want string) func() bool {
			return func() bool {
				what, err := client.Call(t.Context(), string(of.address), "getAwaits")
				return err == nil && what.Kind == xmlrpc.String && what.Str == want
			}
		}
		eventually(t, "node1 waits for the provider", says(n1, "it has not joined the provider yet"))
		serve(t, string(p), wire.ProviderMethods(&providerDouble{}))
		eventually(t, "node1 has found nobody", says(n1, "it has not found another node"))
		n2 := node(t, anyPort, n1.address, m.address, p)
		eventually(t, "node1 is settled", says(n1, ""))
		eventually(t, "node2 is settled", says(n2, ""))
	})
}

// counter counts the messages from each node.
type counter struct {
	mu   sync.Mutex
	from map[gossip.Address]int
}

func (c *counter) Call(_ context.Context, r machine.Request) (machine.Answer, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.from[r.(machine.Message).From]++
	return machine.Answer{}, nil
}

func (c *counter) got(from gossip.Address) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.from[from]
}

// If a name lookup hangs, as for a container that is gone, the node's rounds still reach the other
// nodes.
func TestASlowNameHoldsUpNobodyElse(t *testing.T) {
	m := serve(t, anyPort, wire.MonitorMethods(newMonitorDouble()))
	p := serve(t, anyPort, wire.ProviderMethods(&providerDouble{}))
	peer := &counter{from: map[gossip.Address]int{}}
	n2 := serve(t, anyPort, wire.NodeMethods(peer))
	dns := xmlrpctest.NewDNS()
	dns.Hold("gone.test")
	l := listen(t, anyPort)
	c := config(l, "", m.address, p.address)
	c.Dial = dns.Dial
	a, err := agent.New(c)
	if err != nil {
		t.Fatal(err)
	}
	n1 := start(t, l, a.Run)
	_, port, err := net.SplitHostPort(string(n2.address))
	if err != nil {
		t.Fatal(err)
	}
	client := xmlrpctest.NewClient(t, clientOptions())
	for _, name := range []string{"here.test", "gone.test"} {
		from := gossip.Address(net.JoinHostPort(name, port))
		hello := gossip.Syn{ClusterID: gossip.ClusterID, Digest: gossip.Digest{{Address: from, AppVersion: 1}}}
		eventually(t, "node1 listens to "+name, func() bool {
			_, err := wire.Do(t.Context(), client, n1.address, machine.Message{From: from, Message: hello})
			return err == nil
		})
	}
	eventually(t, "the name is looked up", func() bool { return dns.Asked("gone.test") > 0 })
	before := peer.got(n1.address)
	eventually(t, "rounds go on", func() bool { return peer.got(n1.address) > before+3 })
}
