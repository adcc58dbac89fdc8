package agent

import (
	"context"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/wire"
)

// Meta returns Config.Meta. It implements [wire.MetaHandler].
func (a *Agent) Meta(context.Context) (string, error) { return a.config.Meta, nil }

// MetaValuesOf asks a peer for the latest metadata of the wanted members.
func (a *Agent) MetaValuesOf(ctx context.Context, peer gossip.Address, wanted gossip.Digest) (wire.MetaValues, error) {
	return wire.Node{Client: a.servers, HostPort: string(peer)}.MetaValues(ctx, wanted)
}

// ChangeMeta tells a peer of new metadata.
func (a *Agent) ChangeMeta(ctx context.Context, peer gossip.Address, c wire.MetaChange) error {
	c.From = a.config.Self
	return wire.Node{Client: a.servers, HostPort: string(peer)}.ChangeMeta(ctx, c)
}

// metaChanged calls Config.MetaChanged if the caller may speak in the sender's name.
func (a *Agent) metaChanged(ctx context.Context, c wire.MetaChange) error {
	if err := a.config.Gate.Admit(ctx, machine.Message{From: c.From}); err != nil {
		return err
	}
	return a.config.MetaChanged(ctx, c)
}

// Leave makes the node tell its peers that it leaves, and then end.
func (a *Agent) Leave(ctx context.Context) { a.host.Type(ctx, "leave") }

// Forget makes a quiet node tell its peers that a member has left.
func (a *Agent) Forget(ctx context.Context, member gossip.Address) {
	a.host.Type(ctx, "forget "+string(member))
}
