package wire

import (
	"context"
	"errors"
	"fmt"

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
