package member

import (
	"context"
	"fmt"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
)

// Each process has one metadata value with a version. Gossip does not carry it, because originals
// would not understand it. So a member calls each peer with which it is out of step. It asks for the
// peer's value if it lacks that, and tells its own value if that has changed. If the call fails, it tries through
// another member. incarnation.go has the rules, and this file makes the calls.

// SetMeta changes this member's metadata, for example to "draining". It returns at once, and costs one call to each
// other member. They get the event [Updated], but may skip a value that is soon replaced.
func (c *Cluster) SetMeta(meta string) error {
	if len(meta) > MaxMeta {
		return fmt.Errorf("set metadata of %d bytes: want at most %d", len(meta), MaxMeta)
	}
	if err := c.running.Err(); err != nil {
		return fmt.Errorf("set metadata: the member has ended: %w", err)
	}
	c.members.setOwn(meta)
	return nil
}

// shareMeta starts the exchanges that are due, until the membership ends.
func (c *Cluster) shareMeta() {
	for c.running.Err() == nil {
		due, open := c.members.dueExchanges()
		for _, x := range due {
			c.work.Go(func() { c.exchange(x) })
		}
		var retry <-chan time.Time
		if open {
			retry = time.After(c.config.timing().Gossip)
		}
		select {
		case <-c.members.outOfStep:
		case <-retry:
		case <-c.running.Done():
		}
	}
}

// exchange makes the call of an exchange, and records its outcome.
func (c *Cluster) exchange(x metaCall) {
	call := c.tell
	if x.wanted != nil {
		call = c.ask
	}
	err := call(x.peer, x)
	x.refused = xmlrpc.IsRefusal(err)
	if err != nil && x.helper != "" {
		err = call(x.helper, x)
	}
	if err != nil {
		c.log.Debug("metadata not exchanged yet", "member", c.name, "peer", x.peer, "err", err)
	}
	c.members.ended(x, err == nil, c.config.timing())
	c.reviewHealth() // the list may be complete now
}

// ask asks a member for all values that are missing.
func (c *Cluster) ask(member gossip.Address, x metaCall) error {
	ctx, cancel := context.WithTimeout(c.running, c.config.timing().Fail)
	defer cancel()
	values, err := c.agent.MetaValuesOf(ctx, member, x.wanted)
	if err == nil && !c.members.answered(x, member, values) {
		err = fmt.Errorf("%s does not know the metadata of %s", member, x.peer)
	}
	return err
}

// tell gives a member the own value for the exchange's peer.
func (c *Cluster) tell(member gossip.Address, x metaCall) error {
	v, err := c.agent.Vitals(c.running)
	if err != nil {
		return err
	}
	return c.send(member, wire.MetaChange{
		Owner: gossip.Address(c.name), Generation: v.Generation, Version: x.own.Version, Meta: x.own.Meta, To: x.peer,
	})
}

func (c *Cluster) send(member gossip.Address, change wire.MetaChange) error {
	ctx, cancel := context.WithTimeout(c.running, c.config.timing().Fail)
	defer cancel()
	return c.agent.ChangeMeta(ctx, member, change)
}

// metaChanged takes a change from a peer, or passes it on to a running member.
func (c *Cluster) metaChanged(_ context.Context, change wire.MetaChange) error {
	switch {
	case string(change.Owner) == c.name:
		return fmt.Errorf("only %s itself sets its metadata", c.name)
	case string(change.To) == c.name:
		defer c.reviewHealth() // the list may be complete afterwards
		return c.members.update(change)
	case change.From != change.Owner || !c.members.alive(string(change.To)) || c.send(change.To, change) != nil:
		return fmt.Errorf("%s does not reach %s", c.name, change.To)
	}
	return nil
}

// flushMeta waits until all running members have this one's metadata, but for Fail at most.
func (c *Cluster) flushMeta(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, c.config.timing().Fail)
	defer cancel()
	c.awaitExchanges(ctx, c.members.allTold)
}

// awaitExchanges waits until done returns true, or ctx or the membership ends. It asks again after each exchange.
func (c *Cluster) awaitExchanges(ctx context.Context, done func() bool) {
	for ctx.Err() == nil && c.running.Err() == nil && !done() {
		select {
		case <-c.members.exchanged:
		case <-c.running.Done():
		case <-ctx.Done():
		}
	}
}
