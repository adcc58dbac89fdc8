package harness

import (
	"context"

	"gossiprpc/internal/gossip"
)

// Deciding is a Cluster whose nodes can say who has failed. They judge a run that has no monitor.
type Deciding interface {
	Cluster
	// Views returns the view of each of these running nodes.
	Views(ctx context.Context, nodes ...string) ([]View, error)
}

// Recalling is a cluster that keeps the verdicts of its judges. Queries miss those that a judge takes back within
// milliseconds, as members of SWIM do after a pause.
type Recalling interface {
	// Declared lists the members that a node or the monitor has declared failed since the last call for that judge.
	Declared(ctx context.Context, judge string) ([]gossip.Address, error)
}

// View is what a node thinks of the members of its cluster.
type View map[gossip.Address]Opinion

// Opinion is what a node thinks of one member. Other values than these mean that it has no news of the member.
type Opinion string

// The opinions, as nodes name them.
const (
	Alive     Opinion = "alive"
	Suspected Opinion = "suspected"
	Failed    Opinion = "failed"
	Left      Opinion = "left"
)

// Lives reports whether the node still counts on the member.
func (o Opinion) Lives() bool { return o == Alive || o == Suspected }

// Gone reports whether the node has given the member up.
func (o Opinion) Gone() bool { return o == Failed || o == Left }
