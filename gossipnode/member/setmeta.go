package member

import (
	"context"
	"fmt"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/wire"
)

// A member whose metadata has changed tells each running member itself, also those that join or return later. If it
// cannot reach one, it asks another member to pass the change on.

// SetMeta changes what this member tells the others about itself, such as "draining". It does not wait for them.
// Each gets the event [Updated], but may skip a value that is soon replaced. Members of versions without SetMeta keep
// [Config.Meta].
func (c *Cluster) SetMeta(meta string) error {
	if len(meta) > MaxMeta {
		return fmt.Errorf("set metadata of %d bytes: want at most %d", len(meta), MaxMeta)
	}
	v, err := c.agent.Vitals(c.running)
	if err != nil {
		return fmt.Errorf("set metadata: the member has ended: %w", err)
	}
	c.members.setOwn(wire.MetaChange{Owner: gossip.Address(c.name), Generation: v.Generation, Meta: meta})
	return nil
}

// announce tells members of this one's metadata until the membership ends.
func (c *Cluster) announce() {
	timing := c.config.timing()
	for c.running.Err() == nil {
		change, helper, open := c.members.nextUntold(c.name, 2*timing.Fail)
		if change.To != "" {
			c.members.told(change, c.tell(change.To, change) || helper != "" && c.tell(helper, change), timing.Gossip)
			continue
		}
		c.idle(c.members.untold, open)
	}
}

// tell reports whether a peer has taken a change.
func (c *Cluster) tell(peer gossip.Address, change wire.MetaChange) bool {
	ctx, cancel := context.WithTimeout(c.running, c.config.timing().Fail)
	defer cancel()
	err := c.agent.ChangeMeta(ctx, peer, change)
	if err != nil {
		c.log.Debug("new metadata not told yet", "member", c.name, "peer", peer, "err", err)
	}
	return err == nil
}

// metaChanged takes a change from a peer, or passes it on to a running member.
func (c *Cluster) metaChanged(_ context.Context, change wire.MetaChange) error {
	switch {
	case string(change.Owner) == c.name:
		return fmt.Errorf("only %s itself sets its metadata", c.name)
	case string(change.To) == c.name:
		return c.members.update(change)
	case change.From != change.Owner || !c.members.alive(string(change.To)) || !c.tell(change.To, change):
		return fmt.Errorf("%s does not reach %s", c.name, change.To)
	}
	return nil
}

func (t *table) alive(name string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.members[name] != nil && t.members[name].Alive()
}

// setOwn records a change of this member. Its version follows the clock, so that it also beats the changes of a
// process that began in the same second.
func (t *table) setOwn(change wire.MetaChange) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if e := t.members[string(change.Owner)]; e.Meta != change.Meta {
		change.Version = max(e.update.Version+1, time.Now().UnixNano())
		e.Meta, e.update = change.Meta, change
		signal(t.untold)
	}
}

// nextUntold returns the own change for a member that is due to get it, and a member that may pass it on. It does
// not return the same member again within the timeout. open reports whether any member lacks the change.
func (t *table) nextUntold(self string, timeout time.Duration) (c wire.MetaChange, helper gossip.Address, open bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if c = t.members[self].update; c.Version == 0 {
		return c, "", false
	}
	now := time.Now()
	for name, e := range t.members { // in random order
		switch {
		case name == self || !e.Alive():
		case e.toldVersion == c.Version:
			helper = gossip.Address(name)
		case c.To == "" && !e.nextTelling.After(now):
			c.To, e.nextTelling, open = gossip.Address(name), now.Add(timeout), true
			signal(t.untold) // another goroutine takes the next member
		default:
			open = true
		}
	}
	return c, helper, open
}

// told records the outcome of a call with the own change.
func (t *table) told(c wire.MetaChange, taken bool, retry time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if e := t.members[string(c.To)]; e != nil && taken {
		e.toldVersion, e.nextTelling = c.Version, time.Time{}
	} else if e != nil {
		e.nextTelling = time.Now().Add(retry)
	}
}

// update records a change of another member. The program gets it now if that member runs, and else with the next
// event.
func (t *table) update(c wire.MetaChange) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	e := t.members[string(c.Owner)]
	if e == nil || e.running < c.Generation {
		return fmt.Errorf("this process of %s is not known yet", c.Owner)
	}
	if c.Generation < e.update.Generation || c.Generation == e.update.Generation && c.Version <= e.update.Version {
		return nil
	}
	e.update = c
	if q := e.question; e.Alive() && (q == nil || q.answered) && e.current(e.Meta) != e.Meta {
		m := Member{Name: e.Name, State: Updated, Since: time.Now()}
		if t.change(e, m); q != nil {
			q.State, q.Since = m.State, m.Since
		}
	}
	return nil
}

// current returns the latest metadata of a member whose process began with first.
func (e *entry) current(first string) string {
	if e.update.Version > 0 && e.update.Generation >= e.running {
		return e.update.Meta
	}
	return first
}
