package docker

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/needs"
)

// TestOutOfMemory gives a node's container too little memory for large calls, so that the kernel
// kills the node. The monitor must declare only this node failed. With more memory, the node must
// come back.
func TestOutOfMemory(t *testing.T) {
	needs.Minutes(t)
	b := backend(t)
	c, err := b.Start(t.Context(), specOf(5, t.TempDir()))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	engine, err := b.Connect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer engine.Close()
	ctx, stop := context.WithTimeout(t.Context(), 2*time.Minute)
	defer stop()
	dead := func(want ...gossip.Address) {
		t.Helper()
		err := live.Poll(ctx, fmt.Sprintf("%v to be held dead", want), func() (bool, error) {
			_, dead, err := c.AliveDead(ctx)
			return slices.Equal(dead, want), err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	err = live.Poll(ctx, "all to have joined", func() (bool, error) {
		missing, err := c.Joined(ctx)
		return len(missing) == 0, err
	})
	if err != nil {
		t.Fatal(err)
	}
	node := b.Prefix + "node3"
	limit := func(mib int64) {
		t.Helper()
		_, err := engine.ContainerUpdate(ctx, node, client.ContainerUpdateOptions{
			Resources: &container.Resources{Memory: mib << 20, MemorySwap: mib << 20},
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	limit(40)
	if err := flood(ctx, t, c, engine, node); !strings.Contains(err.Error(), "node3 ended by itself (exit status 137)") {
		t.Errorf("%v, want that the kernel has killed node3", err)
	}
	if err := c.Kill(ctx, "node3"); err != nil { // tell the harness that this end was expected
		t.Fatal(err)
	}
	dead(c.Address("node3"))
	limit(500)
	if err := c.Restart(ctx, "node3"); err != nil {
		t.Fatal(err)
	}
	dead()
}

// flood sends large incomplete calls to a process until it has ended. It returns the cluster's error about that.
func flood(ctx context.Context, t *testing.T, c harness.Cluster, engine *client.Client, node string) error {
	t.Helper()
	found, err := engine.ContainerInspect(ctx, node, client.ContainerInspectOptions{})
	if err != nil {
		t.Fatal(err)
	}
	address := ""
	for _, n := range found.Container.NetworkSettings.Networks {
		address = fmt.Sprintf("http://%s:5000/RPC2", n.IPAddress)
	}
	ctx, stop := context.WithCancel(ctx)
	var calls sync.WaitGroup
	defer calls.Wait()
	defer stop()
	transport := &http.Transport{}
	defer transport.CloseIdleConnections()
	for range 10 {
		calls.Go(func() {
			for ctx.Err() == nil {
				body := io.MultiReader(
					bytes.NewReader([]byte(`<?xml version="1.0"?><methodCall><methodName>acceptAck</methodName><params><param><value><string>`)),
					bytes.NewReader(bytes.Repeat([]byte("x"), 14<<20)))
				r, err := http.NewRequestWithContext(ctx, http.MethodPost, address, io.NopCloser(body))
				if err != nil {
					t.Error(err)
					return
				}
				r.Header.Set("Content-Type", "text/xml")
				r.ContentLength = 15 << 20
				if answer, err := transport.RoundTrip(r); err == nil {
					_ = answer.Body.Close() // the answer does not matter
				}
			}
		})
	}
	return live.Poll(ctx, "the node to run out of memory", func() (bool, error) { return false, c.Wait(ctx, 0) })
}
