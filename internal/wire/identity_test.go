package wire

import (
	"context"
	"net/http/httptest"
	"testing"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

// A replay compares the bytes sent with the machine's calls, and the check of an anonymous server is none of them.
func TestAnAnonymousServerMustRefuseAnUnknownMethod(t *testing.T) {
	accept := xmlrpc.Func(func(context.Context, []xmlrpc.Value) (xmlrpc.Value, error) { return xmlrpc.Value{}, nil })
	for isNode, methods := range map[bool]xmlrpc.Methods{
		true: {receiveGossip: accept}, false: {receiveGossip: accept, identify: accept},
	} {
		c, to := memberCalling(t, methods)
		m := machine.Message{From: "a:1", Message: gossip.Gossip{}}
		_, err := Do(t.Context(), c, to, m)
		if size := len(AppendMessage(nil, m.From, m.Message)); (err == nil) != isNode || c.BytesSent() != int64(size) {
			t.Errorf("a node: %v; got %v and %d bytes, want %d", isNode, err, c.BytesSent(), size)
		}
	}
}

func TestMatrixToAStrangerCountsOnce(t *testing.T) {
	c, to := memberCalling(t, xmlrpc.Methods{})
	_, err := Do(t.Context(), c, to, machine.Message{From: "a:1", Message: gossip.Matrix{}})
	if size := len(appendMatrixCall(nil, "a:1", gossip.Matrix{})); err == nil || c.BytesSent() != int64(size) {
		t.Errorf("got %v and %d bytes, want a fault and %d", err, c.BytesSent(), size)
	}
}

// memberCalling returns the client of a library member, and the address of a new server with these methods.
func memberCalling(t *testing.T, methods xmlrpc.Methods) (*xmlrpc.Client, gossip.Address) {
	t.Helper()
	server, err := xmlrpc.NewServer(methods, xmlrpc.DefaultServerOptions())
	if err != nil {
		t.Fatal(err)
	}
	h := httptest.NewServer(server)
	t.Cleanup(h.Close)
	options := xmlrpc.DefaultClientOptions()
	options.Brief = true
	c, err := xmlrpc.NewClient(options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c, gossip.Address(h.Listener.Addr().String())
}
