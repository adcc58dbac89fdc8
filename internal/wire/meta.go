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

func readWanted(r reader) gossip.Digest { return r.argument("members", reader.brief) }

// A member asks for the latest metadata of members by an extension. The node that it asks may be one of them. With
// getMeta alone, n members that start together would open n² connections.
//
//	getMetaValues(DIGEST)
//
// DIGEST names members and their generations, as in receiveMatrix. The answer is an array with two items for each
// entry: VERSION and META as in changeMeta, or twice nil.

// MetaValue is the metadata of a member's process. The value with which a process begins has version 0.
type MetaValue struct {
	Version int64
	Meta    string
}

// MetaValues is the answer to getMetaValues.
type MetaValues map[gossip.Address]MetaValue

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

// MetaValues asks the node for the metadata of the wanted members. A node that is no member of the library answers
// with a fault, and is then asked for its own alone.
func (n Node) MetaValues(ctx context.Context, wanted gossip.Digest) (MetaValues, error) {
	read := func(r reader) MetaValues { return r.metaValues(wanted) }
	members := xmlrpc.StringValue(string(wanted.AppendBrief(nil)))
	all, err := ask(ctx, n.Client, n.HostPort, getMetaValues, "metadata", read, members)
	if !errors.As(err, new(*xmlrpc.Fault)) {
		return all, err
	}
	own, err := n.Meta(ctx)
	return MetaValues{gossip.Address(n.HostPort): {Meta: own}}, err
}

func (r reader) metaValues(wanted gossip.Digest) MetaValues {
	all := MetaValues{}
	r.Tuple(2*len(wanted), "values")
	for _, e := range wanted {
		if !r.Nil() {
			all[e.Address] = MetaValue{r.metaVersion(), r.meta()}
		} else if !r.Nil() {
			r.Wrong("nil")
		}
	}
	r.EndTuple()
	return all
}

// A member tells the others of new metadata by an extension. getMeta keeps to the metadata with which a
// process began.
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
	c.From, c.Owner = r.argument("sender", reader.address), r.argument("owner", reader.address)
	c.Generation = r.argument("generation", reader.Int)
	c.Version = r.argument("version", reader.metaVersion)
	c.Meta, c.To = r.argument("metadata", reader.meta), r.argument("receiver", reader.address)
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
