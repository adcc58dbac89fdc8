package protocol

import "time"

// heartbeatTimeEstimator estimates when a peer sent each of its heartbeats, on this node's clock.
//
// The peer sends heartbeat number h at some base time plus h intervals. Subtracting h intervals from the arrival time
// therefore gives an offset: the base plus the delay in transit. The smallest recent offset is the best estimate of
// the base.
//
// Only offsets from the current and the previous time window count, because the base moves when the peer's clock
// drifts or the peer is paused. When the peer restarts, the estimate starts afresh.
type heartbeatTimeEstimator struct {
	generation int32
	// last and current are the smallest offsets in the previous window and in the current one.
	last, current time.Duration
	windowEnds    time.Duration
	hasLast       bool
}

// EmissionWindow is the length of a heartbeatTimeEstimator's time window, as a multiple of T_fail.
const EmissionWindow = 3

// observe records the arrival of a heartbeat and returns the estimated time when it was sent, which
// is never later than now.
func (b *heartbeatTimeEstimator) observe(now time.Duration, heartbeat int32, interval, fail time.Duration) time.Duration {
	age := time.Duration(heartbeat) * interval
	offset := now - age
	switch {
	case now >= b.windowEnds+EmissionWindow*fail: // nothing arrived for a whole window
		*b = heartbeatTimeEstimator{generation: b.generation, current: offset}
		b.windowEnds = now + EmissionWindow*fail
	case now >= b.windowEnds:
		b.last, b.hasLast = b.current, true
		b.current = offset
		b.windowEnds = now + EmissionWindow*fail
	default:
		b.current = min(b.current, offset)
	}
	base := b.current
	if b.hasLast {
		base = min(base, b.last)
	}
	return base + age
}

// restart resets the estimate if the peer seems to have been paused. The sign of a pause is a heartbeat that arrives
// more than two intervals later than estimated. The heartbeat must come from the peer itself, because a relayed one
// may be that late anyway.
func (b *heartbeatTimeEstimator) restart(now time.Duration, heartbeat int32, interval time.Duration) {
	offset := now - time.Duration(heartbeat)*interval
	base := b.current
	if b.hasLast {
		base = min(base, b.last)
	}
	if offset > base+2*interval {
		*b = heartbeatTimeEstimator{generation: b.generation, current: offset} // observe starts the window
	}
}
