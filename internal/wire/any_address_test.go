package wire

import (
	"context"
	"testing"

	"pgregory.net/rapid"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

func TestReportsCarryAnyAddress(t *testing.T) {
	r := &recorder{}
	hostport, c := serve(t, MonitorMethods(r))
	rapid.Check(t, func(rt *rapid.T) {
		a, vector := addresses().Draw(rt, "node"), vectors().Draw(rt, "vector")
		report := machine.Report{Node: a, Suspects: &machine.Suspects{Node: a, Vector: vector}}
		var sent SentNodeList
		for range 2 { // the second report has a mark in place of the list
			r.vector = nil
			if err := sent.Report(t.Context(), Monitor{c, hostport}, report); err != nil || same(vector, r.vector) != "" {
				rt.Fatal(err, same(vector, r.vector))
			}
		}
	})
}

func TestMetaCarriesAnyAddress(t *testing.T) {
	methods, changes := xmlrpc.Methods{}, make(chan MetaChange, 1)
	OfferMetaValues(methods, func(a gossip.Address, _ int32) (MetaValue, bool) { return MetaValue{1, string(a)}, true })
	OfferMetaChange(methods, func(_ context.Context, c MetaChange) error {
		changes <- c
		return nil
	})
	hostport, c := serve(t, methods)
	node := Node{c, hostport}
	rapid.Check(t, func(rt *rapid.T) {
		wanted := digests().Draw(rt, "wanted")
		got, err := node.MetaValues(t.Context(), wanted)
		for _, e := range wanted {
			if err != nil || got[e.Address].Meta != string(e.Address) {
				rt.Fatalf("%s: %+v, %v", e.Address, got, err)
			}
			change := MetaChange{From: e.Address, Owner: e.Address, To: e.Address}
			if err := node.ChangeMeta(t.Context(), change); err != nil || <-changes != change {
				rt.Fatalf("%+v has not arrived: %v", change, err)
			}
		}
	})
}
