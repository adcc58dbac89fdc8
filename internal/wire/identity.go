package wire

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

// A library member answers each message with a [gossip.Responder] in an HTTP header. If an answer lacks that header, a
// library member asks by an extension:
//
//	identify() -> IDENTITY
//
// A member behind a proxy that strips the header gives its identity in this way. Earlier releases and other nodes
// answer with a fault. Any other answer shows that the server is no node at all.

// OfferIdentity adds the extension to the methods of a quiet node.
func OfferIdentity(methods xmlrpc.Methods, own func(context.Context) (gossip.Identity, error)) {
	methods[identify] = method(func(reader) struct{} { return struct{}{} },
		func(ctx context.Context, _ struct{}) (xmlrpc.Value, error) {
			identity, err := own(ctx)
			return xmlrpc.StringValue(gossip.Responder{Identity: identity}.String()), err
		})
}

// tellMember is like tellPeer, but also finds out who has answered.
func tellMember(ctx context.Context, c *xmlrpc.Client, to gossip.Address, m machine.Message) (machine.Answer, error) {
	host := string(to)
	var asked gossip.Responder
	var askErr error
	ask := func() { asked, askErr = askIdentity(ctx, c, host) }
	if c.Strips(host) { // ask at once, because a further round trip would make each call over a long link late
		var asking sync.WaitGroup
		asking.Go(ask)
		defer asking.Wait()
		ask = asking.Wait
	}
	var header string
	a, err := tellPeer(xmlrpc.WantIdentity(ctx, &header), c, to, m)
	if err != nil {
		return a, err
	}
	if a.By, err = gossip.ParseResponder(header); err != nil {
		ask()
		a.By, err = asked, askErr
	}
	if a.By.Identity != 0 {
		c.NoteSupport(host, identify)
		c.NoteStrips(host, a.By.Asked)
	}
	return a, err
}

// askIdentity returns the identity of a node, or the zero value if the node has none.
func askIdentity(ctx context.Context, c *xmlrpc.Client, to string) (by gossip.Responder, err error) {
	if c.Lacks(to, identify) {
		return by, nil
	}
	answer, err := c.CallUncounted(ctx, to, identify)
	if c.NoteLack(to, identify, err) || errors.As(err, new(*xmlrpc.Fault)) {
		return by, nil
	}
	if err != nil {
		return by, err
	}
	if by, err = gossip.ParseResponder(answer.Str); err != nil {
		return by, fmt.Errorf("the server at %s is no member: %w", to, err)
	}
	by.Asked = true
	return by, nil
}
