package wire

import (
	"context"
	"net/http/httptest"
	"testing"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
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
	server := xmlrpctest.NewServer(t, methods, xmlrpc.DefaultServerOptions())
	h := httptest.NewServer(server)
	t.Cleanup(h.Close)
	options := xmlrpc.DefaultClientOptions()
	options.Brief = true
	c := xmlrpctest.NewClient(t, options)
	return c, gossip.Address(h.Listener.Addr().String())
}
