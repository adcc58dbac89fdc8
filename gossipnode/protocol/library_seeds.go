package protocol

import (
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// Rounds call only a few places of the ring, so they may never reach the one seed that is running. A quiet node
// therefore also calls all its seeds in turn, which is a pass. The first pass continues even after the node has met a
// peer, because that peer may be new as well. Further passes follow only while the node has no peers.

const (
	// seedsPerBeat is how many seeds a pass calls at each heartbeat. By default, 64 seeds then take one second.
	seedsPerBeat = 16
	// maxSeedCalls limits the pending calls to seeds. It applies separately to the passes and to the rounds, and
	// twice its value is still below the process's limit on pending calls.
	maxSeedCalls = 64
)

// seedPass is the state of the passes through the seeds.
type seedPass struct {
	// uncalled holds the seeds that the current pass has yet to call.
	uncalled []gossip.Address
	// beganAt is when the latest pass began, or zero before the first one.
	beganAt time.Duration
}

// callSeeds calls the next seeds of the current pass, or begins a new pass if one is due. The first pass waits for
// one heartbeat interval. By then the first seed has usually answered and introduced the other seeds, which then need
// no call.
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
		n.searchWithSyn(a)
	}
	p.uncalled = p.uncalled[count:]
}

// searchWithSyn sends a SYN to an address that may well not answer.
func (n *quiet) searchWithSyn(a gossip.Address) {
	n.count()
	id := n.send(a, gossip.Syn{ClusterID: n.clusterID, Digest: n.Digest()})
	n.track(id, a, verdictCall{isSearch: true})
}

// waitsForSeeds reports whether the node has no peers yet, and should send no further SYN now. Either its rounds have
// too many calls pending, or a call back is about to bring the first peer.
func (n *quiet) waitsForSeeds() bool {
	meets := func(c call) bool { return c.callsBack && n.clock-c.at < n.answerTime(n.seed) }
	return n.Known() == 0 &&
		(n.countCalls(func(c call) bool { return !c.isSearch }) >= maxSeedCalls || n.countCalls(meets) > 0)
}

// countCalls returns the number of pending calls for which chosen is true.
func (n *core) countCalls(chosen func(call) bool) (count int) {
	for _, c := range n.calls {
		if chosen(c) {
			count++
		}
	}
	return count
}
