package size_test

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/wire/size"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
)

// monitor takes reports, and is never asked.
type monitor struct{ wire.MonitorHandler }

func (monitor) Call(context.Context, machine.Request) (machine.Answer, error) {
	return machine.Answer{}, nil
}

// member answers with an identity.
type member struct{}

func (member) Call(ctx context.Context, _ machine.Request) (machine.Answer, error) {
	xmlrpc.Identify(ctx, responder.String())
	return machine.Answer{}, nil
}

var responder = gossip.Responder{
	Identity: gossip.NewIdentity("node1:5000", 1, 1), Standing: gossip.Inside, Offer: gossip.ShortMatrix,
}

// counted counts the bytes in each direction.
type counted struct {
	net.Conn
	written, read *atomic.Int64
}

func (c counted) Write(p []byte) (int, error) {
	c.written.Add(int64(len(p))) // before the answer can come
	return c.Conn.Write(p)
}

func (c counted) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.read.Add(int64(n))
	return n, err
}

// matrixOf returns the gossip of n members with random names, heartbeats and ages.
func matrixOf(n int) (m gossip.Matrix) {
	r := rand.New(rand.NewPCG(1, 2))
	for i := range n {
		a := gossip.Address(fmt.Sprintf("pod%04d-%x:5000", i, r.IntN(1<<20)))
		m.Digest = append(m.Digest, gossip.DigestEntry{Address: a, Generation: 1_700_000_000, Heartbeat: r.Int32N(9999)})
		m.Rows = append(m.Rows, gossip.Row{Age: time.Duration(r.IntN(200)) * gossip.AgeUnit})
	}
	return m
}

// TestOfCall compares the computed sizes with real calls, and with a node's answer.
func TestOfCall(t *testing.T) {
	methods := wire.MonitorMethods(monitor{})
	maps.Copy(methods, wire.NodeMethods(member{}))
	wire.OfferSummary(methods, member{})
	serving := xmlrpc.DefaultServerOptions()
	serving.Short = wire.Short
	server := xmlrpctest.NewServer(t, methods, serving)
	h := httptest.NewServer(server)
	defer h.Close()
	var written, read atomic.Int64
	options := xmlrpc.DefaultClientOptions()
	options.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		c, err := new(net.Dialer).DialContext(ctx, network, address)
		return counted{c, &written, &read}, err
	}
	client := xmlrpctest.NewClient(t, options)
	to := gossip.Address(strings.TrimPrefix(h.URL, "http://"))
	const from = "node17:5000"
	options.Brief, options.Packed = true, wire.PackedMethod
	brief := xmlrpctest.NewClient(t, options)
	summary := machine.Message{From: from, Message: gossip.Summary{Mark: 0xfedcba98}}
	if _, err := wire.Do(t.Context(), brief, to, summary); err != nil { // the answer offers the short form
		t.Fatal(err)
	}
	for _, n := range []int{8, 32, 64, 128, 1024} {
		r := machine.Message{From: from, Message: matrixOf(n)}
		written.Store(0)
		if _, err := wire.Do(t.Context(), brief, to, r); err != nil {
			t.Fatal(err)
		}
		_, call, _ := size.OfLibraryCall(r, true)
		if got, want := int64(call), written.Load(); got < want*9/10 || got > want*11/10 {
			t.Errorf("a matrix of %d members: %d bytes, want about %d", n, got, want)
		}
	}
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
		suspects := machine.Suspects{Node: from, Vector: vector, Generation: 1_700_000_000}
		all := machine.States{Node: from, Map: states, Messages: 100}
		var told wire.SentNodeList
		for _, r := range []machine.Request{
			machine.Message{From: from, Message: gossip.Gossip{Digest: digest}},
			summary,
			machine.Heartbeat{Node: from},
			machine.Traffic{Node: from, Bytes: 100_000},
			all,
			suspects,
			machine.Report{Node: from, Suspects: &suspects, States: &all},
			machine.Report{Node: from, Suspects: &suspects},
		} {
			written.Store(0)
			read.Store(0)
			var err error
			if report, ok := r.(machine.Report); ok {
				err = told.Report(t.Context(), wire.Monitor{Client: client, HostPort: string(to)}, report)
			} else if m, _ := r.(machine.Message); m == summary {
				_, err = wire.Do(t.Context(), brief, to, r)
			} else {
				_, err = wire.Do(t.Context(), client, to, r)
			}
			if err != nil {
				t.Fatal(err)
			}
			answer := size.OfAnswer(false, gossip.Responder{})
			if _, toMember := r.(machine.Message); toMember {
				answer = size.OfAnswer(size.IsSummary(r), responder)
			}
			for got, want := range map[int]int64{size.OfCall(r): written.Load(), answer: read.Load()} {
				if int64(got) < want*9/10 || int64(got) > want*11/10 {
					t.Errorf("%T of %d nodes: %d bytes, want about %d", r, n, got, want)
				}
			}
		}
	}
}
