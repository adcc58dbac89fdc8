package admission

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// zone is a name server whose answers a test changes.
type zone struct {
	mu    sync.Mutex
	hosts map[string]string // addresses, separated by blanks
	down  bool
	took  time.Duration // duration of each lookup
	asked int
}

func (z *zone) lookup(ctx context.Context, host string) ([]netip.Addr, error) {
	z.mu.Lock()
	z.asked++
	text, down, took := z.hosts[host], z.down, z.took
	z.mu.Unlock()
	select {
	case <-time.After(took):
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if down {
		return nil, &net.DNSError{Err: "server misbehaving", Name: host}
	}
	var addrs []netip.Addr
	for a := range strings.FieldsSeq(text) {
		addrs = append(addrs, netip.MustParseAddr(a))
	}
	if addrs == nil {
		return nil, &net.DNSError{Err: "no such host", Name: host, IsNotFound: true}
	}
	return addrs, nil
}

func (z *zone) set(hosts map[string]string, down bool) {
	z.mu.Lock()
	defer z.mu.Unlock()
	z.hosts, z.down = hosts, down
}

func (z *zone) count() int {
	z.mu.Lock()
	defer z.mu.Unlock()
	return z.asked
}

// gate returns a gate that looks up names in z.
func (z *zone) gate() *Gate { return &Gate{names: newNames(z.lookup, slog.New(slog.DiscardHandler))} }

func ask(t *testing.T, g *Gate, host, addr, want string) {
	t.Helper()
	err := g.resolves(t.Context(), netip.MustParseAddr(addr), host)
	switch {
	case want == "" && err != nil:
		t.Errorf("%s at %s: refused, %v", host, addr, err)
	case want != "" && (err == nil || !strings.Contains(err.Error(), want)):
		t.Errorf("%s at %s: error %v, want %q", host, addr, err, want)
	}
}

func TestGateAdmitsOnlyResolvedAddresses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		z := &zone{hosts: map[string]string{"node1": "10.0.0.1 10.0.0.9 fd00::1", "node2": "::ffff:10.0.0.2"}}
		g := z.gate()
		ask(t, g, "node1", "10.0.0.1", "")
		ask(t, g, "node1", "10.0.0.9", "")
		ask(t, g, "node1", "fd00::1", "")
		ask(t, g, "node2", "10.0.0.2", "")
		ask(t, g, "node1", "10.0.0.2", "node1 does not resolve to 10.0.0.2")
		ask(t, g, "node3", "10.0.0.2", "node3: no such host")
		ask(t, g, "10.0.0.2", "10.0.0.2", "")
		ask(t, g, "10.0.0.2", "10.0.0.3", "10.0.0.2 does not resolve to 10.0.0.3")
		if z.asked != 3 {
			t.Errorf("the name server was asked %d times for 3 names", z.asked)
		}
		if err := g.resolves(t.Context(), netip.MustParseAddr("10.0.0.1")); err == nil {
			t.Error("10.0.0.1 is one of no hosts")
		}
	})
}

// A cached address is used for seconds if it confirms a caller, and for less if it contradicts the
// caller: a restarted container has a new address.
func TestAnswersGrowOld(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		z := &zone{hosts: map[string]string{"node1": "10.0.0.1"}}
		g := z.gate()
		ask(t, g, "node1", "10.0.0.1", "")
		z.set(map[string]string{"node1": "10.0.0.7"}, false)
		ask(t, g, "node1", "10.0.0.7", "does not resolve to")
		<-time.After(doubted)
		ask(t, g, "node1", "10.0.0.7", "")
		ask(t, g, "node1", "10.0.0.1", "does not resolve to")
		z.set(nil, false)
		<-time.After(fresh - 1)
		ask(t, g, "node1", "10.0.0.7", "")
		<-time.After(1)
		ask(t, g, "node1", "10.0.0.7", "no such host")
		if z.asked != 3 {
			t.Errorf("the name server was asked %d times, want 3", z.asked)
		}
	})
}

// While the name server fails, only callers that it confirmed recently are admitted.
func TestANameServerThatFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		z := &zone{hosts: map[string]string{"node1": "10.0.0.1"}}
		g := z.gate()
		ask(t, g, "node1", "10.0.0.1", "")
		z.set(nil, true)
		<-time.After(fresh)
		ask(t, g, "node1", "10.0.0.1", "")
		ask(t, g, "node1", "10.0.0.2", "does not resolve to")
		ask(t, g, "node2", "10.0.0.2", "server misbehaving")
		<-time.After(5 * time.Minute)
		ask(t, g, "node1", "10.0.0.1", "server misbehaving")
		z.set(map[string]string{"node1": "10.0.0.1"}, false)
		ask(t, g, "node1", "10.0.0.1", "")
	})
}

func TestOneLookupForAllThatWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		z := &zone{hosts: map[string]string{"node1": "10.0.0.1"}, took: time.Second}
		g := z.gate()
		gone, hangUp := context.WithCancel(t.Context())
		first := make(chan error)
		go func() { first <- g.resolves(gone, netip.MustParseAddr("10.0.0.1"), "node1") }()
		synctest.Wait()
		var waiting sync.WaitGroup
		for range 50 {
			waiting.Go(func() { ask(t, g, "node1", "10.0.0.1", "") })
		}
		synctest.Wait()
		hangUp() // the others wait for this caller's lookup
		if err := <-first; !errors.Is(err, context.Canceled) {
			t.Errorf("who hung up was told %v", err)
		}
		waiting.Wait()
		if z.count() != 1 {
			t.Errorf("%d look-ups, want 1", z.count())
		}
	})
}

// TestInventedNamesKeepNobodyOut has strangers speak for names whose name server never answers.
func TestInventedNamesKeepNobodyOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		z := &zone{took: time.Hour}
		g := z.gate()
		var all sync.WaitGroup
		flood := func(strangers int) {
			for i := range strangers {
				for j := range 2 * lookupsOfOne {
					all.Go(func() {
						if g.resolves(t.Context(), netip.AddrFrom4([4]byte{10, 6, 6, byte(i)}), fmt.Sprintf("ghost%d.%d", i, j)) == nil {
							t.Errorf("stranger %d speaks for a name that has no address", i)
						}
					})
				}
			}
			synctest.Wait()
		}
		flood(1)
		if n := z.count(); n != lookupsOfOne {
			t.Errorf("%d look-ups for one stranger, want %d", n, lookupsOfOne)
		}
		z.mu.Lock()
		z.took, z.hosts = 0, map[string]string{"node1": "10.0.0.1"}
		z.mu.Unlock()
		ask(t, g, "node1", "10.0.0.1", "")
		began := time.Now()
		all.Wait()
		if took := time.Since(began); took != lookupPatience {
			t.Errorf("the strangers were told after %v", took)
		}
		z.mu.Lock()
		z.took, z.asked = time.Hour, 0
		z.mu.Unlock()
		flood(lookupsAtOnce)
		if n := z.count(); n != lookupsAtOnce {
			t.Errorf("%d look-ups for many strangers, want %d", n, lookupsAtOnce)
		}
		all.Wait()
	})
}

func TestGateLogsRefusalOncePerCallerAndMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, lines := logged()
		g := gateOf(t, Settings{})
		g.log = log
		liar := netip.MustParseAddr("10.6.6.6")
		for range 5 {
			g.note(liar, errors.New("no"))
			g.note(netip.MustParseAddr("10.7.7.7"), errors.New("nor you"))
			<-time.After(time.Minute / 5)
		}
		g.note(liar, errors.New("still no"))
		want := []string{"caller=10.6.6.6 why=no", "caller=10.7.7.7 why=\"nor you\"", "caller=10.6.6.6 why=\"still no\""}
		if got := lines(); strings.Join(got, "|") != strings.Join(want, "|") {
			t.Errorf("logged %q, want %q", got, want)
		}
	})
}
