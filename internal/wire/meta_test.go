package wire

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/xmlrpc"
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

// relayingNode also supports getMetas. It knows b:1 in generation 7.
type relayingNode struct{ namedNode }

func (*relayingNode) KnownMeta(member gossip.Address, generation int32) (string, bool) {
	return "of b", member == "b:1" && generation == 7
}

func TestMetas(t *testing.T) {
	wanted := gossip.Digest{{Address: "a:1", Generation: 7}, {Address: "b:1", Generation: 7}}
	for h, others := range map[Handler]map[gossip.Address]string{
		&relayingNode{namedNode{meta: "own"}}: {"b:1": "of b"},
		&namedNode{meta: "own"}:               nil, // of an earlier version
	} {
		hostport, c := serve(t, NodeMethods(h))
		got, err := Node{c, hostport}.Metas(t.Context(), wanted)
		if err != nil || got.Own != "own" || !maps.Equal(got.Others, others) {
			t.Errorf("%T: got %+v, %v", h, got, err)
		}
	}
	for _, length := range []int{0, 1, 2, 4} {
		v := xmlrpc.ArrayValue(slices.Repeat([]xmlrpc.Value{encodeMeta("own")}, length)...)
		hostport, c := serve(t, xmlrpc.Methods{getMetas: answering(&v)})
		_, err := Node{c, hostport}.Metas(t.Context(), wanted)
		if err == nil || !strings.Contains(err.Error(), "want an array of 3 values") {
			t.Errorf("an answer with %d values: %v", length, err)
		}
	}
}

func TestMetaValues(t *testing.T) {
	wanted := gossip.Digest{{Address: "a:1", Generation: 7}, {Address: "b:1", Generation: 7}}
	methods := NodeMethods(&relayingNode{namedNode{meta: "own"}})
	hostport, c := serve(t, maps.Clone(methods))
	got, err := Node{c, hostport}.MetaValues(t.Context(), wanted)
	want := map[gossip.Address]MetaValue{"b:1": {Meta: "of b"}, gossip.Address(hostport): {Meta: "own"}}
	if err != nil || got.Latest || !maps.Equal(got.Of, want) {
		t.Errorf("a node of an earlier version: got %+v, %v, want %v", got, err, want)
	}

	want = map[gossip.Address]MetaValue{"b:1": {1 << 60, "\x00 changed"}}
	OfferMetaValues(methods, func(member gossip.Address, generation int32) (MetaValue, bool) {
		v, known := want[member]
		return v, known && generation == 7
	})
	hostport, c = serve(t, methods)
	got, err = Node{c, hostport}.MetaValues(t.Context(), wanted)
	if err != nil || !got.Latest || !maps.Equal(got.Of, want) {
		t.Errorf("got %+v, %v, want %v", got, err, want)
	}
}
