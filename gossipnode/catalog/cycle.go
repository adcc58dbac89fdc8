package catalog

import (
	"math/bits"
	"time"

	"gossiprpc/gossipnode/detector"
	"gossiprpc/gossipnode/protocol"
)

// Cycle returns the period with which the calls of a cluster repeat in the steady state. The detection time depends
// on where in the cycle a node dies, so measurements pick the time of a death from a whole cycle.
func (p Parameters) Cycle(nodes int) time.Duration {
	t := p.Timing
	roundUp := func(d, unit time.Duration) time.Duration { return (d + unit - 1).Truncate(unit) }
	switch {
	case StyleOf(p.Protocol) == Library: // summaries are sent only at heartbeats
		return roundUp(t.Fail*3/4, t.Heartbeat)
	case Opaque(p.Protocol): // a plug-in's schedule is unknown, but hardly longer than T_fail
		return roundUp(t.Fail, t.Gossip)
	case p.Protocol.Offset != nil && nodes > 1:
		return time.Duration(p.Protocol.Period(nodes)) * t.Gossip
	}
	return t.Gossip
}

// Memory returns how long the extra messages of joining keep influencing suspicions. It is nonzero only with phi or
// [protocol.Emission], which learn from past arrival times.
func (p Parameters) Memory(nodes int) (d time.Duration) {
	if p.Freshness == protocol.Emission {
		d = 2 * protocol.EmissionWindow * p.Timing.Fail
	}
	// A distant peer's heartbeat arrives about once in log2 n rounds, so phi needs that long for each sample.
	if p.Detector.Rule == detector.Phi {
		d += time.Duration(detector.WindowSize*bits.Len(uint(nodes-1))) * p.Timing.Gossip
	}
	return d
}
