package core

import (
	"fmt"
	"time"

	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
)

const (
	// forgetAfter is how long the monitor keeps a node that is declared failed. Without a limit, its lists would grow
	// for ever.
	forgetAfter = 24 * time.Hour
	// sweepInterval is how often the monitor looks for failed nodes that it can drop.
	sweepInterval = time.Minute
	// roomInterval is the minimum time between two attempts to evict a node. Evicting one of thousands of nodes takes
	// milliseconds, and any caller can trigger an attempt.
	roomInterval = 50 * time.Millisecond
)

// makeRoom evicts the first silent node that has never sent a heartbeat. It reports whether it found one.
func (c *Core) makeRoom(now time.Time) bool {
	if now.Before(c.roomAt) {
		return false
	}
	c.roomAt = now.Add(roomInterval)
	c.conclude(now, consensus.Tick{}) // updates which nodes are silent
	for i := range c.state.Len() {
		if n := c.state.At(i); n.Silent && n.HeartbeatAt.IsZero() {
			c.note(now, fmt.Sprintf("%s never sent a heartbeat: dropped to make room for another node", n.Address))
			c.drop(now, n.Address)
			return true
		}
	}
	return false
}

// sweep drops nodes that were declared failed long ago. It does nothing while a test case
// runs.
func (c *Core) sweep(now time.Time) {
	if now.Before(c.sweepAt) || c.running != nil {
		return
	}
	c.sweepAt = now.Add(sweepInterval)
	for _, n := range c.state.Nodes() {
		if n.Failed && !now.Before(n.FailedAt.Add(forgetAfter)) {
			c.note(now, fmt.Sprintf("%s was declared failed %.0f hours ago: dropped", n.Address, forgetAfter.Hours()))
			c.drop(now, n.Address)
		}
	}
}

func (c *Core) drop(now time.Time, a gossip.Address) {
	c.conclude(now, consensus.Forget{Node: a})
	c.states.drop(a)
	delete(c.settings.nodes, a)
}
