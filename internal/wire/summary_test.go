package wire

import (
	"context"
	"errors"
	"math"
	"testing"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

// inbox is a handler that queues its requests.
type inbox chan machine.Request

func (in inbox) Call(_ context.Context, r machine.Request) (machine.Answer, error) {
	in <- r
	return machine.Answer{}, nil
}

func TestSummaryBothSides(t *testing.T) {
	in, methods := make(inbox, 8), xmlrpc.Methods{}
	OfferSummary(methods, in)
	hostport, c := serve(t, methods)
	for _, s := range []gossip.Summary{{}, {Mark: math.MaxUint32, Listener: "old:1", Generation: math.MaxInt32}} {
		want := machine.Message{From: "a:1", Message: s}
		if _, err := Do(t.Context(), c, gossip.Address(hostport), want); err != nil {
			t.Fatal(err)
		}
		if got := <-in; got != machine.Request(want) {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
	for _, text := range []string{"", "a:1", "a 1", "a:1 xyz", "a:1 100000000", "a:1 1 b:1", "a:1 1 b:1 -1"} {
		if _, err := c.Call(t.Context(), hostport, summary, xmlrpc.StringValue(text)); !errors.As(err, new(*xmlrpc.Fault)) {
			t.Errorf("%q: %v, want a fault", text, err)
		}
	}
}
