package agent

import (
	"context"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/wire"
)

// Meta returns Config.Meta. It implements [wire.MetaHandler].
func (a *Agent) Meta(context.Context) (string, error) { return a.config.Meta, nil }

// MetaOf asks a peer what its program tells the other members about itself.
func (a *Agent) MetaOf(ctx context.Context, peer gossip.Address) (string, error) {
	return wire.Node{Client: a.servers, HostPort: string(peer)}.Meta(ctx)
}

// KnownMeta calls Config.KnownMeta. It implements [wire.MetasHandler].
func (a *Agent) KnownMeta(member gossip.Address, generation int32) (string, bool) {
	if a.config.KnownMeta == nil {
		return "", false
	}
	return a.config.KnownMeta(member, generation)
}

// MetasOf is like MetaOf. It also returns the metadata that the peer has of the wanted members.
func (a *Agent) MetasOf(ctx context.Context, peer gossip.Address, wanted gossip.Digest) (wire.Metas, error) {
	return wire.Node{Client: a.servers, HostPort: string(peer)}.Metas(ctx, wanted)
}

// Leave makes the node tell its peers that it leaves, and then end.
func (a *Agent) Leave(ctx context.Context) { a.host.Type(ctx, "leave") }
