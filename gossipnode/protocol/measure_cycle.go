package protocol

import (
	"math/bits"
	"time"

	"gossiprpc/gossipnode/detector"
)

// Cycle returns the time after which the calls of a cluster at rest repeat. The time to a verdict depends on where in
// the cycle a node dies, so measurements draw that instant from a whole cycle.
func (p Parameters) Cycle(nodes int) time.Duration {
	t := p.Timing
	roundUp := func(d, unit time.Duration) time.Duration { return (d + unit - 1).Truncate(unit) }
	switch {
	case p.Protocol.Style() == Library: // summaries go with a heartbeat
		return roundUp(t.Fail*3/4, t.Heartbeat)
	case p.Protocol.Opaque(): // the schedule is unknown, but hardly longer than T_fail
		return roundUp(t.Fail, t.Gossip)
	case p.Protocol.Offset != nil && nodes > 1:
		return time.Duration(p.Protocol.Period(nodes)) * t.Gossip
	}
	return t.Gossip
}

// Memory returns how long the extra messages of joining still influence suspicions, through the estimates of phi or
// [Emission].
func (p Parameters) Memory(nodes int) (d time.Duration) {
	if p.Freshness == Emission {
		d = 2 * emissionWindow * p.Timing.Fail
	}
	if p.Detector.Rule == detector.Phi { // news of a far peer comes about once in log2 n rounds
		d += time.Duration(detector.WindowSize*bits.Len(uint(nodes-1))) * p.Timing.Gossip
	}
	return d
}
