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
	v, err := n.Client.Call(ctx, n.HostPort, getAwaits)
	if err != nil {
		return "", cannotTell(err)
	}
	text, err := decodeAwaits(v)
	if err != nil {
		return "", badAnswer(getAwaits, n.HostPort, err)
	}
	return text, nil
}

func cannotTell(err error) error {
	var fault *xmlrpc.Fault
	if errors.As(err, &fault) {
		return fmt.Errorf("%w: %w", ErrCannotTell, err)
	}
	return err
}

// decodeAwaits reads the text of an answer.
var decodeAwaits = answer("what it awaits", func(r reader) string { return string(r.Text()) })

// SettledHandler is a node's [Handler] that also offers the extension getAwaits.
type SettledHandler interface {
	Awaits(ctx context.Context) (string, error)
}
