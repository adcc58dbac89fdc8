package wire

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/xmlrpc"
)

// MaxMeta is how many bytes a member may tell the others about itself.
const MaxMeta = 512

// MetaHandler is a node's [Handler] that also offers the extension getMeta.
type MetaHandler interface {
	// Meta returns what the node's program tells the other members about itself.
	Meta(ctx context.Context) (string, error)
}

func encodeMeta(meta string) xmlrpc.Value { return xmlrpc.Base64Value([]byte(meta)) }

func (r reader) meta() string {
	v := r.Value()
	if v.Kind != xmlrpc.Base64 || len(v.Bytes) > MaxMeta {
		r.Wrong(fmt.Sprintf("at most %d bytes in base64", MaxMeta))
	}
	return string(v.Bytes)
}

// Meta asks the node for its program's metadata. The result is empty if the node answers with a
// fault, as originals do.
func (n Node) Meta(ctx context.Context) (string, error) {
	meta, err := ask(ctx, n.Client, n.HostPort, getMeta, "metadata", reader.meta)
	if errors.As(err, new(*xmlrpc.Fault)) {
		return "", nil
	}
	return meta, err
}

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

func readWanted(r reader) gossip.Digest { return argument(r, "members", reader.brief) }

func metasMethod(h MetasHandler) xmlrpc.Method {
	return method(readWanted, func(ctx context.Context, wanted gossip.Digest) (xmlrpc.Value, error) {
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

// A member asks for the latest metadata of members by an extension. The node that it asks may be one of them.
//
//	getMetaValues(DIGEST)
//
// The answer is an array with two items for each entry: VERSION and META as in changeMeta, or twice nil.

// MetaValue is the metadata of a member's process. The value with which a process begins has version 0.
type MetaValue struct {
	Version int64
	Meta    string
}

// MetaValues is the answer to getMetaValues.
type MetaValues struct {
	Of     map[gossip.Address]MetaValue
	Latest bool // false: the node is of an earlier version, and tells only the values with which processes began
}

// OfferMetaValues adds the extension to the methods of a node.
func OfferMetaValues(methods xmlrpc.Methods, value func(gossip.Address, int32) (MetaValue, bool)) {
	methods[getMetaValues] = method(readWanted, func(_ context.Context, wanted gossip.Digest) (xmlrpc.Value, error) {
		items := make([]xmlrpc.Value, 2*len(wanted))
		for i, e := range wanted {
			if v, known := value(e.Address, e.Generation); known {
				items[2*i], items[2*i+1] = xmlrpc.StringValue(strconv.FormatInt(v.Version, 10)), encodeMeta(v.Meta)
			}
		}
		return xmlrpc.ArrayValue(items...), nil
	})
}

// MetaValues asks the node for the metadata of the wanted members. If it answers with a fault, MetaValues asks as
// [Node.Metas] does.
func (n Node) MetaValues(ctx context.Context, wanted gossip.Digest) (MetaValues, error) {
	read := func(r reader) MetaValues { return r.metaValues(wanted) }
	members := xmlrpc.StringValue(string(wanted.AppendBrief(nil)))
	all, err := ask(ctx, n.Client, n.HostPort, getMetaValues, "metadata", read, members)
	if !errors.As(err, new(*xmlrpc.Fault)) {
		return all, err
	}
	first, err := n.Metas(ctx, wanted)
	all = MetaValues{Of: map[gossip.Address]MetaValue{}}
	for member, meta := range first.Others {
		all.Of[member] = MetaValue{Meta: meta}
	}
	all.Of[gossip.Address(n.HostPort)] = MetaValue{Meta: first.Own}
	return all, err
}

func (r reader) metaValues(wanted gossip.Digest) MetaValues {
	all := MetaValues{Of: map[gossip.Address]MetaValue{}, Latest: true}
	r.Tuple(2*len(wanted), "values")
	for _, e := range wanted {
		if !r.Nil() {
			all.Of[e.Address] = MetaValue{r.metaVersion(), r.meta()}
		} else if !r.Nil() {
			r.Wrong("nil")
		}
	}
	r.EndTuple()
	return all
}

// A member tells the others of new metadata by an extension. getMeta and getMetas keep to the metadata with which a
// process began, because earlier versions take a change for a restart.
//
//	changeMeta(FROM, OWNER, GENERATION, VERSION, META, TO)
//
// VERSION is a decimal number in a string. If TO is not the receiver, the receiver passes the call on.

// MetaChange is new metadata of a member's process.
type MetaChange struct {
	From, Owner gossip.Address
	Generation  int32
	Version     int64 // grows with each change
	Meta        string
	To          gossip.Address
}

// OfferMetaChange adds the extension to the methods of a node.
func OfferMetaChange(methods xmlrpc.Methods, take func(context.Context, MetaChange) error) {
	methods[changeMeta] = method(reader.metaChange, func(ctx context.Context, c MetaChange) (v xmlrpc.Value, err error) {
		return v, take(ctx, c)
	})
}

func (r reader) metaChange() (c MetaChange) {
	c.From, c.Owner = argument(r, "sender", reader.address), argument(r, "owner", reader.address)
	c.Generation = argument(r, "generation", reader.Int)
	c.Version = argument(r, "version", reader.metaVersion)
	c.Meta, c.To = argument(r, "metadata", reader.meta), argument(r, "receiver", reader.address)
	return c
}

func (r reader) metaVersion() int64 {
	version, err := strconv.ParseInt(string(r.Text()), 10, 64)
	if err != nil {
		r.Wrong("a whole number in a string")
	}
	return version
}

// ChangeMeta tells the node of new metadata. A node that lacks the extension keeps the old metadata, which is no
// error.
func (n Node) ChangeMeta(ctx context.Context, c MetaChange) error {
	text := func(a gossip.Address) xmlrpc.Value { return xmlrpc.StringValue(string(a)) }
	_, err := n.Client.Call(ctx, n.HostPort, changeMeta, text(c.From), text(c.Owner), xmlrpc.IntValue(int(c.Generation)),
		xmlrpc.StringValue(strconv.FormatInt(c.Version, 10)), encodeMeta(c.Meta), text(c.To))
	if n.HostPort == string(c.To) && xmlrpc.IsUnsupported(err) {
		return nil
	}
	return err
}
