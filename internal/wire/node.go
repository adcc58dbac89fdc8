package wire

import (
	"context"
	"errors"
	"fmt"

	"gossiprpc/internal/xmlrpc"
)

// Node is a client for a node's extension getAwaits, which only the harness uses. It is safe for
// concurrent use.
type Node struct {
	Client   *xmlrpc.Client
	HostPort string
}

// ErrCannotTell is wrapped by errors from nodes that do not support getAwaits. They run the original.
var ErrCannotTell = errors.New("cannot ask whether the node has settled")

// Awaits returns the reason why the node is not settled, or "" if it is.
func (n Node) Awaits(ctx context.Context) (string, error) {
	text, err := ask(ctx, n.Client, n.HostPort, getAwaits, "what it awaits", reader.text)
	if errors.As(err, new(*xmlrpc.Fault)) {
		err = fmt.Errorf("%w: %w", ErrCannotTell, err)
	}
	return text, err
}

// SettledHandler is a node's [Handler] that also offers the extension getAwaits.
type SettledHandler interface {
	Awaits(ctx context.Context) (string, error)
}
