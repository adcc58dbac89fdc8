package wire

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
)

// offering is a library member that queues its requests, and answers with an offer.
type offering struct {
	inbox
	offer int64
}

func (o offering) Call(ctx context.Context, r machine.Request) (machine.Answer, error) {
	xmlrpc.Identify(ctx, gossip.Responder{Identity: 1, Standing: gossip.Inside, Offer: o.offer}.String())
	return o.inbox.Call(ctx, r)
}

// memberServer returns the server of a member of this version, or of version 1.1.9.
func memberServer(t *testing.T, in inbox, earlier bool) *xmlrpc.Server {
	t.Helper()
	h := offering{in, gossip.ShortMatrix}
	if earlier {
		h.offer = gossip.NoOffer
	}
	methods := NodeMethods(h)
	OfferSummary(methods, h)
	if earlier {
		methods[summary] = xmlrpc.Func(func(context.Context, []xmlrpc.Value) (xmlrpc.Value, error) {
			return xmlrpc.Value{}, errors.New("want ADDRESS MARK [LISTENER GENERATION]")
		})
	}
	options := xmlrpc.DefaultServerOptions()
	options.Short = Short
	return xmlrpctest.NewServer(t, methods, options)
}

// Each matrix arrives once and unchanged, also during an upgrade and a rollback of the receiver.
func TestAMatrixIsShortOnlyForPeersThatOfferIt(t *testing.T) {
	in, verbs := make(inbox, 8), make(chan string, 8)
	var server atomic.Pointer[xmlrpc.Server]
	h := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		verbs <- r.Method
		server.Load().ServeHTTP(w, r)
	}))
	defer h.Close()
	options := xmlrpc.DefaultClientOptions()
	options.Brief = true
	c := xmlrpctest.NewClient(t, options)
	farewell := gossip.Matrix{
		Digest:  gossip.Digest{{Address: "[fe80::1]:5000", Generation: 7, Heartbeat: 1}},
		Columns: []gossip.Address{"[fe80::1]:5000", "b-c.example:1"}, Rows: []gossip.Row{{Left: true, Age: time.Second}},
	}
	for i, step := range []struct {
		earlier bool
		matrix  gossip.Matrix
		verbs   string
	}{
		{true, matrix(8, true), "POST"},
		{true, matrix(8, true), "POST"},
		{false, matrix(8, true), "POST"},
		{false, matrix(8, true), "TELL"},
		{false, matrix(1, false), "TELL"},
		{false, gossip.Matrix{}, "TELL"},
		{false, farewell, "TELL"},
		{false, matrix(128, true), "POST"},
		{true, matrix(8, false), "TELL POST"},
		{true, matrix(8, false), "POST"},
	} {
		server.Store(memberServer(t, in, step.earlier))
		want := machine.Message{From: "a:1", Message: step.matrix}
		if _, err := Do(t.Context(), c, gossip.Address(h.Listener.Addr().String()), want); err != nil || len(in) != 1 {
			t.Fatalf("step %d: %v, with %d messages", i, err, len(in))
		}
		if diff := same(<-in, machine.Request(want)); diff != "" {
			t.Errorf("step %d: %s", i, diff)
		}
		var got []string
		for range len(verbs) {
			got = append(got, <-verbs)
		}
		if strings.Join(got, " ") != step.verbs {
			t.Errorf("step %d: the requests are %s, want %s", i, got, step.verbs)
		}
	}
}

func TestAWrongShortMatrixIsRefused(t *testing.T) {
	methods := xmlrpc.Methods{}
	OfferSummary(methods, make(inbox, 16))
	hostport, c := serve(t, methods)
	for _, text := range []string{",", ",,", "a:1,", "a:1,aa:1", "a,aa:1,,,0 -,", "a:1,aa:1,,,", "a:1,aa:1,,,x,", "a:1,?,,,0 -,"} {
		if _, err := c.Call(t.Context(), hostport, summary, xmlrpc.StringValue(text)); !errors.As(err, new(*xmlrpc.Fault)) {
			t.Errorf("%q: %v, want a fault", text, err)
		}
	}
}
