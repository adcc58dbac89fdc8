package advise

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
)

type sink struct{}

func (sink) Call(context.Context, machine.Request) (machine.Answer, error) {
	return machine.Answer{}, nil
}

// counted counts the bytes in both directions.
type counted struct {
	net.Conn
	bytes *atomic.Int64
}

func (c counted) Write(p []byte) (int, error) {
	c.bytes.Add(int64(len(p))) // before the answer can come
	return c.Conn.Write(p)
}

func (c counted) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.bytes.Add(int64(n))
	return n, err
}

// TestSizes compares the computed sizes with real calls. The answer counts with a message between nodes.
func TestSizes(t *testing.T) {
	server, err := xmlrpc.NewServer(wire.NodeMethods(sink{}), xmlrpc.DefaultServerOptions())
	if err != nil {
		t.Fatal(err)
	}
	h := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body) // the server refuses a report before it has read all
		if err != nil {
			t.Error(err)
		}
		r.Body = io.NopCloser(strings.NewReader(string(body)))
		server.ServeHTTP(w, r)
	}))
	defer h.Close()
	var bytes atomic.Int64
	options := xmlrpc.DefaultClientOptions()
	options.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		c, err := new(net.Dialer).DialContext(ctx, network, address)
		return counted{c, &bytes}, err
	}
	client, err := xmlrpc.NewClient(options)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	to := gossip.Address(strings.TrimPrefix(h.URL, "http://"))
	const from = "node17:5000"
	for _, n := range []int{8, 32} {
		var states gossip.StateMap
		var vector gossip.FaultVector
		var digest gossip.Digest
		for i := range n {
			a := gossip.Address(fmt.Sprintf("node%02d:5000", i+1))
			states = append(states, gossip.EndpointState{
				Address: a, AppVersion: 1, Generation: 1_700_000_000, Heartbeat: 500, Status: "Normal", Updated: time.Unix(1_700_000_000, 5000),
			})
			vector = append(vector, gossip.Suspicion{Address: a})
			digest = append(digest, gossip.DigestEntry{Address: a, AppVersion: 1, Generation: 1_700_000_000, Heartbeat: 500})
		}
		for _, r := range []machine.Request{
			machine.Message{From: from, Message: gossip.Gossip{Digest: digest}},
			machine.Heartbeat{Node: from},
			machine.Traffic{Node: from, Bytes: 100_000},
			machine.States{Node: from, Map: states, Messages: 100},
			machine.Suspects{Node: from, Vector: vector, Generation: 1_700_000_000},
		} {
			bytes.Store(0)
			want := int64(0)
			if _, err := wire.Do(t.Context(), client, to, r); err != nil {
				want = -fault // the server is a node, and refuses reports
			}
			want += bytes.Load()
			if got := int64(sizeOf(r)); got < want*9/10 || got > want*11/10 {
				t.Errorf("%T of %d nodes: %d bytes, want about %d", r, n, got, want)
			}
		}
	}
}

// fault is about the size of the answer that refuses a report.
const fault = 424
