package wire

import (
	"context"
	"errors"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/xmlrpc"
)

// A member asks for the metadata of many others by an extension. With getMeta alone, n members that start
// together would open n² connections.
//
//	getMetas(DIGEST)
//
// DIGEST names members and their generations, as in receiveMatrix. The answer is an array: the node's own metadata,
// and then for each entry its metadata or nil.

// MetasHandler is a node's [Handler] that also offers the extension getMetas.
type MetasHandler interface {
	MetaHandler
	KnownMeta(member gossip.Address, generation int32) (string, bool)
}

// Metas is the answer to getMetas.
type Metas struct {
	Own    string
	Others map[gossip.Address]string
}

func metasMethod(h MetasHandler) xmlrpc.Method {
	read := func(r reader) gossip.Digest { return argument(r, "members", reader.brief) }
	return method(read, func(ctx context.Context, wanted gossip.Digest) (xmlrpc.Value, error) {
		own, err := h.Meta(ctx)
		items := make([]xmlrpc.Value, 1+len(wanted))
		items[0] = encodeMeta(own)
		for i, e := range wanted {
			if meta, known := h.KnownMeta(e.Address, e.Generation); known {
				items[1+i] = encodeMeta(meta)
			}
		}
		return xmlrpc.ArrayValue(items...), err
	})
}

// Metas asks the node for its own metadata and for that of the wanted members. If the node answers with a fault,
// Metas asks for its own alone.
func (n Node) Metas(ctx context.Context, wanted gossip.Digest) (Metas, error) {
	read := func(r reader) Metas { return r.metas(wanted) }
	members := xmlrpc.StringValue(string(wanted.AppendBrief(nil)))
	m, err := ask(ctx, n.Client, n.HostPort, getMetas, "metadata", read, members)
	if errors.As(err, new(*xmlrpc.Fault)) {
		m.Own, err = n.Meta(ctx)
	}
	return m, err
}

func (r reader) metas(wanted gossip.Digest) Metas {
	m := Metas{Others: map[gossip.Address]string{}}
	r.Tuple(1+len(wanted), "values")
	m.Own = r.meta()
	for _, e := range wanted {
		if !r.Nil() {
			m.Others[e.Address] = r.meta()
		}
	}
	r.EndTuple()
	return m
}
