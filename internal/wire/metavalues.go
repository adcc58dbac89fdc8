package wire

import (
	"context"
	"errors"
	"strconv"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/xmlrpc"
)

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
	read := func(r reader) gossip.Digest { return argument(r, "members", reader.brief) }
	methods[getMetaValues] = method(read, func(_ context.Context, wanted gossip.Digest) (xmlrpc.Value, error) {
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
