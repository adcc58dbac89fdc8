package catalog_test

import (
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/internal/nodetest"
	"gossiprpc/gossipnode/protocol"
)

func TestRestPeriod(t *testing.T) {
	for _, c := range []struct {
		protocol string
		nodes    int
		rest     time.Duration
		settle   time.Duration
	}{
		{"random", 8, 10 * time.Second, 57 * time.Second},
		{"random", 32, 10 * time.Second, 339 * time.Second},
		{"rr", 8, 21 * time.Second, 27 * time.Second},
		{"rr", 32, 93 * time.Second, 99 * time.Second},
		{"scrr", 8, 21 * time.Second, 27 * time.Second},
		{"brr", 8, 10 * time.Second, 15 * time.Second},
		{"brr", 32, 15 * time.Second, 21 * time.Second},
		{"rr", 2, 10 * time.Second, 9 * time.Second},
		{"random", 2, 10 * time.Second, 12 * time.Second},
		{"rr", 1, 10 * time.Second, 6 * time.Second},
		{"random", 1, 10 * time.Second, 6 * time.Second},
	} {
		spec, _ := catalog.ByName(c.protocol)
		p := catalog.DefaultParameters(spec)
		if got := p.RestPeriod(c.nodes); got != c.rest {
			t.Errorf("%s, %d nodes: rest period %v, want %v", c.protocol, c.nodes, got, c.rest)
		}
		if got := p.SettleTime(c.nodes); got != c.settle {
			t.Errorf("%s, %d nodes: settles in %v, want %v", c.protocol, c.nodes, got, c.settle)
		}
	}
}

// SettleTime is about the time that simulated clusters take to settle, and nowhere less than half
// of it.
func TestSettleTimeIsEnough(t *testing.T) {
	for _, name := range protocol.Names() {
		for _, n := range []int{2, 8, 16, 32} {
			w := nodetest.NewNetwork(t, name, protocol.DefaultTiming())
			w.Cluster(n)
			began := w.Now
			w.RunUntilSettled()
			spec, _ := catalog.ByName(name)
			allowed := catalog.DefaultParameters(spec).SettleTime(n)
			if took := w.Now.Sub(began); took > 2*allowed {
				t.Errorf("%s, %d nodes: settled after %v, %v are allowed", name, n, took, allowed)
			}
		}
	}
}

// TestDetectionBound checks how many rounds the bound adds to T_fail, two rounds and the margin.
func TestDetectionBound(t *testing.T) {
	timing := protocol.DefaultTiming()
	for _, c := range []struct {
		name          string
		nodes, deaths int
		aligned       bool
		rounds        int
	}{
		{"rr", 64, 1, true, 15},
		{"rr", 64, 2, true, 15},
		{"rr", 64, 2, false, 30},
		{"rr", 64, 3, true, 30},
		{"rr", 64, 15, true, 30},
		{"rr", 64, 32, true, 15 + 32},
		{"rr", 64, 32, false, 15 + 32},
		{"rr", 64, 64, true, 15 + 63},
		{"rr", 8, 4, true, 10},
		{"scrr", 64, 2, true, 15},
		{"scrr", 64, 32, true, 30},
		{"brr", 64, 2, true, 6},
		{"brr", 64, 32, true, 12},
		{"random", 64, 1, true, 1},
		{"random", 64, 32, true, 2},
		{"rr", 1, 1, true, 0},
		{"rr", 1, 3, true, 0},
	} {
		spec, _ := protocol.ByName(c.name)
		want := timing.Fail + time.Duration(c.rounds+2)*timing.Gossip + 2*time.Second
		p := catalog.Parameters{Protocol: spec, Timing: timing, Aligned: c.aligned}
		if got := p.DetectionBound(c.nodes, c.deaths); got != want {
			t.Errorf("%s, %d of %d nodes, aligned %v: %v, want %v", c.name, c.deaths, c.nodes, c.aligned, got, want)
		}
	}
}

// In crowded clusters an opinion waits for a heartbeat. The bound grows with heartbeat intervals of
// more than a second.
func TestDetectionBoundOfRareHeartbeats(t *testing.T) {
	spec, _ := protocol.ByName("random")
	bound := func(nodes int, heartbeat time.Duration) time.Duration {
		p := catalog.DefaultParameters(spec)
		p.Timing.Heartbeat = heartbeat
		return p.DetectionBound(nodes, 1)
	}
	for heartbeat, more := range map[time.Duration]time.Duration{
		200 * time.Millisecond: 0, time.Second: 0, time.Second + 1: 1, 4 * time.Second: 3 * time.Second,
	} {
		if got := bound(65, heartbeat) - bound(64, heartbeat); got != more {
			t.Errorf("heartbeat %v: %v more of 65 nodes than of 64, want %v", heartbeat, got, more)
		}
	}
}

// A protocol without offsets loses no rounds, even if hearsay counts.
func TestDetectionBoundWithoutOffsets(t *testing.T) {
	spec, _ := protocol.ByName("random")
	plain := catalog.DefaultParameters(spec).DetectionBound(64, 32)
	rr, _ := protocol.ByName("rr")
	spec.Hearsay = rr.Hearsay
	if got := catalog.DefaultParameters(spec).DetectionBound(64, 32); got != plain {
		t.Errorf("%v with hearsay, want %v as without", got, plain)
	}
}
