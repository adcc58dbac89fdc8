package consensus

import (
	"maps"
	"time"

	"gossiprpc/internal/gossip"
)

// A monitor that has just started does not know which nodes died before its start. It discovers them by adding the
// unknown nodes that fault vectors mention.
//
// Discovery begins T_fail after the first call from any node, when all running nodes have registered. It ends one
// detection bound after that first call, so that later vectors cannot bring back a node that was removed.

// takeIn adds the unknown nodes that the observer i mentions in its vector v. It does nothing outside the discovery
// period after the monitor's start.
func (s *State) takeIn(i *node, v gossip.FaultVector) {
	if s.discoveryOver || s.now.Before(s.began.Add(s.fail)) {
		return
	}
	if !s.now.Before(s.began.Add(s.detectionBound())) {
		s.discoveryOver = true
		maps.DeleteFunc(s.relayed, func(a gossip.Address, _ *newestRelayedHeartbeat) bool { return s.index[a] == nil || s.hasCalled(a) })
		return
	}
	for _, c := range v {
		if s.index[c.Address] == nil && s.forgotten[c.Address] == 0 && len(s.nodes) < s.maxNodes {
			s.add(c.Address, Event{Kind: TakenIn, Why: "named by " + string(i.Address)}).Unheard = true
		}
	}
}

// A node that never calls the monitor may still be running, for example in another cluster that shares a seed.
// Observers often suspect such a node. The monitor can tell that it runs because its heartbeat keeps rising in their
// state maps.

// newestRelayedHeartbeat is the highest generation and heartbeat that any observer has reported for a node that never
// calls the monitor.
type newestRelayedHeartbeat struct {
	generation, heartbeat int32
	roseAt                time.Time // zero: never
	backlog               backlog
}

// noteRelayed reads an observer's state map, and tracks the heartbeats of nodes that have never called the monitor.
// If this is the observer's first state map, a higher heartbeat may be old, and does not count as a rise.
func (s *State) noteRelayed(states gossip.StateMap, first bool) {
	if s.discoveryOver && len(s.relayed) == 0 {
		return
	}
	for _, e := range states {
		last, followed := s.relayed[e.Address]
		switch {
		case followed && versionOf(e).NewerThan(last.generation, last.heartbeat):
			last.generation, last.heartbeat = e.Generation, e.Heartbeat
			if !first && !last.backlog.explainsRise() {
				last.roseAt = s.now
			}
		case !followed && !s.discoveryOver && !s.hasCalled(e.Address) && len(s.relayed) < s.maxNodes:
			s.relayed[e.Address] = &newestRelayedHeartbeat{generation: e.Generation, heartbeat: e.Heartbeat}
		}
	}
}

func (s *State) hasCalled(a gossip.Address) bool { return s.index[a] != nil && !s.index[a].Unheard }

// relayedAlive reports whether j has never called the monitor, but observers have reported a rise of its heartbeat
// within the bound.
func (s *State) relayedAlive(j *node, bound time.Duration) bool {
	return j.Unheard && s.relayed[j.Address] != nil && s.within(s.relayed[j.Address].roseAt, bound)
}
