package consensus

import (
	"maps"
	"time"

	"gossiprpc/internal/gossip"
)

// A monitor that has just started does not know which nodes died before. So it adds the unknown nodes
// that fault vectors name. This phase begins T_fail after the first node called, when all running
// nodes have registered. It ends when the detection bound is over, so that Forget is final.

// takeIn adds the unknown nodes in the vector v of the observer i.
func (s *State) takeIn(i *node, v gossip.FaultVector) {
	if s.discoveryOver || s.now.Before(s.began.Add(s.fail)) {
		return
	}
	if !s.now.Before(s.began.Add(s.detectionBound())) {
		s.discoveryOver = true
		maps.DeleteFunc(s.relayed, func(a gossip.Address, _ *relay) bool { return s.index[a] == nil || s.hasCalled(a) })
		return
	}
	for _, c := range v {
		if s.index[c.Address] == nil && s.forgotten[c.Address] == 0 && len(s.nodes) < s.maxNodes {
			s.add(c.Address, Event{Kind: TakenIn, Why: "named by " + string(i.Address)}).Unheard = true
		}
	}
}

// A node that never calls the monitor may run all the same, for example in another cluster that shares a seed.
// Observers often suspect such a node, but its heartbeat rises in their state maps.

// relay is the highest version of such a node in any state map.
type relay struct {
	generation, heartbeat int32
	roseAt                time.Time // zero: it has not risen
}

// noteRelayed follows the heartbeats of nodes that have never called. A higher one in the first state map of an
// observer may be old news, so it does not count as a rise.
func (s *State) noteRelayed(states gossip.StateMap, first bool) {
	if s.discoveryOver && len(s.relayed) == 0 {
		return
	}
	for _, e := range states {
		last, followed := s.relayed[e.Address]
		version := gossip.DigestEntry{Generation: e.Generation, Heartbeat: e.Heartbeat}
		switch {
		case followed && version.NewerThan(last.generation, last.heartbeat):
			last.generation, last.heartbeat = e.Generation, e.Heartbeat
			if !first {
				last.roseAt = s.now
			}
		case !followed && !s.discoveryOver && !s.hasCalled(e.Address) && len(s.relayed) < s.maxNodes:
			s.relayed[e.Address] = &relay{generation: e.Generation, heartbeat: e.Heartbeat}
		}
	}
}

func (s *State) hasCalled(a gossip.Address) bool { return s.index[a] != nil && !s.index[a].Unheard }

// relayedAlive reports whether j has never called, and its heartbeat has risen within the bound.
func (s *State) relayedAlive(j *node, bound time.Duration) bool {
	return j.Unheard && s.relayed[j.Address] != nil && s.within(s.relayed[j.Address].roseAt, bound)
}
