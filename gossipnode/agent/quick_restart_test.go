package agent_test

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"gossiprpc/gossipnode/agent"
	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
)

// judge is a node that gives verdicts, on the network in memory.
type judge struct {
	*agent.Agent
	crash func()
	// ended is closed when Run has returned.
	ended chan struct{}

	mu       sync.Mutex
	verdicts []agreement.Event
}

// startJudge starts a node. If provider is not empty, the node takes its protocol from there, and reports to a monitor.
func startJudge(t *testing.T, detector, self string, provider gossip.Address) *judge {
	c, link := nodeConfig(detector, self, "a:5000", "b:5000", "c:5000"), memory.Config(self)
	if provider != "" {
		c.Protocol, c.Seeds, c.Provider, c.Monitor = "", nil, provider, "monitor:8000"
	}
	a, err := agent.New(agent.Config{
		Config: c, Server: xmlrpc.DefaultServerOptions(), Dial: link.Dial, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	j := &judge{Agent: a, ended: make(chan struct{})}
	a.OnVerdict(func(e agreement.Event) {
		j.mu.Lock()
		defer j.mu.Unlock()
		j.verdicts = append(j.verdicts, e)
	})
	j.crash = start(t, link.Listener, func(ctx context.Context, l net.Listener) error {
		defer close(j.ended)
		return a.Run(ctx, l)
	}).end
	return j
}

// verdictsOn returns the kinds of the judge's verdicts on a node, in order.
func (j *judge) verdictsOn(node gossip.Address) (kinds []agreement.Kind) {
	j.mu.Lock()
	defer j.mu.Unlock()
	for _, e := range j.verdicts {
		if e.IsVerdict() && e.Node == node {
			kinds = append(kinds, e.Kind)
		}
	}
	return kinds
}

// leave makes the node leave, and waits for its end.
func (j *judge) leave(t *testing.T) {
	j.Leave(t.Context())
	<-j.ended
}

// untilNextSecond waits until the clock is this far into a new second.
func untilNextSecond(offset time.Duration) {
	<-time.After(time.Until(time.Now().Truncate(time.Second).Add(time.Second + offset)))
}

// A generation counts whole seconds, so two processes that start within one second have the same.
func TestAQuickRestartHidesNoDeath(t *testing.T) {
	for _, name := range []string{"random", "rr", "brr", "scrr"} {
		spec, _ := catalog.ByName(name)
		for _, withProvider := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s/provider=%t", name, withProvider), func(t *testing.T) {
				inMemory(t, func(t *testing.T) {
					var provider gossip.Address
					if withProvider {
						serve(t, "monitor:8000", wire.MonitorMethods(newMonitorDouble()))
						provider = serve(t, anyPort, wire.ProviderMethods(&providerDouble{protocol: spec.Number})).address
					}
					restartQuickly(t, name+"+agree", provider)
				})
			})
		}
	}
	for _, name := range []string{"swim", "library"} {
		t.Run(name, func(t *testing.T) { inMemory(t, func(t *testing.T) { restartQuickly(t, name, "") }) })
	}
}

// restartQuickly starts a node, lets it leave early in the same second, and restarts it as soon as it has ended.
// Later the node crashes.
func restartQuickly(t *testing.T, detector string, provider gossip.Address) {
	const victim = "d:5000"
	var peers []*judge
	for _, name := range []string{"a:5000", "b:5000", "c:5000"} {
		peers = append(peers, startJudge(t, detector, name, provider))
	}
	rest := func() { <-time.After(4 * timingOf(detector).Fail) }
	d := startJudge(t, detector, victim, provider)
	rest()
	d.crash()
	untilNextSecond(10 * time.Millisecond)
	d = startJudge(t, detector, victim, provider)
	<-time.After(400 * time.Millisecond)
	d.leave(t)
	<-time.After(50 * time.Millisecond)
	d = startJudge(t, detector, victim, provider)
	rest()
	d.crash()
	rest()
	whole := []agreement.Kind{agreement.Left, agreement.Returned, agreement.Failed}
	sawItLeave := false
	for i, peer := range peers {
		got := peer.verdictsOn(victim)
		sawItLeave = sawItLeave || slices.Contains(got, agreement.Left)
		if !slices.Equal(got, whole) && !slices.Equal(got, whole[len(whole)-1:]) { // a peer may miss the short absence
			t.Errorf("peer %d has given the verdicts %v, want %v", i+1, got, whole)
		}
	}
	if !sawItLeave {
		t.Error("no peer has seen the node leave")
	}
}
