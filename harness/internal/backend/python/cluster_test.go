package python

import (
	"runtime"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/internal/needs"
)

// Python nodes cannot be asked whom they know. So they need a gossip cycle after each change that they must learn of.
func TestJoinedWaitsAgainAfterEachChange(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	if runtime.GOOS != "linux" {
		t.Skip("only Linux can cut the links of local processes")
	}
	_, err := Interpreter()
	needs.Present(t, "python3", err)
	ctx := t.Context()
	spec := harness.ClusterSpec{Nodes: 2, Speed: 5, Dir: t.TempDir(), Unrecorded: true}
	spec.Protocol, _ = catalog.ByName("brr")
	spec.Timing = protocol.DefaultTiming().Scaled(spec.Speed)
	started, err := Local{Mix: "all", Relays: true}.Start(ctx, spec)
	if err != nil {
		t.Fatal(err)
	}
	c := started.(*mixedCluster)
	defer func() {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	}()
	link := harness.Link{From: "node1", To: "node2"}
	for _, change := range []struct {
		name string
		do   func() error
	}{
		{"restart", func() error { return c.Restart(ctx, "node2") }},
		{"resume", func() error { return c.Resume(ctx, "node2") }},
		{"mend", func() error { return c.Drop(ctx, 0, link) }},
		{"partition", func() error { return c.Partition(ctx) }},
		{"loss", func() error { return c.Loss(ctx, 0) }},
		{"heal", func() error { return c.Heal(ctx) }},
		{"add", func() error { return c.Add(ctx, nil) }},
	} {
		c.completeAt = c.Now().Add(-time.Hour)
		if err := change.do(); err != nil {
			t.Fatal(err)
		}
		if missing, err := c.Joined(ctx); err != nil || len(missing) == 0 {
			t.Errorf("right after %s: %v, %v, want a wait", change.name, missing, err)
		}
	}
	err = live.Poll(ctx, "the nodes to join", func() (bool, error) {
		missing, err := c.Joined(ctx)
		return len(missing) == 0, err
	})
	if waited, cycle := c.Now().Sub(c.completeAt), 4*spec.Timing.Gossip; err != nil || waited < cycle {
		t.Errorf("joined after %s, %v, want at least %s for three nodes", waited, err, cycle)
	}
	if err := c.Kill(ctx, "node1"); err != nil {
		t.Fatal(err)
	}
	if got, want := c.JoinChecked(), "all 2 nodes have registered, and a gossip cycle has passed"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
