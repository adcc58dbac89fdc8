package core

import (
	"maps"
	"slices"
	"strings"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// strangers tracks nodes that other nodes know and that have never called this monitor. These
// nodes cannot reach the monitor, or they belong to another cluster that shares a seed with
// this one.
type strangers struct {
	began   time.Time                    // when the monitor started
	lookAt  time.Time                    // when to look at the next fault vector
	callers map[gossip.Address]bool      // nodes that have called the monitor
	refused bool                         // a node has called and was refused for lack of room
	seen    map[gossip.Address]time.Time // when an observer first said that the stranger is alive
}

const (
	// maxStrangers limits the names that are kept, because any node can invent some.
	maxStrangers = 64
	// strangerAfter is after how many T_fail the monitor warns about a node that never
	// calls. New nodes, and nodes whose monitor was restarted, call much earlier.
	strangerAfter = 3
	// strangersAgain is the minimum time between two warnings.
	strangersAgain = time.Hour
)

// checkStrangers looks for strangers in an observer's fault vector, up to four times per T_fail, and
// warns about them.
func (c *Core) checkStrangers(now time.Time, observer gossip.Address, v gossip.FaultVector) {
	s, fail := &c.strangers, c.config.Timing.Fail
	if now.Before(s.lookAt) || s.refused {
		return
	}
	s.lookAt = now.Add(fail / 4)
	if c.mayKnowTheDead(now, observer) {
		return
	}
	for _, of := range v {
		if _, met := s.seen[of.Address]; !met && !of.Suspected && !s.callers[of.Address] && len(s.seen) < maxStrangers {
			s.seen[gossip.Address(strings.Clone(string(of.Address)))] = now // do not keep the call's memory
		}
	}
	var lasting []gossip.Address
	for a, since := range s.seen {
		if now.Sub(since) >= strangerAfter*fail {
			lasting = append(lasting, a)
		}
	}
	if len(lasting) == 0 {
		return
	}
	slices.Sort(lasting)
	c.warn(now, "some nodes gossip with this cluster but never call this monitor: if they belong to another cluster, "+
		"give each cluster its own --cluster name",
		machine.Field{Key: "nodes", Value: few(lasting)})
	clear(s.seen)
	s.lookAt = now.Add(strangersAgain)
}

// mayKnowTheDead reports whether an observer may still consider nodes alive that died before
// the monitor started. This is possible in the monitor's first two T_fail, if the observer is
// older than the monitor.
func (c *Core) mayKnowTheDead(now time.Time, observer gossip.Address) bool {
	began := c.strangers.began
	n, _ := c.state.Node(observer)
	return now.Sub(began) < 2*c.config.Timing.Fail && int64(n.Generation) < began.Unix()
}

// called records that a known node has called the monitor. A forgotten node stays recorded
// while there is room, because other nodes may still say that it is alive.
func (c *Core) called(a gossip.Address) {
	s := &c.strangers
	if s.callers[a] {
		return
	}
	if len(s.callers) >= 2*c.config.MaxNodes {
		maps.DeleteFunc(s.callers, func(a gossip.Address, _ bool) bool {
			_, known := c.state.Known(a)
			return !known
		})
	}
	delete(s.seen, a)
	name, _ := c.state.Known(a) // do not keep the call's memory
	s.callers[name] = true
}
