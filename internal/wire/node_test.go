package wire

import (
	"context"
	"errors"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
	"gossiprpc/internal/xmlrpc"
)

// settledNode is a node that supports getAwaits.
type settledNode struct {
	recorder
	awaits string
}

func (s *settledNode) Awaits(context.Context) (string, error) { return s.awaits, s.err }

func TestAwaitsBothSides(t *testing.T) {
	s := &settledNode{}
	hostport, c := serve(t, NodeMethods(s))
	n := Node{c, hostport}
	for _, want := range []string{"", "a handshake with <node7>:5000 is due"} {
		s.awaits = want
		if got, err := n.Awaits(t.Context()); err != nil || got != want {
			t.Errorf("awaits %q, %v, want %q", got, err, want)
		}
	}
}

// TestAwaitsOfAnOriginal checks that the fault of an original node is reported as ErrCannotTell.
func TestAwaitsOfAnOriginal(t *testing.T) {
	hostport, c := serve(t, NodeMethods(&recorder{}))
	if _, err := (Node{c, hostport}).Awaits(t.Context()); !errors.Is(err, ErrCannotTell) {
		t.Errorf("%v, want %v", err, ErrCannotTell)
	}
	if _, err := (Node{c, needs.Address(t)}).Awaits(t.Context()); err == nil || errors.Is(err, ErrCannotTell) {
		t.Errorf("nobody listens: %v", err)
	}
	odd, c := serve(t, xmlrpc.Methods{getAwaits: xmlrpc.Func(func(context.Context, []xmlrpc.Value) (xmlrpc.Value, error) {
		return xmlrpc.IntValue(3), nil
	})})
	_, err := Node{c, odd}.Awaits(t.Context())
	if err == nil || !strings.Contains(err.Error(), "what it awaits is int 3, want a string") {
		t.Errorf("an int: %v", err)
	}
}
