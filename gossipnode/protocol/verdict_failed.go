package protocol

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/gossip"
)

// A node remembers each member that it has declared failed, also after it has forgotten the member's endpoint.
// So it can call the member now and then, and each verdict "failed" is followed by another one.

// maxFailed limits these names. It is twice the size of a matrix, so a whole cluster fits.
const maxFailed = 2 * agreement.MaxMembers

// failure is a verdict "failed" that still stands.
type failure struct {
	at         time.Duration
	generation int32
}

// announce emits an event about a member. A failed member that joins again has returned.
func (n *core) announce(e agreement.Event) {
	if f, failed := n.failed[e.Node]; failed && e.Kind == agreement.Joined {
		e.Kind, e.False = agreement.Returned, e.Generation == f.generation
	}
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

// absent returns the listed and the failed names that have no endpoint.
func (n *core) absent() []gossip.Address {
	names := slices.Concat(n.list, slices.Sorted(maps.Keys(n.failed)))
	return slices.DeleteFunc(names, func(a gossip.Address) bool { return a == n.self || n.find(a) != nil })
}
