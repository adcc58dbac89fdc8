package wire

import (
	"context"
	"strconv"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/xmlrpc"
)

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
	if n.HostPort == string(c.To) && n.Client.NoteLack(n.HostPort, changeMeta, err) {
		return nil
	}
	return err
}
