package voting

import (
	"slices"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/internal/gossip"
)

// Rounds call only a few places of the ring, so they may never reach the one seed that is running. A quiet node
// therefore also calls all its seeds in turn, which is a pass. The first pass continues even after the node has met a
// peer, because that peer may be new as well. Further passes follow only while the node has no peers.

// maxSeedCalls limits the pending calls to seeds. It applies separately to the passes and to the rounds, and
// twice its value is still below the process's limit on pending calls.
const maxSeedCalls = 64

// seedPass is the state of the passes through the seeds.
type seedPass struct {
	// first is the seed that gets the first SYN.
	first gossip.Address
	// uncalled holds the seeds that the current pass has yet to call.
	uncalled []gossip.Address
	// beganAt is when the latest pass began, or zero before the first one.
	beganAt time.Duration
}

// callSeeds calls the next seeds of the current pass, or begins a new pass if one is due. The first pass waits for
// one heartbeat interval. By then the first seed has usually answered and introduced the other seeds, which then need
// no call.
func (n *Quiet) callSeeds() {
	p := &n.seedPass
	again := n.Known() == 0 && len(p.uncalled) == 0 && n.clock-p.beganAt >= n.timing.Fail
	if n.Started() && n.clock >= n.timing.Heartbeat && (p.beganAt == 0 || again) {
		p.uncalled, p.beganAt = n.absentSeeds(), n.clock
	}
	if len(p.uncalled) == 0 {
		return
	}
	p.uncalled = slices.DeleteFunc(p.uncalled, func(a gossip.Address) bool { return n.Peer(a) != nil || n.waitsFor(a, 0) })
	room := maxSeedCalls - n.countCalls(func(c call) bool { return c.isSearch })
	count := max(min(len(p.uncalled), catalog.SeedsPerBeat, room), 0)
	for _, a := range p.uncalled[:count] {
		n.searchWithSyn(a)
	}
	p.uncalled = p.uncalled[count:]
}

// searchWithSyn sends a SYN to an address that may well not answer.
func (n *Quiet) searchWithSyn(a gossip.Address) { n.track(n.greet(a), purpose{isSearch: true}) }

// waitsForSeeds reports whether the node has no peers yet, and should send no further SYN now. Either its rounds have
// too many calls pending, or a call back is about to bring the first peer.
func (n *Quiet) waitsForSeeds() bool {
	meets := func(c call) bool { return c.callsBack && n.clock-c.At < n.answerTime(n.seedPass.first) }
	return n.Known() == 0 &&
		(n.countCalls(func(c call) bool { return !c.isSearch }) >= maxSeedCalls || n.countCalls(meets) > 0)
}
