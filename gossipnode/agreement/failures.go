package agreement

import (
	"maps"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// MaxFailures limits how many failed members a node remembers. It is twice the largest cluster that can vote, so the
// names of a whole cluster fit.
const MaxFailures = 2 * MaxMembers

// Failures holds each member that a node has declared failed, even after the node has dropped its endpoint. The node
// can then keep calling the member now and then, so that a split cluster reunites even after a very long partition. It
// can also follow each Failed event with Returned, Left or Forgotten.
type Failures map[gossip.Address]Failure

// Failure records when a member was declared failed, and in which generation.
type Failure struct {
	At         time.Time
	Generation int32
}

// Record notes a change in a member's status, and returns the events to announce. If a member joins that was declared
// failed earlier, the event becomes Returned.
func (all Failures) Record(now time.Time, e Event) []Event {
	if f, failed := all[e.Node]; failed && e.Kind == Joined {
		e.Kind, e.False = Returned, e.Generation == f.Generation
	}
	e.False = e.False && e.Generation >= gossip.OriginalGenerations // a Python node keeps its generation when it restarts
	switch e.Kind {
	case Failed:
		all[e.Node] = Failure{now, e.Generation}
	case Returned, Left, Forgotten:
		delete(all, e.Node)
	}
	if len(all) <= MaxFailures {
		return []Event{e}
	}
	oldest := slices.MinFunc(all.Names(), func(a, b gossip.Address) int { return all[a].At.Compare(all[b].At) })
	delete(all, oldest)
	return []Event{e, {At: now, Kind: Forgotten, Node: oldest}}
}

// Names returns the failed members, sorted.
func (all Failures) Names() []gossip.Address { return slices.Sorted(maps.Keys(all)) }
