package wire

import (
	"context"
	"errors"
	"fmt"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

// tellMember is like tellPeer, but also finds out who has answered. A library member adds a [gossip.Responder] to its
// answer to each message.
func tellMember(ctx context.Context, c *xmlrpc.Client, to gossip.Address, m machine.Message) (machine.Answer, error) {
	var identity xmlrpc.AnswerIdentity
	a, err := tellPeer(xmlrpc.WantIdentity(ctx, &identity), c, to, m)
	if err != nil {
		return a, err
	}
	if a.By, err = gossip.ParseResponder(identity.Text); err != nil {
		return a, checkIsNode(ctx, c, string(to))
	}
	a.By.Stripped = identity.Stripped
	c.NoteSupport(string(to), identify)
	if a.By.Standing == gossip.Inside {
		c.NoteOffer(string(to), receiveMatrix, a.By.Offer == gossip.ShortMatrix)
	}
	return a, nil
}

// checkIsNode tells a node without an identity, such as a Python node, from a server that accepts every
// call. No node has the method identify, so a node answers it with a fault.
func checkIsNode(ctx context.Context, c *xmlrpc.Client, to string) error {
	if c.Lacks(to, identify) {
		return nil
	}
	switch err := c.CallUncounted(ctx, to, identify); {
	case c.NoteLack(to, identify, err), errors.As(err, new(*xmlrpc.Fault)):
		return nil
	case err != nil:
		return err
	}
	return fmt.Errorf("the server at %s is no member: it accepts a method that members lack", to)
}
