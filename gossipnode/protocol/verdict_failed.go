package protocol

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// A node remembers each member that it has declared failed, even after it has dropped the member's endpoint. It can
// then keep calling the member now and then, so that a split cluster reunites even after a very long partition. It
// can also follow each Failed event with Returned, Left or Forgotten.

// maxFailed limits how many failed members a node remembers. It is twice the largest cluster that can vote, so the
// names of a whole cluster fit.
const maxFailed = 2 * agreement.MaxMembers

// failure records when a member was declared failed, and in which generation.
type failure struct {
	at         time.Duration
	generation int32
}

// announce emits a change in a member's status, and keeps n.failed up to date. If a member joins that was declared
// failed earlier, the event becomes Returned.
func (n *core) announce(e agreement.Event) {
	if f, failed := n.failed[e.Node]; failed && e.Kind == agreement.Joined {
		e.Kind, e.False = agreement.Returned, e.Generation == f.generation
	}
	e.False = e.False && e.Generation >= originalGenerations // a Python node keeps its generation when it restarts
	n.emit(Decided{e})
	switch e.Kind {
	case agreement.Failed:
		n.failed[e.Node] = failure{n.clock, e.Generation}
	case agreement.Returned, agreement.Left, agreement.Forgotten:
		delete(n.failed, e.Node)
	}
	if len(n.failed) > maxFailed {
		oldest := slices.MinFunc(slices.Collect(maps.Keys(n.failed)), func(a, b gossip.Address) int {
			return cmp.Or(cmp.Compare(n.failed[a].at, n.failed[b].at), cmp.Compare(a, b))
		})
		n.announce(agreement.Event{At: n.now, Kind: agreement.Forgotten, Node: oldest})
	}
}
