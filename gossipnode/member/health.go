package member

import (
	"context"
	"sync"

	"gossiprpc/gossipnode/process"
)

// Health says how well a member is connected. Programs can export it as a metric.
type Health struct {
	// CutOff reports that this member declares nobody failed. It reaches fewer members than [Config.Quorum], or none
	// can call it, or it is waiting for a majority.
	CutOff bool
	// Hears is the number of members that this one reaches, itself included. A peer drops out after Fail. Hears is 1
	// if no member can call this one.
	Hears int
	// Of is the number of members that may vote, this one included. These are the members that have neither failed nor
	// left, and the failed ones that answer again but are not yet [Returned].
	Of int
	// Ready reports that this member's list is complete, and that the others consider it alive as far as it knows. It
	// is meant for a readiness probe. A member that is alone is ready, unless it is cut off or a running seed does
	// not take it in. A member that was cut off, stalled or suspected by most others is not ready until they confirm
	// its list. To avoid split brain, set [Config.Quorum] and act only while Ready is true.
	Ready bool
}

// endedHealth is the health of a member that has ended.
var endedHealth = Health{CutOff: true}

// Health returns the member's health. A member that has ended is cut off, and hears nobody.
func (c *Cluster) Health() Health {
	v, err := c.agent.Vitals(c.running)
	if err != nil {
		return endedHealth
	}
	return c.health(v)
}

func (c *Cluster) health(v process.Vitals) Health {
	if v.Verdicts == nil {
		return endedHealth
	}
	return Health{
		CutOff: v.Verdicts.CutOff, Hears: v.Verdicts.Hears, Of: v.Verdicts.Of,
		Ready: v.Ready && !c.lockedOut(v) && c.members.lists(v.JoinedAt),
	}
}

// WatchHealth returns a new channel that gets the member's health at once, and again as soon as Ready or CutOff
// changes. A change of only Hears or Of is not sent.
//
// A slow reader never blocks failure detection, and never misses the last change: a new value replaces an unread one.
// So if a reader gets Ready twice in a row, the member may not have been ready in between.
//
// The channel is closed when ctx or the membership ends. In the second case its last value is cut off and not ready.
func (c *Cluster) WatchHealth(ctx context.Context) <-chan Health {
	changes := c.watchers.add(ctx)
	c.reviewHealth()
	return changes
}

// tellWatchers runs between the node's steps, so the watchers get the changes in their order.
func (c *Cluster) tellWatchers(vitals func() process.Vitals) {
	if c.watchers.any() {
		c.watchers.tell(c.health(vitals()))
	}
}

// reviewHealth tells the watchers of a change that no step of the node has caused.
func (c *Cluster) reviewHealth() {
	if c.watchers.any() && c.agent.RepeatOnStep(c.running) != nil {
		c.watchers.end() // the membership has ended
	}
}

// healthWatchers holds the open channels of [Cluster.WatchHealth]. The zero value has none.
type healthWatchers struct {
	mu   sync.Mutex
	open map[*healthWatcher]bool
}

type healthWatcher struct {
	changes chan Health // has a buffer of one
	sent    *Health     // the last value; nil: none yet
	release func() bool // ends the wait for the caller's context
}

// add returns a new channel, which is closed when ctx ends.
func (all *healthWatchers) add(ctx context.Context) <-chan Health {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.open == nil {
		all.open = map[*healthWatcher]bool{}
	}
	w := &healthWatcher{changes: make(chan Health, 1)}
	all.open[w] = true
	w.release = context.AfterFunc(ctx, func() {
		all.mu.Lock()
		defer all.mu.Unlock()
		all.remove(w)
	})
	return w.changes
}

// remove closes a watcher's channel, if it is still open. The caller holds the lock.
func (all *healthWatchers) remove(w *healthWatcher) {
	if all.open[w] {
		delete(all.open, w)
		w.release()
		close(w.changes)
	}
}

func (all *healthWatchers) any() bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	return len(all.open) > 0
}

func (all *healthWatchers) tell(h Health) {
	all.mu.Lock()
	defer all.mu.Unlock()
	for w := range all.open {
		w.tell(h)
	}
}

// end tells all watchers that the membership has ended, and closes their channels.
func (all *healthWatchers) end() {
	all.mu.Lock()
	defer all.mu.Unlock()
	for w := range all.open {
		w.tell(endedHealth)
		all.remove(w)
	}
}

// tell sends h if it is a change. It never waits.
func (w *healthWatcher) tell(h Health) {
	if w.sent != nil && w.sent.Ready == h.Ready && w.sent.CutOff == h.CutOff {
		return
	}
	select {
	case <-w.changes:
	default:
	}
	w.sent = new(h)
	w.changes <- h
}
