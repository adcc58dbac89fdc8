package protocol

import (
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// Rounds reach only a few places of the ring, so they may never call the one seed that runs. A quiet node therefore
// also makes passes through its seeds. The first pass continues after the node has met a peer, because that peer may be
// new as well. Further passes follow only while the node is alone.

const (
	// seedsPerBeat is how many seeds a pass calls at each heartbeat. By default, 64 seeds then take one second.
	seedsPerBeat = 16
	// maxSeedCalls limits the calls under way to silent seeds, once for the passes and once for the rounds. Together
	// they stay below the number of calls that the process allows.
	maxSeedCalls = 64
)

// seedPass is the state of the passes through the seeds.
type seedPass struct {
	// uncalled holds the seeds that the current pass has yet to call.
	uncalled []gossip.Address
	// beganAt is when the latest pass began, or zero before the first one.
	beganAt time.Duration
}

// callSeeds continues the current pass, or begins one if it is due. The first pass leaves the first seed a heartbeat
// interval to answer, which usually makes the other seeds known members.
func (n *quiet) callSeeds() {
	p := &n.seedPass
	again := n.Known() == 0 && len(p.uncalled) == 0 && n.clock-p.beganAt >= n.timing.Fail
	if n.started && n.clock >= n.timing.Heartbeat && (p.beganAt == 0 || again) {
		p.uncalled, p.beganAt = n.absent(), n.clock
	}
	if len(p.uncalled) == 0 {
		return
	}
	p.uncalled = slices.DeleteFunc(p.uncalled, func(a gossip.Address) bool { return n.find(a) != nil || n.waitsFor(a, 0) })
	room := maxSeedCalls - n.countCalls(func(c call) bool { return c.isSearch })
	count := max(min(len(p.uncalled), seedsPerBeat, room), 0)
	for _, a := range p.uncalled[:count] {
		n.count()
		id := n.send(a, gossip.Syn{ClusterID: n.clusterID, Digest: n.Digest()})
		n.calls[id] = call{to: a, at: n.clock, round: never, isSearch: true}
	}
	p.uncalled = p.uncalled[count:]
}

// waitsForSeeds reports whether the node is alone, and its rounds have too many calls under way.
func (n *quiet) waitsForSeeds() bool {
	return n.Known() == 0 && n.countCalls(func(c call) bool { return !c.isSearch }) >= maxSeedCalls
}

// countCalls returns how many of the calls under way are chosen.
func (n *core) countCalls(chosen func(call) bool) (count int) {
	for _, c := range n.calls {
		if chosen(c) {
			count++
		}
	}
	return count
}
