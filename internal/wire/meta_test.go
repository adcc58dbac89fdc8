package wire

import (
	"context"
	"maps"
	"strings"
	"testing"

	"gossiprpc/internal/gossip"
)

// namedNode is a node that supports getMeta.
type namedNode struct {
	recorder
	meta string
}

func (n *namedNode) Meta(context.Context) (string, error) { return n.meta, nil }

func TestMetaBothSides(t *testing.T) {
	h := &namedNode{}
	hostport, c := serve(t, NodeMethods(h))
	for _, want := range []string{"", "http=8080", "\x00\xff", strings.Repeat("x", MaxMeta)} {
		h.meta = want
		if got, err := (Node{c, hostport}).Meta(t.Context()); err != nil || got != want {
			t.Errorf("got %q, %v, want %q", got, err, want)
		}
	}
	h.meta = strings.Repeat("x", MaxMeta+1)
	if _, err := (Node{c, hostport}).Meta(t.Context()); err == nil || !strings.Contains(err.Error(), "at most 512 bytes") {
		t.Errorf("too many bytes: %v", err)
	}
}

// TestMetaOfAnOriginal checks that a node that does not know getMeta has nothing to tell.
func TestMetaOfAnOriginal(t *testing.T) {
	hostport, c := serve(t, NodeMethods(&recorder{}))
	if got, err := (Node{c, hostport}).Meta(t.Context()); err != nil || got != "" {
		t.Errorf("got %q, %v, want nothing", got, err)
	}
}

func TestMetaValues(t *testing.T) {
	wanted := gossip.Digest{{Address: "a:1", Generation: 7}, {Address: "b:1", Generation: 7}}
	methods := NodeMethods(&namedNode{meta: "own"})
	hostport, c := serve(t, maps.Clone(methods))
	got, err := Node{c, hostport}.MetaValues(t.Context(), wanted)
	want := MetaValues{gossip.Address(hostport): {Meta: "own"}}
	if err != nil || !maps.Equal(got, want) {
		t.Errorf("a node without the extension: got %+v, %v, want %v", got, err, want)
	}

	want = MetaValues{"b:1": {1 << 60, "\x00 changed"}}
	OfferMetaValues(methods, func(member gossip.Address, generation int32) (MetaValue, bool) {
		v, known := want[member]
		return v, known && generation == 7
	})
	hostport, c = serve(t, methods)
	got, err = Node{c, hostport}.MetaValues(t.Context(), wanted)
	if err != nil || !maps.Equal(got, want) {
		t.Errorf("got %+v, %v, want %v", got, err, want)
	}
}
